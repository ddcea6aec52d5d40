// Needs Linux: it makes pipes and mounts.
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, test } from "vitest";
import type { HostPathVolumeSource, Pod } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { removeFolders } from "../../../src/node/kubelet/pods/folders.ts";
import { NodeMetrics } from "../../../src/node/kubelet/telemetry/index.ts";
import { prepareHostPath } from "../../../src/node/kubelet/volumes/host-path.ts";
import { PodVolumes, removePodFolder } from "../../../src/node/kubelet/volumes/index.ts";
import { mountOpened } from "../../../src/node/kubelet/volumes/mounts.ts";
import { mountNfs } from "../../../src/node/kubelet/volumes/nfs.ts";
import { openInside } from "../../../src/node/kubelet/volumes/open-inside.ts";
import { missingRoot } from "../../kit/missing.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { needing } from "../../kit/needs.ts";
import { NO_CERTIFICATES } from "./no-certificates.ts";

const root = mkdtempSync(join(tmpdir(), "volumes-"));
afterAll(() => removePodFolder(root));
const volumes = new PodVolumes({
  certificates: NO_CERTIFICATES,
  client: {} as RestClient,
  clock: createNodeClock(),
  root,
  node: () => ({ hostIps: [], podIps: [], allocatable: {} }),
  metrics: new NodeMetrics(createNodeClock()),
  drivers: { publish: () => Promise.reject(new Error("there is no driver")), grow: async () => false },
});
const pod = {
  metadata: { name: "p" },
  spec: {
    containers: [],
    volumes: [
      { name: "d", emptyDir: {} },
      { name: "h", hostPath: { path: join(root, "none") } },
    ],
  },
} as unknown as Pod;

describe("a part of a volume", () => {
  const part = { volume: "d", container: "c", index: 0, isShared: false };
  const failure = (subPath: string, volume = "d"): Promise<string> =>
    volumes.partOf({ ...part, volume, subPath }).then(String, (error: Error) => error.message);
  const outside = join(root, "outside");

  test("cannot be made or mounted outside of it", async () => {
    mkdirSync(join(outside, "there"), { recursive: true });
    await volumes.prepare(pod);
    symlinkSync(outside, join(await volumes.pathOf("d"), "link"));
    expect(await Promise.all(["/etc", "a/../..", "link", "link/there", "link/made"].map((path) => failure(path)))).toEqual([
      "error SubPath `/etc` must not be an absolute path",
      "unable to provision SubPath `a/../..`: must not contain '..'",
      'failed to prepare subPath for volumeMount "d" of container "c"',
      'failed to prepare subPath for volumeMount "d" of container "c"',
      'failed to create subPath directory for volumeMount "d" of container "c"',
    ]);
    expect(readdirSync(outside)).toEqual(["there"]);
    expect(await failure("x", "h")).toMatch(/^stat .*none: no such file or directory$/);
  });

  needing(missingRoot()).test("is made as the volume is, and stays the same when a pod puts a link in its place", async () => {
    await volumes.prepare(pod);
    const volume = await volumes.pathOf("d");
    const mounted = await volumes.partOf({ ...part, subPath: "a/b" });
    expect(["a", "a/b"].map((path) => statSync(join(volume, path)).mode & 0o777)).toEqual([0o777, 0o777]);
    writeFileSync(join(volume, "a/b/own"), "");
    renameSync(join(volume, "a/b"), join(volume, "a/c"));
    symlinkSync(outside, join(volume, "a/b"));
    expect(readdirSync(mounted)).toEqual(["own"]);
    // The container starts again: with the same part, and then with a file in its place.
    expect(readdirSync(await volumes.partOf({ ...part, subPath: "a/c" }))).toEqual(["own"]);
    expect(statSync(await volumes.partOf({ ...part, subPath: "a/c/own" })).isFile()).toBe(true);
    expect(await volumes.partOf({ ...part, subPath: "a/c", isShared: true })).toBe(join(volume, "a/c"));
    await removePodFolder(join(root, "volume-subpaths"));
    expect(readdirSync(join(volume, "a/c"))).toEqual(["own"]);
  });
});
needing(missingRoot()).test("parts of volumes are unmounted before drivers take the volumes back", async () => {
  const uid = "u1";
  const machine = mkdtempSync(join(root, "machine-"));
  const target = join(machine, "pods", uid, "volume-subpaths/d/c/0");
  mkdirSync(join(machine, "volume"));
  const part = await openInside(machine, "volume");
  await mountOpened(part, target);
  await part.close();
  const isMountedNow = (): boolean => readFileSync("/proc/self/mountinfo", "utf8").includes(` ${target} `);
  const seen = [isMountedNow()];
  const release = async (): Promise<void> => void seen.push(isMountedNow());
  const drivers = { publish: () => Promise.reject(new Error("unused")), release, grow: async () => false };
  await removeFolders(
    {
      root: machine,
      drivers,
      claimDevices: { prepare: release, release: async () => {}, cdiIdsFor: () => [], resourceStatuses: () => [] },
      logs: { remove: async () => {} },
    },
    { uid, name: "p" },
  );
  expect(seen).toEqual([true, false]);
});

