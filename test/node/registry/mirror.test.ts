import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { ImageStore } from "../../../src/node/images/index.ts";
import { Mirror } from "../../../src/node/registry/mirror.ts";
import { missingRoot } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { makeImage } from "../images/image.ts";
import { startRegistry, type TestRegistry } from "../images/registry.ts";
import { sha256 } from "../images/tar.ts";
import { TestRegistries } from "./masters.ts";

const image = makeImage({ layers: [[{ path: "a", text: "1" }], [{ path: "b", text: "2" }]] });

describe("images of other registries", () => {
  let base: string;
  let upstream: TestRegistry;
  beforeEach(async () => {
    base = mkdtempSync(join(tmpdir(), "trimast-mirror-"));
    upstream = await startRegistry({ tags: { "1": image.manifest }, blobs: image.blobs });
  });
  afterEach(async () => {
    await upstream.close();
    rmSync(base, { recursive: true });
  });

  needing(missingRoot()).test("are fetched once for all nodes, and still there when their registry is not", async () => {
    const all = await TestRegistries.start(["m1"], { mirrorOf: [upstream.host] });
    try {
      const mirrors = () => [{ url: all.masters[0]?.url ?? "", isRegistry: false }];
      const pull = async (node: string) =>
        (await ImageStore.open(join(base, node))).pull(`${upstream.host}/team/app:1`, { mirrors, retryDelayMs: 0 });
      expect(await pull("one")).toMatchObject({ id: sha256(image.config) });
      const fetched = upstream.requests.filter((request) => request.includes("/blobs/"));
      expect(fetched).toHaveLength(3);
      expect(await pull("two")).toMatchObject({ id: sha256(image.config) });
      expect(upstream.requests.filter((request) => request.includes("/blobs/"))).toEqual(fetched);
      await upstream.close();
      expect(await pull("three")).toMatchObject({ id: sha256(image.config) });
    } finally {
      await all.stop();
    }
  });

  test("are fetched through the machine's proxy", async () => {
    const tunnels: string[] = [];
    const proxy = createServer().on("connect", ({ url = "" }, socket) => {
      tunnels.push(url);
      socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => {
      vi.unstubAllEnvs();
      proxy.close();
    });
    for (const name of ["NO_PROXY", "no_proxy"]) vi.stubEnv(name, "");
    vi.stubEnv("HTTPS_PROXY", `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    const mirror = await Mirror.open({ directory: base, wallMs: Date.now, retryDelayMs: 0 });
    await expect(mirror.manifest({ registry: "registry.invalid", repository: "team/app" }, "1")).rejects.toThrow();
    expect(tunnels[0]).toBe("registry.invalid:443");
  });

  test("of registries that nobody named are not fetched", async () => {
    const all = await TestRegistries.start(["m1"]);
    try {
      expect((await fetch(`${all.masters[0]?.url}/v2/team/app/manifests/1?ns=${upstream.host}`)).status).toBe(404);
      expect(upstream.requests).toEqual([]);
    } finally {
      await all.stop();
    }
  });

  test("what came for one repository is not served in another one that lacks it", async () => {
    upstream.interfere = ({ url = "" }, response) => {
      if (url.startsWith("/v2/team/app/")) return false;
      response.writeHead(404).end();
      return true;
    };
    const mirror = await Mirror.open({ directory: base, wallMs: Date.now, retryDelayMs: 0 });
    const [layer = Buffer.alloc(0)] = image.layers;
    const app = { registry: upstream.host, repository: "team/app" };
    const other = { ...app, repository: "team/other" };
    const digest = (await mirror.manifest(app, "1")).digest;
    for await (const _ of (await mirror.blob(app, sha256(layer))).read({ start: 0, end: layer.length - 1 }));
    expect((await mirror.manifest(app, digest)).digest).toBe(digest);
    await expect(mirror.manifest(other, digest)).rejects.toThrow("not found");
    await expect(mirror.blob(other, sha256(layer))).rejects.toThrow("not found");
  });

  test("those that were not used for longest make room for others", async () => {
    const [first = Buffer.alloc(0), second = Buffer.alloc(0)] = image.layers;
    let nowMs = Date.now();
    const wallMs = (): number => (nowMs += 60_000);
    const mirror = await Mirror.open({ directory: base, wallMs, bytesMax: first.length + second.length });
    const place = { registry: upstream.host, repository: "team/app" };
    const read = async (bytes: Buffer): Promise<void> => {
      const { read: from } = await mirror.blob(place, sha256(bytes));
      const parts: Uint8Array[] = [];
      for await (const part of from({ start: 0, end: bytes.length - 1 })) parts.push(part);
      expect(Buffer.concat(parts)).toEqual(bytes);
    };
    const timesFetched = (bytes: Buffer): number => upstream.requests.filter((request) => request.includes(sha256(bytes))).length;
    await read(first);
    await read(second);
    await until("both are kept", async () => {
      await read(first);
      return timesFetched(first) === 1;
    });
    await read(image.config);
    await read(first);
    await read(second);
    expect([timesFetched(first), timesFetched(second)]).toEqual([1, 2]);
  });
});
