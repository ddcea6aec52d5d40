// Tier change: it is too slow for the quick tier.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  connect,
  type EmbeddedStore,
  type KvApi,
  open,
  prefixEnd,
  putRequest,
  type WatchResponse,
} from "../../../src/library/entries/kv.ts";
import { rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { until } from "../../kit/until.ts";

const text = (s: string): Uint8Array => Buffer.from(s);
const put = (key: string, value: string) =>
  ({ kind: "put", key: text(key), value: text(value), lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false }) as never;
const get = (key: string) => rangeRequest({ key: text(key) });

test("an embedded store keeps what was put, and etcd clients may connect to it", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "trimast-kv-"));
  try {
    const first = await open({ dataDir });
    await first.api.put({}, put("a", "1"));
    await first.close();

    const second = await open({ dataDir, listen: "127.0.0.1:0" });
    const remote = connect({ endpoints: [`127.0.0.1:${second.clientPorts[0]}`] });
    const answer = await remote.range({}, get("a"));
    expect(answer.kvs.map((kv) => Buffer.from(kv.value).toString())).toEqual(["1"]);
    remote.close();
    await second.close();
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
});

const strings = ({ kvs }: Awaited<ReturnType<KvApi["range"]>>) => kvs.map((kv) => `${Buffer.from(kv.key)}=${Buffer.from(kv.value)}`);
type Untyped = Record<string, (...args: unknown[]) => unknown>;

describe.each(["open", "connect"] as const)("the interface of %s()", (kind) => {
  let dataDir: string;
  let store: EmbeddedStore;
  let remote: ReturnType<typeof connect>;
  let api: KvApi;
  beforeAll(async () => {
    dataDir = mkdtempSync(join(tmpdir(), "trimast-kv-"));
    store = await open({ dataDir, listen: "127.0.0.1:0" });
    remote = connect({ endpoints: [`127.0.0.1:${store.clientPorts[0]}`] });
    api = kind === "open" ? store.api : remote;
  });
  afterAll(async () => {
    remote.close();
    await store.close();
    rmSync(dataDir, { recursive: true, force: true });
  });

  test("takes strings for keys and values, and omitted fields", async () => {
    const { id } = await api.leaseGrant({}, { ttl: 60 });
    await api.put({}, { key: "s/ä", value: "world", lease: id });
    const { succeeded } = await api.txn(
      {},
      {
        compare: [{ key: "s/ä", result: "equal", target: { kind: "value", value: "world" } }],
        success: [putRequest({ key: "s/b", value: "2" }), { kind: "txn", success: [{ kind: "put", key: "s/c", value: "3" }] }],
      },
    );
    expect(succeeded).toBe(true);
    expect(strings(await api.range({}, { key: "s/", rangeEnd: prefixEnd("s/") }))).toEqual(["s/b=2", "s/c=3", "s/ä=world"]);
    expect((await api.deleteRange({}, { key: "s/b" })).deleted).toBe(1);
    for await (const chunk of api.rangeStream({}, { key: "s/c" })) expect(chunk.kvs).toHaveLength(1);
  });

  test("stores the request as it was at the call, whatever happens to its buffer or the context says", async () => {
    const value = Buffer.from("first");
    const written = api.put({ encoded: Uint8Array.of(0xff) }, { key: "reused", value });
    value.write("later");
    await written;
    expect(strings(await api.range({}, { key: "reused" }))).toEqual(["reused=first"]);
  });

  const circular: { kind: "txn"; success: unknown[] } = { kind: "txn", success: [] };
  circular.success.push(circular);
  test.each([
    ["put", { key: "k", value: 5 }, "put: request.value must be a string or a Uint8Array, not 5"],
    ["put", { key: "k" }, "request.value must be a string or a Uint8Array, not undefined"],
    ["put", { key: "\ud800", value: "" }, "request.key must be a well-formed string"],
    ["put", { key: new Uint16Array(1), value: "" }, "request.key must be a string or a Uint8Array"],
    ["put", { key: "k", value: "", lease: 5 }, "request.lease must be a bigint"],
    ["put", { kind: "compact", key: "k", value: "" }, 'request.kind must be "put"'],
    ["deleteRange", { key: "k", prefix: true }, 'has no field "prefix": its fields are kind, key, rangeEnd, prevKv'],
    ["compact", { revision: 1.5 }, "request.revision must be a whole number"],
    ["compact", { revision: Number.POSITIVE_INFINITY }, "future revision"],
    ["leaseGrant", { ttl: Number.NaN }, "request.ttl must be a whole number"],
    ["leaseGrant", { ttl: 5, id: 2n ** 64n }, "request.id must be a bigint of 64 bits"],
    ["txn", { success: [{ key: "k", value: "" }] }, "request.success[0].kind must be"],
    ["txn", circular, "nest at most 1000 levels"],
  ])("rejects a wrong %s (%#)", async (method, request, message) => {
    await expect((api as unknown as Untyped)[method]?.({}, request)).rejects.toThrow(message);
  });

  test("no method throws, or harms the store, whatever it is given", async () => {
    const junk = [undefined, null, 1.5, "text", Symbol.iterator, [], {}, { key: {}, id: "1", role: 1, name: [] }];
    const others = ["kv", "watch", "rangeStream", "snapshot", "close", "moveTo", "auth"];
    for (const target of [api, api.auth] as unknown as Untyped[]) {
      for (const name of Object.keys(target).filter((name) => !others.includes(name) && !name.endsWith("Soon"))) {
        await expect(target[name]?.(null, {}), name).rejects.toThrow("context must be an object");
        for (const argument of junk) await Promise.allSettled([target[name]?.({}, argument)]);
      }
    }
    await expect(
      api
        .rangeStream({}, 5 as never)
        [Symbol.asyncIterator]()
        .next(),
    ).rejects.toThrow(TypeError);
    await api.put({}, { key: "alive", value: "" });
  });

  test("a watch checks its requests, and a sink that throws ends only its stream", async () => {
    expect(() => api.watch({}, {} as never)).toThrow("sink.deliver must be a function");
    const responses: WatchResponse[] = [];
    const ends: unknown[] = [];
    const deliver = (response: WatchResponse): void => {
      responses.push(response);
      if (response.events.length > 0) throw new Error("the sink's own bug");
    };
    const stream = api.watch({}, { deliver, closed: (error) => ends.push(error?.message) });
    expect(() => stream.create({ key: 5 as never })).toThrow("create: request.key must be");
    stream.create({ key: "watched" });
    await until("the watch is created", () => responses.length > 0);
    await api.put({}, { key: "watched", value: "1" });
    await until("the stream ends", () => ends.length > 0);
    await api.put({}, { key: "watched", value: "2" });
    expect(ends).toEqual(["the sink's own bug"]);
  });
});