test("variables come from small files of the volume alone", async () => {
  await volumes.prepare(pod);
  const volume = await volumes.pathOf("d");
  writeFileSync(join(root, "env"), "KEY='of the machine'\n");
  symlinkSync(join(root, "env"), join(volume, "out"));
  execFileSync("mkfifo", [join(volume, "pipe")]);
  writeFileSync(join(volume, "env"), "KEY='value'\n");
  writeFileSync(join(volume, "large"), Buffer.alloc(64 * 1024 + 1));
  const read = await Promise.all(["env", "out", "pipe", "large", "none"].map((path) => volumes.readKeyFile("d", path)));
  expect(read.map((bytes) => bytes?.toString())).toEqual(["KEY='value'\n", undefined, undefined, undefined, undefined]);
});

describe("a folder of another machine", () => {
  const programs = mkdtempSync(join(tmpdir(), "mount-"));
  const path = process.env["PATH"];
  /** Stands for the machine's own program: writes down what it was called with, and ends as it is told. */
  const mounts = (says: string, code: number): void => {
    writeFileSync(join(programs, "mount"), `#!/bin/sh\nprintf '%s\\n' "$@" > ${programs}/called\necho "${says}" >&2\nexit ${code}\n`);
    chmodSync(join(programs, "mount"), 0o755);
    process.env["PATH"] = `${programs}:${path}`;
  };
  afterEach(() => {
    process.env["PATH"] = path;
  });
  afterAll(() => rmSync(programs, { recursive: true }));

  const cases = [
    { name: "by its name", source: { server: "files", path: "/a" }, flags: [], is: ["-t", "nfs", "--", "files:/a"] },
    {
      name: "with options of the volume, and only to be read",
      source: { server: "files", path: "/a", readOnly: true },
      flags: ["nfsvers=4.1", "hard"],
      is: ["-t", "nfs", "-o", "nfsvers=4.1,hard,ro", "--", "files:/a"],
    },
    { name: "by an address of IPv6", source: { server: "fd00::1", path: "/" }, flags: [], is: ["-t", "nfs", "--", "[fd00::1]:/"] },
  ];
  test.each(cases)("is mounted $name", async ({ source, flags, is }) => {
    mounts("", 0);
    const target = join(root, "nfs");
    await mountNfs(target, source, flags);
    expect(readFileSync(join(programs, "called"), "utf8").trimEnd().split("\n")).toEqual([...is, target]);
  });

  test.each([
    { says: "mount: /x: unknown filesystem type 'nfs'.", is: "this machine's kernel has no NFS: mount: /x: unknown filesystem type" },
    { says: "mount: /x: bad option; you might need a /sbin/mount.nfs helper program.", is: "apt-get install nfs-common" },
    { says: "mount.nfs: access denied by server", is: "mount failed: mount.nfs: access denied by server" },
  ])("that cannot be mounted says what the machine lacks: $says", async ({ says, is }) => {
    mounts(says, 32);
    await expect(mountNfs(join(root, "nfs"), { server: "files", path: "/a" })).rejects.toThrow(is);
  });
});

describe("a path of the machine", () => {
  // The decisions of Kubernetes' pkg/volume/hostpath: what there is, and what a pod expects there.
  const there = { folder: "a/folder", file: "a/file", none: "a/none/deep" } as const;
  const cases = [
    { type: "", at: "none", is: "none" },
    { type: "DirectoryOrCreate", at: "none", is: "folder" },
    { type: "DirectoryOrCreate", at: "folder", is: "folder" },
    { type: "DirectoryOrCreate", at: "file", fails: "is not a directory" },
    { type: "Directory", at: "none", fails: "is not a directory" },
    { type: "FileOrCreate", at: "file", is: "file" },
    { type: "FileOrCreate", at: "folder", fails: "is not a file" },
    { type: "File", at: "none", fails: "is not a file" },
    { type: "Socket", at: "file", fails: "is not a socket file" },
    { type: "CharDevice", at: "file", fails: "is not a character device" },
    { type: "BlockDevice", at: "folder", fails: "is not a block device" },
    { type: "Folder", at: "folder", fails: "Folder is an invalid volume type" },
  ] as const;
  test.each(cases)("$type where there is $at", async ({ type, at, ...expected }) => {
    const machine = mkdtempSync(join(root, "machine-"));
    mkdirSync(join(machine, "a/folder"), { recursive: true });
    writeFileSync(join(machine, "a/file"), "");
    const path = join(machine, there[at]);
    const preparing = prepareHostPath({ path, type } as HostPathVolumeSource);
    if ("fails" in expected) await expect(preparing).rejects.toThrow(expected.fails);
    else expect(await preparing).toBe(path);
    const found = statSync(path, { throwIfNoEntry: false });
    expect(found === undefined ? "none" : found.isFile() ? "file" : "folder").toBe("is" in expected ? expected.is : at);
  });
});

