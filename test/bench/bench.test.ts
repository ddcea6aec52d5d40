import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { IS_LONG_RUN } from "../kit/long.ts";
import { assertRunning } from "./api-systems.ts";
import { frameOf, parse } from "./h2load.ts";
import { whereIs } from "./systems.ts";
import { median, summarise, tableText } from "./table.ts";

/** Two calls a connection where there are most: only the way counts here. */
const BRIEF = ["--requests", "200"] as const;
const ROOT = resolve(import.meta.dirname, "../..");

async function bench(args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, ["test/bench/main.ts", ...args], {
    cwd: ROOT,
    timeout: 550_000,
  });
  return stdout;
}

describe("a bench runs and prints what it measured; how fast is no test's business", () => {
  if (IS_LONG_RUN)
    test("failover and startup, with a peer where etcd is installed", async () => {
      const answer = JSON.parse(await bench(["failover", "startup", "--short", "--json"])) as {
        results: { bench: string; rows: { ours: number; peer?: number }[] }[];
      };
      expect(answer.results.map((r) => r.bench)).toEqual(["failover", "startup"]);
      for (const row of answer.results.flatMap((r) => r.rows)) {
        expect(row.ours).toBeGreaterThan(0);
        expect(row.peer !== undefined).toBe(whereIs("etcd") !== undefined);
      }
    }, 600_000);

  test("puts as a table", async () => {
    const table = await bench(["put", "--short", ...BRIEF]);
    expect(table).toMatch(/^put 100 x 10 +[\d,.]+ /m);
  }, 600_000);
});

if (IS_LONG_RUN)
  describe("benches without a peer", () => {
    test("pods are bound, nodes join, and puts wait beside a large range, on this machine alone", async () => {
      const table = await bench(["scheduler", "hollow", "held", "reload", "large-range", "--short", ...BRIEF]);
      expect(table).toMatch(/^pod anti-affinity, 12 nodes +[\d,.]+ +- +pods\/s/m);
      expect(table).toMatch(/^hollow nodes registered and Ready +[\d,.]+ +- +ms/m);
      expect(table).toMatch(/^- memory of one master and the nodes' process +[\d,.]+ +- +MiB/m);
      expect(table).toMatch(/^- longest put beside it +[\d,.]+ +- +ms/m);
    }, 600_000);
  });

if (IS_LONG_RUN)
  describe("within TLS", () => {
    test("both systems are loaded by the same client", async () => {
      const table = await bench(["range", "--tls", "--short", ...BRIEF]);
      expect(table).toMatch(/^range within TLS: /m);
      expect(table).toMatch(/^serializable range 1 x 1 +[1-9][\d,.]* /m);
    }, 600_000);
  });

describe("figures", () => {
  test("the ratio is the median of the pairs, with its spread", () => {
    const s = summarise({ name: "put", unit: "/s", better: "higher", ours: [10, 30, 20], peer: [10, 10, 10] });
    expect(s).toMatchObject({ ours: 20, peer: 10, ratio: { median: 2, low: 1, high: 3 } });
  });
  test("the worst of a time is its longest", () => {
    const s = summarise({ name: "kill", unit: "ms", better: "lower", figure: "worst", ours: [10, 90], peer: [100, 300] });
    expect(s).toMatchObject({ ours: 90, peer: 300, ratio: { median: 0.3 } });
  });
  test("without a peer there is no ratio", () => {
    const s = summarise({ name: "put", unit: "/s", better: "higher", ours: [10], peer: [] });
    expect(s.ratio).toBeUndefined();
    expect(tableText([s], "put").split("\n").at(-1)?.split(/ +/)).toEqual(["put", "10.0", "-", "/s", "-", "-", "higher", "is", "better"]);
  });
  test("the median of an even number lies between the middle two", () => {
    expect(median([4, 1, 3, 2])).toBe(2.5);
  });
  test("h2load's words are understood", () => {
    const text = `finished in 2.00s, 17234.50 req/s, 1.20MB/s
requests: 34469 total, 34479 started, 34469 done, 34469 succeeded, 0 failed, 0 errored, 0 timeout
                     min         max         mean         sd        +/- sd
time for request:      311us     25.31ms       572us       401us    93.10%`;
    expect(parse(text)).toEqual({ perSecond: 17234.5, meanMs: expect.closeTo(0.572, 6), succeeded: 34469, failed: 0 });
  });
  test("a gRPC frame is one byte of zero, four of length, and the message", () => {
    expect([...frameOf(Uint8Array.of(7, 8))]).toEqual([0, 0, 0, 0, 2, 7, 8]);
  });
});

test("a peer that has ended is reported with its code and output", async () => {
  const peer = spawn(process.execPath, ["-e", "process.exit(3)"]);
  const check = () => assertRunning([peer], () => "no stages found");
  expect(check).not.toThrow();
  await once(peer, "exit");
  expect(check).toThrow("ended with code 3\nno stages found");
});