test("wrong options are refused, and so are calls after close", async () => {
  await expect(open({} as never)).rejects.toThrow("open: options.dataDir must be");
  expect(() => connect({ endpoints: "127.0.0.1:1" as never })).toThrow("options.endpoints must be an array");
  const dataDir = mkdtempSync(join(tmpdir(), "trimast-kv-"));
  await expect(open({ dataDir, listen: "2379" })).rejects.toThrow("listen must be host:port");
  const store = await open({ dataDir });
  await Promise.all([store.close(), store.close()]);
  await expect(store.api.range({}, { key: "k", serializable: true })).rejects.toMatchObject({ code: "stopped" });
  rmSync(dataDir, { recursive: true });
});

// A limit on the size of files makes the log's writes fail, as a full disk does.
test.skipIf(process.platform !== "linux")("when the store fails, calls reject and the process goes on", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "trimast-kv-"));
  const program = `
    import { execFileSync } from "node:child_process";
    import { open } from ${JSON.stringify(new URL("../../../dist/lib/kv.js", import.meta.url).href)};
    const limit = (bytes) => execFileSync("prlimit", ["--pid", String(process.pid), "--fsize=" + bytes + ":"]);
    const outcome = (call) => call.then(() => "done", (error) => error.code + " " + (error.cause !== undefined));
    process.on("SIGXFSZ", () => {});
    const store = await open({ dataDir: process.argv[1] });
    await store.api.put({}, { key: "before", value: "kept" });
    store.api.watch({}, { deliver() {}, closed: (error) => console.log("watch", error.code) });
    limit(1);
    console.log("waiting", await outcome(store.api.put({}, { key: "k", value: "v" })));
    console.log("later", await outcome(store.api.range({}, { key: "before", serializable: true })));
    limit("unlimited");
    await store.close();
    const again = await open({ dataDir: process.argv[1] });
    console.log(String(Buffer.from((await again.api.range({}, { key: "before" })).kvs[0].value)));
    await again.close();`;
  try {
    const output = execFileSync(process.execPath, ["--input-type=module", "-e", program, dataDir], {
      encoding: "utf8",
      stdio: "pipe",
      timeout: 120_000,
    });
    expect(output.trim().split("\n").sort()).toEqual(["kept", "later stopped true", "waiting stopped true", "watch stopped"]);
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
});
