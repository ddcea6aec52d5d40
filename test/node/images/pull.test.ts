import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ImageStore } from "../../../src/node/images/index.ts";
import { missingRoot } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { descriptor, json, makeImage } from "./image.ts";
import { startRegistry, type TestRegistry } from "./registry.ts";
import { sha256 } from "./tar.ts";

const PLATFORM = { os: "linux", architecture: "amd64", variant: "" };

describe.skipIf(lacks(missingRoot()))("pulls", () => {
  const image = makeImage({ layers: [[{ path: "a", text: randomBytes(2_000_000) }], [{ path: "b", text: "b" }]] });
  const index = json({
    manifests: [
      { ...descriptor("", json({ other: true })), platform: { os: "linux", architecture: "arm64" } },
      { ...descriptor("", image.manifest), platform: { os: "linux", architecture: "amd64" } },
    ],
  });
  const layer = image.layers[0] as Buffer;
  const layerPath = `/blobs/${sha256(layer)}`;
  let base: string;
  let store: ImageStore;
  let registry: TestRegistry;
  beforeEach(async () => {
    base = mkdtempSync(join(tmpdir(), "trimast-pull-"));
    store = await ImageStore.open(base, { platform: PLATFORM });
    registry = await startRegistry({ tags: { "1": index }, blobs: image.blobs });
  });
  afterEach(async () => {
    await registry.close();
    rmSync(base, { recursive: true });
  });
  const pull = (name = "team/app:1", options = {}): Promise<unknown> =>
    store.pull(`${registry.host}/${name}`, { retryDelayMs: 0, ...options });
  const refuse = (response: ServerResponse, code: number, headers = {}): true => {
    response.writeHead(code, headers).end();
    return true;
  };

  test("an image for several platforms, and nothing twice", async () => {
    const name = `${registry.host}/team/app`;
    expect(await pull()).toMatchObject({ id: sha256(image.config), tags: [`${name}:1`], digests: [`${name}@${sha256(index)}`] });
    const { length } = registry.requests;
    await pull();
    // Registries with limits count what is fetched.
    expect(registry.requests.slice(length)).toEqual(["HEAD /v2/team/app/manifests/1"]);
  });

  test("a blob that stands in its manifest is not asked for", async () => {
    const manifest = JSON.parse(image.manifest.toString()) as { readonly config: object; readonly layers: readonly object[] };
    const config = { ...manifest.config, data: image.config.toString("base64") };
    const tags = { 1: json({ ...manifest, config }), 2: json({ ...manifest, config: { ...config, data: "e30=" } }) };
    const other = await startRegistry({ tags, blobs: image.blobs });
    try {
      const { id } = await store.pull(`${other.host}/app:1`, {});
      expect([id, other.requests.join().includes(id)]).toEqual([sha256(image.config), false]);
      await store.remove(id);
      await expect(store.pull(`${other.host}/app:2`, {})).rejects.toThrow("a blob ended after 2 of");
    } finally {
      await other.close();
    }
  });

  test("a layer that its owner keeps elsewhere is not fetched from there", async () => {
    const [first, ...rest] = (JSON.parse(image.manifest.toString()) as { readonly layers: readonly object[] }).layers;
    const foreign = { ...first, mediaType: "application/vnd.oci.image.layer.nondistributable.v1.tar+gzip", urls: ["http://127.0.0.1:9/a"] };
    const manifest = json({ ...JSON.parse(image.manifest.toString()), layers: [foreign, ...rest] });
    const other = await startRegistry({ tags: { 1: manifest }, blobs: new Map([...image.blobs].filter(([, blob]) => blob !== layer)) });
    try {
      await expect(store.pull(`${other.host}/app:1`, {})).rejects.toThrow("nodes do not follow a manifest to http://127.0.0.1:9/a");
    } finally {
      await other.close();
    }
  });

  test("a registry that knows no HEAD, or says no digest, is asked for the manifest itself", async () => {
    registry.interfere = (request, response) => request.method === "HEAD" && refuse(response, 405);
    await expect(pull()).resolves.toMatchObject({ id: sha256(image.config) });
    registry.interfere = (request, response) => request.method === "HEAD" && refuse(response, 200);
    await expect(pull()).resolves.toMatchObject({ id: sha256(image.config) });
  });

  test("a name with a tag and a digest means the digest, and leaves the tag where it was", async () => {
    const older = makeImage({ layers: [[{ path: "a", text: "older" }]] });
    const both = await startRegistry({
      tags: { "1": image.manifest, old: older.manifest },
      blobs: new Map([...image.blobs, ...older.blobs]),
    });
    try {
      const name = `${both.host}/team/app`;
      await store.pull(`${name}:1`, { retryDelayMs: 0 });
      const pinned = await store.pull(`${name}:1@${sha256(older.manifest)}`, { retryDelayMs: 0 });
      expect([pinned.id, pinned.tags]).toEqual([sha256(older.config), []]);
      expect(store.find(`${name}:1`)?.id).toBe(sha256(image.config));
    } finally {
      await both.close();
    }
  });

  test("credentials do not follow a redirect to another host", async () => {
    const other = await startRegistry({ tags: {}, blobs: image.blobs });
    const seen: (string | undefined)[] = [];
    other.interfere = (request) => seen.push(request.headers.authorization) === 0;
    registry.interfere = (request, response) =>
      request.url?.includes("/blobs/") === true && refuse(response, 307, { location: `http://${other.host}${request.url}` });
    await pull("team/app:1", { credentials: { username: "", password: "", token: "", registryToken: "t" } });
    expect(seen).toEqual([undefined, undefined, undefined]);
    await other.close();
  });

  test("a mirror gets a token of its own, and never the credentials of the registry", async () => {
    const seen = new Set<string | undefined>();
    registry.interfere = (request) => {
      seen.add(request.headers.authorization);
      return false;
    };
    const credentials = { username: "", password: "", token: "", registryToken: "secret" };
    const options = { retryDelayMs: 0, credentials };
    await store.pull("127.0.0.1:1/team/app:1", { ...options, mirrors: () => [{ url: `http://${registry.host}` }] });
    expect([...seen]).toEqual([undefined]);
    seen.clear();
    await store.pull("127.0.0.1:1/team/app:1", { ...options, mirrors: () => [{ url: `http://${registry.host}`, token: () => "own" }] });
    expect([...seen]).toEqual(["Bearer own"]);
  });

  test("a download that ends early goes on where it ended", async () => {
    let cuts = 2;
    const rangeOf = (line: string): number => Number(/bytes=(\d+)/.exec(line)?.[1] ?? 0);
    registry.interfere = (request, response) => {
      if (request.url?.endsWith(layerPath) !== true || cuts-- <= 0) return false;
      const from = rangeOf(request.headers.range ?? "");
      response.writeHead(from > 0 ? 206 : 200, { "content-length": layer.length - from });
      // More than the client keeps unread, so that some of it has reached the disk.
      response.write(layer.subarray(from, from + 600_000), () => request.socket.end());
      return true;
    };
    await pull();
    const offsets = registry.requests.filter((line) => line.includes(layerPath)).map(rangeOf);
    expect(offsets).toHaveLength(3);
    expect(offsets[0]).toBe(0);
    expect(offsets[1]).toBeGreaterThan(0);
    expect(offsets[2]).toBeGreaterThan(offsets[1] as number);
  });

  test("one that says nothing, or ends without a further byte, is given up", async () => {
    registry.interfere = () => true;
    await expect(pull("team/app:1", { silenceMs: 50, attemptsMax: 2 })).rejects.toMatchObject({
      code: "unavailable",
      message: expect.stringContaining("sent nothing"),
    });
    registry.interfere = (request, response) => {
      if (request.url?.endsWith(layerPath) !== true) return false;
      response.writeHead(200, { "content-length": layer.length }).write("", () => request.socket.destroy());
      return true;
    };
    registry.requests.length = 0;
    await expect(pull()).rejects.toMatchObject({ code: "unavailable", message: expect.stringContaining("cannot be completed") });
    expect(registry.requests.filter((line) => line.includes(layerPath)).length).toBeLessThan(5);
  });

  test("a busy registry is asked again", async () => {
    let refusals = 3;
    registry.interfere = (_, response) => refusals-- > 0 && refuse(response, refusals === 1 ? 503 : 429);
    await expect(pull()).resolves.toMatchObject({ id: sha256(image.config) });
  });

  test.each([
    ["an image that does not exist", "team/app:none", "notFound", "not found"],
    ["a digest that does not exist", `team/app@sha256:${"0".repeat(64)}`, "notFound", "not found"],
  ])("%s", async (_, name, code, message) => {
    await expect(pull(name)).rejects.toMatchObject({ code, message });
  });

  test("a registry that refuses, one that is gone, and its mirror", async () => {
    registry.interfere = (_, response) => refuse(response, 403);
    await expect(pull()).rejects.toMatchObject({ code: "unauthorized" });
    registry.interfere = () => false;
    await expect(
      store.pull("127.0.0.1:1/team/app:1", { retryDelayMs: 0, mirrors: () => [{ url: `http://${registry.host}` }] }),
    ).resolves.toMatchObject({ tags: ["127.0.0.1:1/team/app:1"] });
  });

  test.each([
    ["other bytes", Buffer.alloc(layer.length), "digest is"],
    ["more bytes", Buffer.concat([layer, layer]), "larger than"],
  ])("%s than the manifest says are refused", async (_, bytes, message) => {
    registry.interfere = (request, response) => request.url?.endsWith(layerPath) === true && response.end(bytes) === response;
    await expect(pull()).rejects.toThrow(message);
    registry.interfere = () => false;
    await expect(pull()).resolves.toMatchObject({ id: sha256(image.config) });
  });
});
