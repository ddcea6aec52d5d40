// A write that was never proposed has the status DeadlineExceeded. Released clients must take it for a missing quorum, and etcd's Go client
// must retry it.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { outcomeOf, putRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { Site } from "../chaos/accidents/site.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { etcdProgramOf } from "./converted-data.ts";
import { ROOT } from "./recorded.ts";
import { runTrimast } from "./surface.ts";
import { buildPreviousRelease, missingPreviousRelease } from "./upgrade/previous-release.ts";

const run = promisify(execFile);
const NO_QUORUM_EXIT = 4;
const TEXT = "etcdserver: request timed out, possibly due to previous leader failure";
/** This uses etcd's interface, which `connect` has in every release. */
const PUT = `
const [library, endpoint] = process.argv.slice(1);
const client = (await import((await import("node:url")).pathToFileURL(library))).connect({ endpoints: [endpoint] });
const request = { kind: "put", key: Buffer.from("refused"), value: Buffer.alloc(0), lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
const { name, code, grpc } = await client.put({}, request).catch((error) => error);
console.log(JSON.stringify({ name, code, grpc }));
await client.close();`;

let site: Site;
let url: string;
beforeAll(async () => {
  site = await Site.create(etcdProgramOf(ROOT));
  const [survivor, ...others] = site.machines;
  url = survivor.clientUrl;
  await site.start();
  await site.stop(others);
  await until("the survivor has no leader", async () => (await survivor.call("maintenance/status")).leader === undefined);
});
afterAll(() => site.close());

test.skipIf(lacks(missingPreviousRelease()))(
  "the libraries and commands of both releases report a missing quorum",
  { timeout: 900_000 },
  async () => {
    const checks = [buildPreviousRelease().root, ROOT].map(async (root) => {
      const [library, command] = await Promise.all([
        run(process.execPath, ["--input-type=module", "--eval", PUT, join(root, "dist/lib/kv.js"), url]),
        runTrimast(root, ["kv", "put", "refused", "v", "--endpoints", url, "--timeout", "50s"]),
      ]);
      expect(JSON.parse(library.stdout), root).toEqual({ name: "EtcdError", code: "timeoutLeaderFail", grpc: 14 });
      expect(command, root).toMatchObject({ code: NO_QUORUM_EXIT, stderr: expect.stringContaining(TEXT) });
    });
    await Promise.all(checks);
  },
);

test("the gateway answers a write with etcd's 504, and a read with 503 as before", async () => {
  const post = async (method: string) => {
    const response = await fetch(`${url}/v3/kv/${method}`, { method: "POST", body: JSON.stringify({ key: btoa("refused") }) });
    return [response.status, await response.json()];
  };
  expect(await Promise.all(["put", "range"].map(post))).toEqual([
    [504, { code: 4, message: TEXT }],
    [503, { code: 14, message: TEXT }],
  ]);
});

test("each of many writes on one connection learns that it was not stored", async () => {
  const client = new RemoteEtcd({ endpoints: [url] });
  onTestFinished(() => client.close());
  const [context, request] = [
    { deadlineMonotonicMs: performance.now() + 100_000 },
    putRequest({ key: Buffer.from("refused"), value: Buffer.from("v") }),
  ];
  // Of calls that pass their own deadline, only 300 get a status.
  const outcomes = await Promise.all(Array.from({ length: 400 }, () => client.put(context, request).catch(outcomeOf)));
  expect(new Set(outcomes)).toEqual(new Set(["notStored"]));
});

// This test comes last, because it ends the outage.
test.skipIf(lacks(missingProgram("etcdctl")))("etcdctl retries until the majority is back, and its write is stored once", async () => {
  const put = run("etcdctl", ["--endpoints", url, "--command-timeout", "100s", "put", "retried", "v"]);
  const output = put.then(({ stdout }) => stdout, String);
  const warnings: string[] = [];
  put.child.stderr?.on("data", (chunk: string) => warnings.push(chunk));
  await until("its first attempt has failed", () => warnings.join("").includes(TEXT));
  await site.start();
  expect(await output).toBe("OK\n");
  const { kvs } = await until("a read", () => site.machines[0].call("kv/range", { key: btoa("r"), range_end: btoa("s") }));
  expect(kvs, violation("a write that was reported as not stored is stored")).toMatchObject([{ key: btoa("retried"), version: "1" }]);
});
