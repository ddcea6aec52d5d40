import { describe, expect, test } from "vitest";
import {
  choosePlatform,
  decodeConfig,
  decodeManifest,
  type IndexEntry,
  isForeign,
  isLayer,
} from "../../../../src/node/images/format/index.ts";

const DIGEST = `sha256:${"a".repeat(64)}`;
const bytes = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));

describe("manifests", () => {
  test("fields that are missing or null have no effect", () => {
    const config = decodeConfig(bytes({ config: { Cmd: null, User: "web" }, rootfs: { diff_ids: [DIGEST] } }));
    expect(config).toMatchObject({ command: [], entrypoint: [], user: "web", workingDirectory: "", diffIds: [DIGEST] });
  });

  test.each([
    ["text", "not JSON", "not JSON"],
    ["a list", [], "not an object"],
    ["neither", {}, "neither an index nor a manifest"],
    ["a manifest of Docker's schema 1", { fsLayers: [] }, "schema 1 are not supported"],
    ["a path as digest", { layers: [], config: { digest: "sha256:../../etc/passwd", size: 1 } }, "invalid digest"],
    ["a negative size", { layers: [], config: { digest: DIGEST, size: -1 } }, "invalid size"],
    ["too many layers", { config: { digest: DIGEST, size: 1 }, layers: Array(128).fill({ digest: DIGEST, size: 1 }) }, "at most 127"],
  ])("%s is refused", (_, value, message) => {
    expect(() => decodeManifest(typeof value === "string" ? Buffer.from(value) : bytes(value))).toThrow(message);
  });

  const platform = (text: string, features: readonly string[] = []): IndexEntry => {
    const [os = "", architecture = "", variant = ""] = text.split("/");
    const own = text === "" ? undefined : { os, architecture, variant, features };
    return { mediaType: "", digest: `sha256:${text}`, sizeBytes: 1, annotations: {}, platform: own };
  };
  test.each([
    ["its own variant", "arm/v7", ["", "linux/arm/v6", "linux/arm/v7"], "linux/arm/v7"],
    ["the newest that it can run", "arm/v7", ["linux/arm/v5", "linux/arm/v6", "linux/arm64"], "linux/arm/v6"],
    ["none that is newer", "arm/v6", ["linux/arm/v7"], undefined],
    ["none for a newer processor", "amd64", ["linux/amd64/v3", "linux/amd64"], "linux/amd64"],
    ["32 bits where there is nothing else", "amd64", ["linux/386"], "linux/386"],
    ["32 bits of ARM too", "arm64/v8", ["linux/arm/v7", "linux/amd64"], "linux/arm/v7"],
    ["another name of its processor", "amd64", ["linux/x86_64"], "linux/x86_64"],
    ["a variant that all have", "arm64/v8", ["linux/arm64/v8"], "linux/arm64/v8"],
    ["one that fits all", "riscv64", ["", "linux/amd64"], ""],
    ["nothing of another system", "amd64", ["windows/amd64", "unknown/unknown"], undefined],
  ])("a machine gets %s", (_, machine, entries, chosen) => {
    const [architecture = "", variant = ""] = machine.split("/");
    const entry = choosePlatform(
      entries.map((text) => platform(text)),
      { os: "linux", architecture, variant },
    );
    expect(entry?.digest).toBe(chosen === undefined ? undefined : `sha256:${chosen}`);
  });
  test("an image that needs features of the system is not for Linux, which has no names for them", () => {
    const machine = { os: "linux", architecture: "amd64", variant: "" };
    const needy = bytes({
      manifests: [{ digest: DIGEST, size: 1, platform: { os: "linux", architecture: "amd64", "os.features": ["x"] } }],
    });
    const index = decodeManifest(needy);
    expect(index.kind === "index" && choosePlatform(index.entries, machine)).toBeUndefined();
  });

  test("fields that say what a manifest belongs to do not change what it is", () => {
    const plain = { schemaVersion: 2, config: { digest: DIGEST, size: 1 }, layers: [{ digest: DIGEST, size: 1 }] };
    const told = { annotations: { a: "b" }, artifactType: "application/x", subject: { digest: DIGEST, size: 1 } };
    const layers = [{ digest: DIGEST, size: 1, annotations: { a: "b" }, artifactType: "application/x" }];
    expect(decodeManifest(bytes({ ...plain, ...told, layers }))).toEqual(decodeManifest(bytes(plain)));
  });

  const oci = "application/vnd.oci.image.layer";
  const docker = "application/vnd.docker.image.rootfs";
  test.each([
    ...["", "+gzip", "+zstd"].flatMap((packed) => [
      [`${oci}.v1.tar${packed}`, "a layer"],
      [`${oci}.nondistributable.v1.tar${packed}`, "from elsewhere"],
    ]),
    [`${docker}.diff.tar.gzip`, "a layer"],
    [`${docker}.foreign.diff.tar.gzip`, "from elsewhere"],
    ["", "a layer"],
    [`${oci}.v1.tar+gzip+encrypted`, "no layer"],
    ["application/vnd.erofs.layer.v1", "no layer"],
    ["application/vnd.in-toto+json", "no layer"],
  ])("%s: %s", (mediaType, kind) => {
    const blob = { mediaType, digest: `sha256:${"a".repeat(64)}`, sizeBytes: 1, urls: ["https://example.com/a"] } as const;
    expect(!isLayer(blob) ? "no layer" : isForeign(blob) ? "from elsewhere" : "a layer").toBe(kind);
  });
});
