import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { editsFor, withEdits } from "../../../src/node/containers/cdi/index.ts";
import type { OciConfig } from "../../../src/node/containers/oci/index.ts";

let root: string;
let folders: readonly string[];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "trimast-cdi-"));
  folders = ["etc", "run"].map((name) => join(root, name));
  for (const folder of folders) mkdirSync(folder);
});
afterEach(() => rmSync(root, { recursive: true }));
const describe = (folder: "etc" | "run", file: string, devices: object, containerEdits: object = {}): void => {
  const all = Object.entries(devices).map(([name, edits]) => ({ name, containerEdits: edits }));
  writeFileSync(join(root, folder, file), JSON.stringify({ cdiVersion: "0.6.0", kind: "test.example/gpu", devices: all, containerEdits }));
};
const config = {
  process: { env: ["PATH=/bin", "A=1"], user: { uid: 0, gid: 0, additionalGids: [5] } },
  mounts: [],
  linux: { devices: [{ path: "/dev/old" }], resources: { devices: [{ allow: false, access: "rwm" }] } },
} as unknown as OciConfig;

test("a container gets what its devices say, and once what stands for all of them", async () => {
  const device = { path: "/dev/old", type: "c", major: 1, minor: 3, fileMode: 0o666, uid: 0, gid: 0 } as const;
  const hook = { hookName: "createContainer", path: "/bin/hook", args: ["hook"] };
  describe(
    "etc",
    "a.json",
    { 0: { env: ["A=2"], deviceNodes: [{ path: "/dev/old", permissions: "r", gid: 9 }] }, 1: { additionalGids: [5, 6] } },
    { env: ["ALL=yes"], hooks: [hook] },
  );
  const edits = await editsFor(["test.example/gpu=0", "test.example/gpu=1"], folders);
  const { process, linux, hooks } = withEdits(config, edits, () => device);
  expect(process).toEqual({ env: ["PATH=/bin", "A=2", "ALL=yes"], user: { uid: 0, gid: 0, additionalGids: [5, 6] } });
  expect(linux.devices).toEqual([{ ...device, gid: 9 }]);
  expect(linux.resources?.devices?.[1]).toEqual({ allow: true, access: "r", type: "c", major: 1, minor: 3 });
  expect(hooks).toEqual({ createContainer: [{ path: "/bin/hook", args: ["hook"] }] });
});

test("mounts are binds unless they say otherwise, those inside of others last", async () => {
  const mounts = [
    { hostPath: "/b", containerPath: "/a/b", options: ["ro"] },
    { hostPath: "/a", containerPath: "/a" },
    { hostPath: "tmpfs", containerPath: "/t/t/t", type: "tmpfs" },
  ];
  describe("run", "a.json", { 0: { mounts } });
  const made = withEdits(config, await editsFor(["test.example/gpu=0"], folders), () => undefined).mounts;
  expect(made.map(({ destination, type, options }) => [destination, type, ...options])).toEqual([
    ["/a", "bind", "rbind"],
    ["/a/b", "bind", "rbind", "ro"],
    ["/t/t/t", "tmpfs"],
  ]);
});

test("of two descriptions the later folder's counts; in one folder, neither", async () => {
  describe("etc", "a.json", { 0: { env: ["FROM=etc"] }, 1: {} });
  describe("run", "a.json", { 0: { env: ["FROM=run"] } });
  writeFileSync(join(root, "etc/broken.json"), "{");
  writeFileSync(
    join(root, "etc/b.yaml"),
    "cdiVersion: 0.6.0\nkind: test.example/gpu\ndevices: [{ name: '1' }, { name: '2', containerEdits: { env: [Y=1] } }]\n",
  );
  expect(await editsFor(["test.example/gpu=0"], folders)).toEqual([{}, { env: ["FROM=run"] }]);
  expect(await editsFor(["test.example/gpu=2"], folders)).toEqual([{ env: ["Y=1"] }]);
  await expect(editsFor(["test.example/gpu=1", "test.example/gpu=9"], folders)).rejects.toThrow(
    "unresolvable CDI devices test.example/gpu=1, test.example/gpu=9: nothing in",
  );
});

test("what this runtime cannot do for a device is refused", async () => {
  describe("etc", "a.json", { 0: { intelRdt: { closID: "x" } } });
  await expect(editsFor(["test.example/gpu=0"], folders)).rejects.toThrow(
    "CDI devices test.example/gpu=0 need intelRdt, which this runtime cannot do",
  );
});
