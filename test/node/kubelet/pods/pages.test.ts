// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { ContainerRuntime } from "../../../../src/node/containers/index.ts";
import { CriError } from "../../../../src/node/cri/api/index.ts";
import { serveLogFiles } from "../../../../src/node/kubelet/server/log-files.ts";
import { MemoryCri } from "../../../kit/memory-cri.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";

/** A runtime that can write containers down, once it is told how that ends. */
class CheckpointCri extends MemoryCri {
  outcome: Error | undefined;
  readonly calls: (readonly [string, string, number])[] = [];
  async checkpointContainer(...call: readonly [string, string, number]): Promise<void> {
    this.calls.push(call);
    if (this.outcome !== undefined) throw this.outcome;
  }
}
const clock = createNodeClock();
const cri = new CheckpointCri(() => clock.wallMs());
let node: NodeApi;
beforeAll(async () => {
  node = await NodeApi.open(cri, clock);
  await node.create("web", {});
  await node.untilPod("web", "runs", isReady);
});
afterAll(() => node.stop());
const ask = (path: string, method = "GET"): Promise<{ readonly code: number | undefined; readonly text: string }> =>
  new Promise((resolve, reject) => {
    const to = { host: "127.0.0.1", port: node.kubelet.port, path, method, agent: false, rejectUnauthorized: false } as const;
    request(to, (response) => void text(response).then((body) => resolve({ code: response.statusCode, text: body }), reject))
      .on("error", reject)
      .end();
  });

test("the pods that run are those of the runtime", async () => {
  const { metadata } = await node.pods().get("web");
  expect(JSON.parse((await ask("/runningpods/")).text)).toEqual({
    kind: "PodList",
    apiVersion: "v1",
    metadata: {},
    items: [
      {
        metadata: { name: "web", namespace: "default", uid: metadata.uid },
        spec: { containers: [{ name: "web", image: "i", resources: {} }] },
        status: {},
      },
    ],
  });
});

describe("a checkpoint", () => {
  const at = "/checkpoint/default/web/web";
  test("is an archive of the runtime in the node's folder", async () => {
    const { code, text } = await ask(`${at}?timeout=1&timeout=7`, "POST");
    const [path = ""] = JSON.parse(text).items;
    expect([code, path.startsWith(join(node.root, "checkpoints/checkpoint-web_default-web-"))]).toEqual([200, true]);
    expect(cri.calls).toEqual([[cri.runs("web")[0]?.id, path, 7]]);
  });
  test("says what the runtime lacks, as Go prints it", async () => {
    cri.outcome = new CriError("unknown", "checkpoint/restore support not available");
    expect(await ask(at, "POST")).toEqual({
      code: 500,
      text: "checkpointing of default/web/web failed (rpc error: code = Unknown desc = checkpoint/restore support not available)",
    });
  });
  test("is refused where the runtime makes none, as ours does not", async () => {
    expect("checkpointContainer" in ContainerRuntime.prototype).toBe(false);
    Object.defineProperty(cri, "checkpointContainer", { value: undefined, configurable: true });
    const { code, text } = await ask(at, "POST");
    Reflect.deleteProperty(cri, "checkpointContainer");
    expect([code, text]).toEqual([500, expect.stringContaining("code = Unimplemented desc = method CheckpointContainer not implemented")]);
  });
  test.each([
    ["/checkpoint/default/none/web", "POST", 404, "pod does not exist"],
    ["/checkpoint/default/web/none", "POST", 404, "container none does not exist"],
    [`${at}?timeout=soon`, "POST", 404, "cannot parse value of timeout parameter"],
    [at, "GET", 405, "405: Method Not Allowed"],
  ])("%s by %s: %i", async (path, method, code, text) => expect(await ask(path, method)).toEqual({ code, text }));
});

describe("the machine's logs", () => {
  const folder = mkdtempSync(join(tmpdir(), "machine-logs-"));
  const secret = `${folder}-secret`;
  beforeAll(() => {
    mkdirSync(join(folder, "apt"));
    for (const [name, bytes] of [
      ["syslog", "one\ntwo\n"],
      ["a<b:1.log", ""],
      ["apt/history.log.1.gz", "\x1f\x8b\x00"],
    ] as const)
      writeFileSync(join(folder, name), bytes);
    writeFileSync(secret, "secret");
    symlinkSync(secret, join(folder, "out"));
    symlinkSync("apt/history.log.1.gz", join(folder, "last"));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
    rmSync(secret);
  });
  const read = async (path: string) => {
    const response = await serveLogFiles(folder, path);
    const { code, headers } = response;
    const at = (name: string) => headers.get(name);
    if (response.kind === "bytes")
      return { code, type: at("content-type"), location: at("location"), text: Buffer.concat(response.body).toString() };
    const pieces: Uint8Array[] = [];
    await new Promise<void>((end) => response.start({ write: (bytes) => pieces.push(bytes) > 0, end, queuedBytes: 0 }));
    return { code, type: at("content-type"), text: Buffer.concat(pieces).toString("latin1") };
  };

  test("are listed with links", async () => {
    const list = await read("");
    expect([list.code, list.type]).toEqual([200, "text/html; charset=utf-8"]);
    expect(list.text).toContain('<pre>\n<a href="./a%3Cb%3A1.log">a&lt;b:1.log</a>\n<a href="apt/">apt/</a>\n<a href="last">last</a>\n');
  });
  test.each([
    { path: "syslog", code: 200, type: "text/plain; charset=utf-8", text: "one\ntwo\n" },
    { path: "a<b:1.log", code: 200, text: "" },
    { path: "last", code: 200, type: "application/octet-stream" },
    { path: "apt", code: 301, location: "apt/" },
    { path: "syslog/", code: 301, location: "../syslog" },
    { path: "none", code: 404 },
    { path: "out", code: 404, text: "404 page not found\n" },
    { path: `../${"../".repeat(9)}etc/passwd`, code: 404 },
  ])("$path: $code", async ({ path, ...answer }) => expect(await read(path)).toMatchObject(answer));
});
