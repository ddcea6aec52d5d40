import { expect, test } from "vitest";
import type { Pod, Volume, VolumeProjection } from "../../../../src/kube/api/index.ts";
import { type FileSources, filesOf } from "../../../../src/node/kubelet/config/index.ts";

const pod = { metadata: { name: "p", namespace: "n" }, spec: { containers: [{ name: "c" }] } } as unknown as Pod;
const there = new Map([["key", Buffer.from("text")]]);
const sources = {
  configMap: (name) => (name === "there" ? there : undefined),
  secret: () => undefined,
} as Partial<FileSources> as FileSources;
const projected = (...parts: readonly object[]) => {
  const volume: Volume = { name: "v", projected: { defaultMode: 0o644, sources: parts as readonly VolumeProjection[] } };
  return filesOf(pod, volume, sources) ?? [];
};

test("a projected volume holds the files of all its sources, in their order", () => {
  const files = projected({ configMap: { name: "there" } }, { configMap: { name: "there", items: [{ key: "key", path: "a/b" }] } });
  expect(files.map(({ path }) => path)).toEqual(["key", "a/b"]);
});

test.each([
  ["what is missing", [{ secret: { name: "s" } }], 'secret "s" not found'],
  ["all that is missing", [{ secret: { name: "s" } }, { configMap: { name: "m" } }], '[secret "s" not found, configmap "m" not found]'],
  ["it once, if two sources ask for it", [{ secret: { name: "s" } }, { secret: { name: "s" } }], 'secret "s" not found'],
])("a projected volume that cannot be filled names %s", (_name, parts, why) => {
  expect(() => projected({ configMap: { name: "there" } }, ...parts)).toThrow(expect.objectContaining({ message: why }));
});

test("a token is for the audience and the time that are asked for", () => {
  const asked: unknown[] = [];
  const token: FileSources["token"] = (audience, expirationSeconds) => {
    asked.push([audience, expirationSeconds]);
    return Buffer.from("t");
  };
  const volume = {
    name: "v",
    projected: { sources: [{ serviceAccountToken: { audience: "vault", expirationSeconds: 700, path: "token" } }] },
  };
  const files = filesOf(pod, volume as unknown as Volume, { ...sources, token }) ?? [];
  expect(files.map(({ path, bytes }) => [path, String(bytes)])).toEqual([["token", "t"]]);
  expect(asked).toEqual([["vault", 700]]);
});

test("a resource is that of the container which is named", () => {
  const limited = (name: string, cpu: string): object => ({ name, resources: { limits: { cpu } } });
  const two = { ...pod, spec: { containers: [limited("a", "1"), limited("b", "3")] } } as unknown as Pod;
  const items = ["a", "b"].map((containerName) => ({ path: containerName, resourceFieldRef: { containerName, resource: "limits.cpu" } }));
  const files = filesOf(two, { name: "v", downwardAPI: { defaultMode: 0o644, items } } as unknown as Volume, sources) ?? [];
  expect(files.map(({ bytes }) => String(bytes))).toEqual(["1", "3"]);
});
