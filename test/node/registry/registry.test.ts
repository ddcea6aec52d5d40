import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ImageStore } from "../../../src/node/images/index.ts";
import { missingRoot } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { makeImage, ociArchive } from "../images/image.ts";
import { sha256 } from "../images/tar.ts";
import { TestRegistries } from "./masters.ts";

const HOUR_MS = 60 * 60_000;

describe("the registry of three masters", () => {
  let all: TestRegistries;
  beforeEach(async () => {
    all = await TestRegistries.start(["m1", "m2", "m3"]);
  });
  afterEach(() => all.stop());

  const ask = async (master: number, path: string, options: RequestInit & { readonly from?: string } = {}): Promise<Response> =>
    fetch(new URL(path, options.from ?? all.masters[master]?.url), options);
  const blob = Buffer.from("a layer of some length");
  const digest = sha256(blob);
  const holders = (): readonly string[] =>
    all.masters.flatMap(({ name, directory }) => (existsSync(join(directory, "blobs/sha256", digest.slice(7))) ? [name] : []));
  const pushBlob = async (bytes = blob): Promise<void> => {
    const begun = await ask(0, `/v2/app/blobs/uploads/?digest=${sha256(bytes)}`, { method: "POST", body: bytes });
    expect(begun.status).toBe(201);
  };
  const manifest = JSON.stringify({
    schemaVersion: 2,
    config: { mediaType: "application/vnd.oci.image.config.v1+json", digest, size: blob.length },
    layers: [],
  });
  const pushManifest = (tag: string): Promise<Response> => ask(1, `/v2/app/manifests/${tag}`, { method: "PUT", body: manifest });

  test("a blob comes in pieces over all masters, and lies on two of them", async () => {
    const begun = await ask(0, "/v2/app/blobs/uploads/", { method: "POST" });
    const location = begun.headers.get("location") ?? "";
    const sent = await ask(1, location, { method: "PATCH", body: blob.subarray(0, 5) });
    expect([sent.status, sent.headers.get("range"), sent.headers.get("location")]).toEqual([202, "0-4", location]);
    const wrong = await ask(2, location, { method: "PATCH", body: blob, headers: { "content-range": "9-20" } });
    expect([wrong.status, await wrong.json()]).toMatchObject([416, { errors: [{ message: "the next byte is 5, and not 9" }] }]);
    const done = await ask(2, `${location}?digest=${digest}`, { method: "PUT", body: blob.subarray(5) });
    expect([done.status, done.headers.get("docker-content-digest")]).toEqual([201, digest]);
    expect(holders()).toHaveLength(2);
  });

  test("one that broke off on its way leaves nothing", async () => {
    const { url = "", directory = "" } = all.masters[0] ?? {};
    const uploads = (): readonly string[] => readdirSync(join(directory, "uploads"));
    for (const [method, path] of [
      ["PUT", `/v2/_copies/${digest}`],
      ["POST", `/v2/app/blobs/uploads/?digest=${digest}`],
    ] as const) {
      const sending = request(new URL(path, url), { method, headers: { "content-length": blob.length } }).on("error", () => {});
      sending.write(blob.subarray(0, 5));
      await until("the upload has begun", () => uploads().length === 1);
      sending.destroy();
      await until("the upload is gone", () => uploads().length === 0);
    }
  });

  test("every master serves it, whole and in part, also when one that has it is gone", async () => {
    await pushBlob();
    const [first] = holders();
    await all.masters.find(({ name }) => name === first)?.kill();
    for (const [i, { name }] of all.masters.entries()) {
      if (name === first) continue;
      const whole = await ask(i, `/v2/app/blobs/${digest}`);
      expect(Buffer.from(await whole.arrayBuffer())).toEqual(blob);
      const part = await ask(i, `/v2/app/blobs/${digest}`, { headers: { range: "bytes=2-6" } });
      expect([part.status, part.headers.get("content-range"), await part.text()]).toEqual([206, "bytes 2-6/22", "layer"]);
    }
  });

  test("one that was lost on all disks is sent again", async () => {
    const isThere = async (): Promise<boolean> => (await ask(2, `/v2/app/blobs/${digest}`, { method: "HEAD" })).status === 200;
    await pushBlob();
    expect(await isThere()).toBe(true);
    for (const { directory } of all.masters) rmSync(join(directory, "blobs/sha256", digest.slice(7)), { force: true });
    expect(await isThere()).toBe(false);
    const mounted = await ask(0, `/v2/other/blobs/uploads/?mount=${digest}&from=app`, { method: "POST" });
    expect(mounted.status).toBe(202);
    await pushBlob();
    expect(await isThere()).toBe(true);
  });

  test("nothing is acknowledged that one master alone has", async () => {
    await all.masters[1]?.kill();
    await all.masters[2]?.kill();
    const refused = await ask(0, `/v2/app/blobs/uploads/?digest=${digest}`, { method: "POST", body: blob });
    expect([refused.status, await refused.text()]).toEqual([503, expect.stringContaining("only 1 of 2 masters")]);
    expect((await ask(0, `/v2/app/blobs/${digest}`)).status).toBe(404);
  });

  test("wrong digests and manifests without their blobs are refused", async () => {
    const other = await ask(0, `/v2/app/blobs/uploads/?digest=${digest}`, { method: "POST", body: "x" });
    expect([other.status, await other.text()]).toEqual([400, expect.stringContaining("DIGEST_INVALID")]);
    expect(readdirSync(join(all.masters[0]?.directory ?? "", "uploads"))).toEqual([]);
    const early = await pushManifest("1");
    expect([early.status, await early.text()]).toEqual([404, expect.stringContaining("MANIFEST_BLOB_UNKNOWN")]);
    expect((await ask(0, "/v2/App/manifests/1")).status).toBe(404);
    expect((await ask(0, "/v2/app/manifests/1", { method: "PATCH" })).status).toBe(405);
  });

  test("a manifest may name layers that its owner serves from another place", async () => {
    await pushBlob();
    const push = async (urls: readonly string[]): Promise<number> => {
      const mediaType = "application/vnd.docker.image.rootfs.foreign.diff.tar.gzip";
      const layers = [{ mediaType, digest: sha256(Buffer.from("elsewhere")), size: 9, urls }];
      const body = JSON.stringify({ ...JSON.parse(manifest), layers });
      return (await ask(0, "/v2/app/manifests/foreign", { method: "PUT", body })).status;
    };
    expect([await push([]), await push(["https://example.com/layer"])]).toEqual([404, 201]);
  });

  test("tags are listed in pages, and go with their manifest", async () => {
    await pushBlob();
    for (const tag of ["1", "2", "3"]) expect((await pushManifest(tag)).status).toBe(201);
    const page = await ask(2, "/v2/app/tags/list?n=2");
    expect([await page.json(), page.headers.get("link")]).toEqual([
      { name: "app", tags: ["1", "2"] },
      '</v2/app/tags/list?n=2&last=2>; rel="next"',
    ]);
    const none = await ask(2, "/v2/app/tags/list?n=0");
    expect([await none.json(), none.headers.get("link")]).toEqual([{ name: "app", tags: [] }, null]);
    expect(await (await ask(2, "/v2/_catalog")).json()).toEqual({ repositories: ["app"] });
    expect((await ask(0, "/v2/app/manifests/2", { method: "DELETE" })).status).toBe(202);
    expect(await (await ask(2, "/v2/app/manifests/3")).text()).toBe(manifest);
    expect((await ask(0, `/v2/app/manifests/${sha256(Buffer.from(manifest))}`, { method: "DELETE" })).status).toBe(202);
    expect((await ask(1, "/v2/app/manifests/3")).status).toBe(404);
    expect((await ask(1, "/v2/app/tags/list")).status).toBe(404);
  });

  test("artifacts have manifests of 4 MB, and more layers than an image", async () => {
    const layers = Array.from({ length: 130 }, (_, i) => Buffer.from(`part ${i}`));
    // A master takes at most 100 uploads at a time.
    for (const batch of [[blob], layers.slice(0, 65), layers.slice(65)]) await Promise.all(batch.map(pushBlob));
    const descriptor = (bytes: Buffer, mediaType: string) => ({ mediaType, digest: sha256(bytes), size: bytes.length });
    const artifact = (config: string, filler: number, parts = layers): string =>
      JSON.stringify({
        schemaVersion: 2,
        config: descriptor(blob, config),
        layers: parts.map((one) => descriptor(one, "text/plain")),
        annotations: { filler: "x".repeat(filler) },
      });
    const put = (tag: string, body: string): Promise<Response> => ask(1, `/v2/app/manifests/${tag}`, { method: "PUT", body });
    const large = artifact("application/vnd.example.model", 4_000_000);
    for (const tag of ["large", "again"]) expect(await (await put(tag, large)).text()).toBe("");
    // What a push that broke off left would go by now.
    all.clock.advance(HOUR_MS);
    for (const tag of ["large", "again"]) expect(await (await ask(2, `/v2/app/manifests/${tag}`)).text()).toBe(large);
    const lacking = await put("lacks", artifact("application/vnd.example.model", 2_000_000, [...layers, Buffer.from("never sent")]));
    expect([lacking.status, (await ask(0, "/v2/app/manifests/lacks")).status]).toEqual([404, 404]);
    expect((await put("huge", artifact("application/vnd.example.model", 4 * 1024 * 1024))).status).toBe(413);
    expect((await put("image", artifact("application/vnd.oci.image.config.v1+json", 0))).status).toBe(400);
    expect((await ask(0, `/v2/app/manifests/${sha256(Buffer.from(large))}`, { method: "DELETE" })).status).toBe(202);
    expect((await ask(2, "/v2/app/manifests/large")).status).toBe(404);
  });

  test("blobs go when no manifest has named them for an hour, and a lost copy is replaced", async () => {
    await pushBlob();
    await pushBlob(Buffer.from("nobody's"));
    await pushManifest("1");
    const [lost] = holders();
    rmSync(join(all.masters.find(({ name }) => name === lost)?.directory ?? "", "blobs/sha256", digest.slice(7)));
    const maintain = async (): Promise<void> => {
      for (const { registry } of all.masters) await registry.maintain();
    };
    await maintain();
    await maintain();
    expect(holders()).toHaveLength(2);
    expect((await ask(0, `/v2/app/blobs/${sha256(Buffer.from("nobody's"))}`)).status).toBe(200);
    all.clock.advance(2 * HOUR_MS);
    await maintain();
    await maintain();
    expect((await ask(0, `/v2/app/blobs/${sha256(Buffer.from("nobody's"))}`)).status).toBe(404);
    expect(all.masters.flatMap(({ directory }) => readdirSync(join(directory, "blobs/sha256")))).toEqual([
      digest.slice(7),
      digest.slice(7),
    ]);
  });

  needing(missingRoot()).test("nodes push and pull, also images of other registries that were pushed for them", async () => {
    const directory = mkdtempSync(join(tmpdir(), "trimast-node-"));
    try {
      const image = makeImage({ layers: [[{ path: "a", text: "1" }]] });
      const store = await ImageStore.open(directory);
      await store.import(Readable.from([ociArchive(image, "app:1")]));
      const url = all.masters[0]?.url ?? "";
      const { host } = new URL(url);
      await store.push("app:1", { to: `${host}/docker.io/library/tool:1` });
      await store.remove("app:1");
      const mirrors = () => [{ url: all.masters[1]?.url ?? "" }];
      expect(await store.pull("tool:1", { mirrors })).toMatchObject({ id: sha256(image.config), tags: ["docker.io/library/tool:1"] });
      // The first master's address is the registry's name, whichever master is asked.
      expect((await store.pull(`${host}/docker.io/library/tool:1`, { mirrors })).tags).toHaveLength(2);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});
