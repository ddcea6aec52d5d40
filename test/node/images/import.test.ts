import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ImageStore, unmountAll } from "../../../src/node/images/index.ts";
import { missingRoot } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { makeImage, ociArchive } from "./image.ts";
import { startRegistry } from "./registry.ts";
import { sha256, tar } from "./tar.ts";
import { storedZstd } from "./zstd.ts";

describe.skipIf(lacks(missingRoot()))("archives of images", () => {
  let base: string;
  let store: ImageStore;
  beforeEach(async () => {
    base = mkdtempSync(join(tmpdir(), "trimast-import-"));
    store = await ImageStore.open(join(base, "store"));
  });
  afterEach(() => rmSync(base, { recursive: true }));
  const file = (bytes: Buffer): string => {
    writeFileSync(join(base, "archive"), bytes);
    return join(base, "archive");
  };
  const image = makeImage({ layers: [[{ path: "a", text: "1" }], [{ path: "b", text: "2" }]], config: { Cmd: ["/a"], User: "5:6" } });

  test("an import under another name tells which names it replaced", async () => {
    const archive = file(ociArchive(image, "shop:1"));
    expect(await store.importFile(archive, "blue")).toMatchObject([{ tags: ["docker.io/library/blue:latest"], replacedNames: ["shop:1"] }]);
    for (const name of [undefined, "docker.io/library/shop:1"])
      expect((await store.importFile(archive, name))[0]).not.toHaveProperty("replacedNames");
  });

  test("a directory with an OCI layout is imported, and any other path is named in the error", async () => {
    const layout = mkdtempSync(join(base, "layout-"));
    await expect(store.importFile(layout)).rejects.toThrow(`${layout}: the directory is not an OCI image layout`);
    await expect(store.importFile(file(Buffer.from("text")))).rejects.toThrow(`${join(base, "archive")}: `);
    execFileSync("tar", ["-xf", file(ociArchive(image, "app:1")), "-C", layout]);
    await store.importFile(layout);
    expect(store.find("app:1")?.id).toBe(sha256(image.config));
  });

  test("the store opens after a process was killed while it tested for overlayfs", async ({ skip }) => {
    if (!store.usesOverlay) skip("needs overlayfs");
    const target = join(base, "store/layers/probe/target");
    mkdirSync(target, { recursive: true });
    execFileSync("mount", ["-t", "tmpfs", "left", target]);
    try {
      await ImageStore.open(join(base, "store"));
      expect(existsSync(target)).toBe(false);
    } finally {
      await unmountAll(target);
    }
  });

  test("archives compressed with zstd, on any version of Node.js", async () => {
    await store.importFile(file(storedZstd(ociArchive(image, "app:1"))));
    expect(store.find("app:1")?.id).toBe(sha256(image.config));
  });

  test("OCI's layout, compressed as a whole; all is found again by another process", async () => {
    await store.importFile(file(gzipSync(ociArchive(image, "app:1"))));
    const again = await ImageStore.open(join(base, "store"));
    for (const name of ["app:1", "docker.io/library/app:1", sha256(image.config), `app@${sha256(image.manifest)}`]) {
      expect(again.find(name)).toMatchObject({
        id: sha256(image.config),
        tags: ["docker.io/library/app:1"],
        digests: [`docker.io/library/app@${sha256(image.manifest)}`],
        config: { command: ["/a"], user: "5:6" },
      });
    }
    expect(again.find("app:2")).toBeUndefined();
  });

  test("a name that came with an archive is known as such, also by another process, until a registry's image takes it", async () => {
    await store.importFile(file(ociArchive(image, "app:1")));
    const again = await ImageStore.open(join(base, "store"));
    expect(again.findArchived("app:1")?.id).toBe(sha256(image.config));
    const registry = await startRegistry({ tags: { "1": image.manifest }, blobs: image.blobs });
    try {
      await again.pull("app:1", { mirrors: () => [{ url: `http://${registry.host}` }] });
    } finally {
      await registry.close();
    }
    expect([again.find("app:1")?.id, again.findArchived("app:1")]).toEqual([sha256(image.config), undefined]);
  });

  test("what is there by its digest is not written again", async () => {
    const blobs = join(base, "store/blobs/sha256");
    const written = (): readonly number[] => readdirSync(blobs).flatMap((name) => (isLayer(name) ? statSync(join(blobs, name)).ino : []));
    const isLayer = (name: string): boolean => image.layers.some((layer) => sha256(layer).endsWith(name));
    await store.importFile(file(ociArchive(image, "app:1")));
    const before = written();
    expect(before).toHaveLength(2);
    await store.importFile(file(ociArchive(image, "app:1")));
    expect(written()).toEqual(before);
  });

  test("docker save, with a layer that is a link to another", async () => {
    const layer = tar([{ path: "a", text: "1" }]);
    const config = Buffer.from(
      JSON.stringify({ os: "linux", architecture: "amd64", rootfs: { diff_ids: [sha256(layer), sha256(layer)] } }),
    );
    const archive = tar([
      { path: "one/layer.tar", text: layer },
      { path: "two/layer.tar", type: "2", link: "../one/layer.tar" },
      { path: "config.json", text: config },
      {
        path: "manifest.json",
        text: JSON.stringify([{ Config: "config.json", RepoTags: ["app:2", "app:3"], Layers: ["one/layer.tar", "two/layer.tar"] }]),
      },
    ]);
    const [imported] = await store.importFile(file(archive));
    expect(imported).toMatchObject({ id: sha256(config), tags: ["docker.io/library/app:2", "docker.io/library/app:3"] });
    expect(imported?.layers).toHaveLength(2);
  });

  test("a tag moves to the image that came last", async () => {
    await store.importFile(file(ociArchive(image, "app:1")));
    const other = makeImage({ layers: [[{ path: "c" }]] });
    await store.importFile(file(ociArchive(other, "app:1")));
    expect(store.find("app:1")?.id).toBe(sha256(other.config));
    expect(store.find(sha256(image.config))?.tags).toEqual([]);
  });

  test("a removed image leaves no file, except layers that containers use", async () => {
    const [imported] = await store.importFile(file(ociArchive(image, "app:1")));
    const layers = new Set(imported?.layers.slice(0, 1));
    const using = await ImageStore.open(join(base, "store"), { layersInUse: () => layers });
    await using.remove("app:1");
    expect(readdirSync(join(base, "store/layers")).sort()).toEqual([...layers, "empty"].sort());
    layers.clear();
    await using.collect();
    expect(readdirSync(join(base, "store/layers"))).toEqual(["empty"]);
    expect(readdirSync(join(base, "store/blobs/sha256"))).toEqual([]);
    expect(readdirSync(join(base, "store/partial"))).toEqual([]);
  });

  test.each<[string, Buffer, string]>([
    ["nothing", Buffer.alloc(0), "neither an OCI image layout"],
    ["a text", Buffer.from("no archive".repeat(100)), "tar: "],
    ["another archive", tar([{ path: "x" }]), "neither an OCI image layout"],
    ["a blob with another name", tar([{ path: `blobs/sha256/${"0".repeat(64)}`, text: "x" }]), "digest is"],
    ["half of an archive", ociArchive(image, "app:1").subarray(0, 520), "ends in the middle"],
    ["half of an archive that ends in padding", ociArchive(image, "app:1").subarray(0, 1000), "neither an OCI image layout"],
    ["half of a compressed one", gzipSync(ociArchive(image, "app:1")).subarray(0, 300), "gzip: "],
  ])("%s is refused", async (_, bytes, message) => {
    await expect(store.importFile(file(bytes))).rejects.toThrow(message);
    for (const directory of ["partial", "blobs/sha256"]) expect(readdirSync(join(base, "store", directory))).toEqual([]);
  });
});
