import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ImageStore } from "../../../src/node/images/index.ts";
import {
  type ImageService,
  isSocketListening,
  type NodeImages,
  nodeImages,
  remoteImages,
  serveImages,
} from "../../../src/node/images/service/index.ts";
import { missingRoot } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { makeImage, ociArchive } from "./image.ts";
import { startRegistry } from "./registry.ts";
import { sha256 } from "./tar.ts";

describe.skipIf(lacks(missingRoot()))("a node's images through its socket", () => {
  let base: string;
  let socket: string;
  let service: ImageService;
  let images: NodeImages;
  const open = async (): Promise<NodeImages> => nodeImages(await ImageStore.open(join(base, "store")), { retryDelayMs: 1 });
  beforeEach(async () => {
    base = mkdtempSync(join(tmpdir(), "trimast-service-"));
    // Longer than the kernel's names of sockets.
    socket = join(base, "a".repeat(100), "images.sock");
    mkdirSync(join(socket, ".."));
    service = await serveImages(socket, open);
    images = remoteImages(socket);
  });
  afterEach(() => {
    service.close();
    rmSync(base, { recursive: true });
  });
  const image = makeImage({ layers: [[{ path: "a", text: "1" }]] });
  const archive = (name: string): Readable => Readable.from([ociArchive(image, name)]);

  test("an archive comes as a stream, and its names go one by one", async () => {
    expect(await images.import(archive("app:1"))).toMatchObject([{ id: sha256(image.config), tags: ["docker.io/library/app:1"] }]);
    await images.import(archive("x"), "app:2");
    expect((await images.list())[0]?.tags).toEqual(["docker.io/library/app:1", "docker.io/library/app:2"]);
    expect(await images.remove("app:1")).toBe(true);
    expect((await images.list())[0]?.tags).toEqual(["docker.io/library/app:2"]);
    expect(await images.remove("app:2")).toBe(true);
    expect(await images.list()).toEqual([]);
    expect(await images.remove("app:2")).toBe(false);
  });

  test("a refusal arrives while an archive is still sent", async () => {
    async function* endless(): AsyncGenerator<Buffer> {
      for (;;) yield Buffer.alloc(64 * 1024, "no archive ");
    }
    await expect(images.import(endless())).rejects.toThrow("tar: ");
    expect(await images.list()).toEqual([]);
  });

  test("what is pushed can be pulled, and nothing is sent twice", async () => {
    const registry = await startRegistry({ tags: {}, blobs: new Map() });
    try {
      await images.import(archive("app:1"));
      const to = `${registry.host}/team/app:2`;
      await images.push("app:1", { to });
      await images.push("app:1", { to });
      expect(registry.requests.filter((request) => request.includes("digest="))).toHaveLength(2);
      await images.remove("app:1");
      expect(await images.pull(to)).toMatchObject({ id: sha256(image.config), tags: [to] });
    } finally {
      await registry.close();
    }
  });

  test("it belongs to one process, until that ends", async () => {
    expect(statSync(socket).mode & 0o777).toBe(0o600);
    await expect(serveImages(socket, open)).rejects.toThrow("another process");
    service.close();
    // What a killed process leaves is a file that nobody listens on.
    writeFileSync(socket, "");
    const next = await serveImages(socket, open);
    expect(await images.list()).toEqual([]);
    next.close();
    expect(await isSocketListening(socket)).toBe(false);
  });
});