describe("a volume of a driver", () => {
  const clock = new MovableClock();
  const asked: string[] = [];
  const patches: object[] = [];
  const objects: Record<string, object> = {
    c: { metadata: { name: "c", namespace: "n" }, spec: { volumeName: "pv" }, status: { capacity: { storage: "1Gi" } } },
    pv: { metadata: { name: "pv" }, spec: { capacity: { storage: "1Gi" }, csi: { driver: "d", volumeHandle: "h" } } },
  };
  const client = {
    resource: () => ({
      get: async (name: string) => objects[name],
      patch: async (_: string, __: string, patch: object) => patches.push(patch),
    }),
  };
  const own = new PodVolumes({
    certificates: NO_CERTIFICATES,
    client: client as unknown as RestClient,
    clock,
    root: join(root, "growing"),
    node: () => ({ hostIps: [], podIps: [], allocatable: {} }),
    metrics: new NodeMetrics(clock),
    drivers: {
      publish: async () => {
        asked.push("publish");
        return { path: root, needsGroup: false, isRenewed: true };
      },
      grow: async (_, { bytes }) => asked.push(`grow to ${bytes}`) > 0,
    },
  });
  const user = {
    metadata: { name: "p", namespace: "n" },
    spec: { containers: [], volumes: [{ name: "d", persistentVolumeClaim: { claimName: "c" } }] },
  } as unknown as Pod;

  test("that has grown elsewhere grows for its pod while that runs, and the claim says so", async () => {
    await own.prepare(user);
    expect([asked, patches]).toEqual([["publish"], []]);
    objects["pv"] = { metadata: { name: "pv" }, spec: { capacity: { storage: "2Gi" }, csi: { driver: "d", volumeHandle: "h" } } };
    await own.prepare(user);
    expect(asked).toEqual(["publish"]);
    clock.advance(60_000);
    expect(own.staleAfterMs(user)).toBe(0);
    await own.prepare(user);
    expect(asked).toEqual(["publish", "publish", `grow to ${2 * 2 ** 30}`]);
    expect(patches).toMatchObject([{ status: { capacity: { storage: "2Gi" }, allocatedResourceStatuses: { storage: null } } }]);
  });
});

describe("a local volume", () => {
  const name = "pvc-b4936809-22fa-49dd-96b3-65a39cd9f20d";
  const made = { "pv.kubernetes.io/provisioned-by": "trimast.dev/node-folder" };
  const volumeAt = (path: string, annotations: object, volumeName: string) => ({
    metadata: { name: volumeName, annotations },
    spec: { local: { path } },
  });
  const pathFor = async (volume: ReturnType<typeof volumeAt>): Promise<string> => {
    const client = { resource: () => ({ get: async () => ({ ...volume, spec: { ...volume.spec, volumeName: volume.metadata.name } }) }) };
    const own = new PodVolumes({
      certificates: NO_CERTIFICATES,
      client: client as unknown as RestClient,
      clock: createNodeClock(),
      root: join(root, "claiming"),
      claims: join(root, "node/n1/claims"),
      node: () => ({ hostIps: [], podIps: [], allocatable: {} }),
      metrics: new NodeMetrics(createNodeClock()),
      drivers: { publish: () => Promise.reject(new Error("there is no driver")), grow: async () => false },
    });
    const claiming = {
      metadata: { name: "p" },
      spec: { containers: [], volumes: [{ name: "d", persistentVolumeClaim: { claimName: "c" } }] },
    };
    await own.prepare(claiming as unknown as Pod);
    return own.pathOf("d");
  };

  test("that a node made is in the data directory that runs, whatever path it had once: the original of a copy is left alone", async () => {
    const original = join(root, "original/node/n1/claims", name);
    mkdirSync(original, { recursive: true });
    await expect(pathFor(volumeAt(original, made, name))).rejects.toThrow(
      `MountVolume.NewMounter initialization failed for volume "d" : path "${join(root, "node/n1/claims", name)}" does not exist`,
    );
    mkdirSync(join(root, "node/n1/claims", name), { recursive: true });
    expect(await pathFor(volumeAt(original, made, name))).toBe(join(root, "node/n1/claims", name));
  });
  test("that people made is where they say, and is never made for them", async () => {
    const path = join(root, "mine/claims/photos");
    await expect(pathFor(volumeAt(path, {}, "photos"))).rejects.toThrow(`path "${path}" does not exist`);
    expect(statSync(path, { throwIfNoEntry: false })).toBeUndefined();
    mkdirSync(path, { recursive: true });
    expect(await pathFor(volumeAt(path, {}, "photos"))).toBe(path);
  });
});
