// Needs Linux: it uses flock.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test, vi } from "vitest";
import { controlGet, serveControl } from "../../src/cluster/control/index.ts";
import { DirectoryLocked } from "../../src/cluster/directory/index.ts";
import { isMemberInUse, listMastersInOtherContainers, lockStoreFolder, whileLocked } from "../../src/cluster/lock/index.ts";
import { classifyWriteFailure } from "../../src/lib/host/folders/index.ts";
import { lockDirectory } from "../../src/lib/host/node/lock.ts";
import { folderFor } from "../kit/folder.ts";
import { missingProgram, missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { mountSmallDisk, NO_SMALL_DISK } from "../kit/small-disk.ts";
import { until } from "../kit/until.ts";

const needsFlock = test.skipIf(lacks(missingProgram("flock")));

/** Holds the file's lock but not the abstract socket, under a pid that does not exist here, as an owner in another container does. */
async function holdElsewhere(directory: string): Promise<() => Promise<unknown>> {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "LOCK"), "999999999 1\n");
  const holder = spawn("flock", [join(directory, "LOCK"), "sh", "-c", "echo held; cat"]);
  onTestFinished(() => void holder.stdin.end());
  await once(holder.stdout, "data");
  return () => holder.stdin.end() && once(holder, "exit");
}

needsFlock("the lock decides whether an owner lives, not its pid", async () => {
  const root = folderFor("trimast-lock-");
  const release = await holdElsewhere(join(root, "m1"));
  await expect(lockStoreFolder(join(root, "m1"))).rejects.toThrow(DirectoryLocked);
  expect(readFileSync(join(root, "m1/LOCK"), "latin1")).toBe("999999999 1\n");
  expect(await listMastersInOtherContainers(root, ["m1", "m2"])).toEqual(["m1"]);
  await release();
  expect(await listMastersInOtherContainers(root, ["m1", "m2"])).toEqual([]);
  await (await lockStoreFolder(join(root, "m1"))).release();
  expect(existsSync(join(root, "m2"))).toBe(false);
});

/** Returns true if another process can take the directory's record lock. */
function isRecordLockFree(directory: string): boolean {
  const database = folderFor("trimast-lock-");
  symlinkSync(join(directory, "LOCK.fcntl"), join(database, "LOCK"));
  return spawnSync(process.execPath, ["-e", 'new (require("level").Level)(process.argv[1]).open()', database]).status === 0;
}

test("another thread is refused, and neither its attempt nor its probe releases the owner's lock", async () => {
  const directory = folderFor("trimast-lock-");
  const contend = `const { parentPort, workerData: [room, directory] } = require("node:worker_threads");
    const { lockStoreFolder, isMemberInUse } = require(room);
    Promise.all([lockStoreFolder(directory).then(() => "taken", String), isMemberInUse(directory)]).then((seen) => parentPort.postMessage(seen));`;
  await whileLocked(directory, async () => {
    const worker = new Worker(contend, { eval: true, workerData: [resolve("src/cluster/lock/index.ts"), directory] });
    const [[seen]] = await Promise.all([once(worker, "message"), once(worker, "exit")]);
    expect(seen).toEqual([expect.stringContaining(`in use by process ${process.pid}`), true]);
    expect(isRecordLockFree(directory)).toBe(false);
  });
  expect(isRecordLockFree(directory)).toBe(true);
});

needsFlock("a lock file that is replaced between its opening and its locking is opened again", async () => {
  const directory = folderFor("trimast-lock-");
  const file = join(directory, "LOCK");
  const release = await holdElsewhere(directory);
  const locking = lockStoreFolder(directory);
  await until("the contender has opened the file", () => isOpenHere(file), { everyMs: 1 });
  rmSync(file);
  writeFileSync(file, "");
  await release();
  onTestFinished((await locking).release);
  expect(spawnSync("flock", ["-n", file, "true"]).status).toBe(1);
});

const isOpenHere = (file: string): boolean =>
  readdirSync("/proc/self/fd").some((fd) => statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false })?.ino === statSync(file).ino);

needsFlock("work on several directories does not begin if one is in use, and leaves the others free", async () => {
  const [free = "", held = ""] = ["m1", "m2"].map((name) => join(folderFor("trimast-lock-"), name));
  await holdElsewhere(held);
  await expect(whileLocked([free, held], () => expect.unreachable())).rejects.toThrow(/m2 is in use/);
  expect([await isMemberInUse(free), await isMemberInUse(held)]).toEqual([false, true]);
});

needsFlock("the owner keeps its lock when it reads the file or fails to lock again", async () => {
  const directory = folderFor("trimast-lock-");
  const tryFlock = async () => (await once(spawn("flock", ["-n", join(directory, "LOCK"), "true"]), "exit"))[0];
  await whileLocked(directory, async () => {
    readFileSync(join(directory, "LOCK"));
    await expect(lockStoreFolder(directory)).rejects.toThrow(`in use by process ${process.pid}`);
    expect(await isMemberInUse(directory)).toBe(true);
    expect(await tryFlock()).toBe(1);
  });
  expect(await tryFlock()).toBe(0);
  expect(readdirSync(directory)).toEqual(["LOCK"]);
});

/** Holds only the record lock, in another process. */
async function holdRecordLock(directory: string): Promise<() => Promise<unknown>> {
  const other = join(folderFor("trimast-lock-"), "database");
  mkdirSync(other);
  symlinkSync(join(directory, "LOCK.fcntl"), join(other, "LOCK"));
  const hold = 'new (require("level").Level)(process.argv[1]).open().then(() => console.log("held")); process.stdin.resume()';
  const holder = spawn(process.execPath, ["-e", hold, other]);
  onTestFinished(() => void holder.stdin.end());
  await once(holder.stdout, "data");
  return () => holder.stdin.end() && once(holder, "exit");
}

test("a contender that the record lock has refused holds nothing, and gets the directory once it is free", async () => {
  const directory = folderFor("trimast-lock-");
  const release = await holdRecordLock(directory);
  await expect(lockStoreFolder(directory)).rejects.toThrow(DirectoryLocked);
  await release();
  expect(await isMemberInUse(directory)).toBe(false);
  await (await lockStoreFolder(directory)).release();
});

test("on macOS only one of the contenders for a dead owner's lock gets it", async () => {
  const directory = folderFor("trimast-lock-");
  writeFileSync(join(directory, "LOCK"), "999999999 1\n");
  // This contender has the record lock, but has not replaced the dead owner's file yet.
  const release = await holdRecordLock(directory);
  // LevelDB must be loaded for this system before another one is played.
  await import("level");
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("darwin");
  onTestFinished(() => platform.mockRestore());
  await expect(lockStoreFolder(directory)).rejects.toThrow(DirectoryLocked);
  expect([await isMemberInUse(directory), readFileSync(join(directory, "LOCK"), "latin1")]).toEqual([true, "999999999 1\n"]);
  await release();
  await (await lockStoreFolder(directory)).release();
  expect(readdirSync(directory)).toEqual([]);
});

const disk = mountSmallDisk(1);
disk?.remove();
test.skipIf(lacks(disk ? undefined : NO_SMALL_DISK))("a full disk does not prevent the lock", async () => {
  const small = mountSmallDisk(1) ?? expect.unreachable();
  onTestFinished(small.remove);
  const filler = small.fill();
  expect(await whileLocked(small.directory, () => isMemberInUse(small.directory))).toBe(true);
  rmSync(filler);
});

test("a control socket is not taken from a process that listens on it", async () => {
  const socket = join(folderFor("trimast-lock-"), "control.sock");
  const first = await serveControl(socket, { "GET /who": () => "first" });
  onTestFinished(first.close);
  await expect(serveControl(socket, {})).rejects.toThrow(/another process listens/);
  expect(await controlGet(socket, "/who")).toBe("first");
});

test("an owner names itself in a new LOCK if the old one is deleted while it waits", async () => {
  const directory = folderFor("trimast-lock-");
  let taken = 0;
  let held = 0;
  const lock = await lockDirectory(directory, "linux", async () => {
    if (taken++ === 0) rmSync(join(directory, "LOCK"));
    held++;
    return { release: async () => void held-- };
  });
  if ("heldBy" in lock) expect.unreachable();
  onTestFinished(() => lock.release());
  expect([Number.parseInt(readFileSync(join(directory, "LOCK"), "latin1"), 10), held]).toEqual([process.pid, 1]);
});

test.skipIf(lacks(missingRoot(), missingProgram("unshare"))).each([
  ["read-only", "mount -t tmpfs -o ro none /dev/shm", "notWritable"],
  ["full", "mount -t tmpfs -o size=4k none /dev/shm && head -c 4096 /dev/zero > /dev/shm/filler", "noRoom"],
])("a command refuses, and names the folder to mend, if the temporary folders are %s", (_, mount, failure) => {
  const program = `import(process.argv[1]).then(({ whileLocked }) => whileLocked(process.argv[2], () => console.log("{}")))
    .catch(({ code, path, message }) => console.log(JSON.stringify({ code, path, message })))`;
  const command = [process.execPath, "-e", program, resolve("src/cluster/lock/index.ts"), folderFor("trimast-lock-")];
  const { stdout } = spawnSync("unshare", ["--mount", "sh", "-c", `${mount} && TMPDIR=/dev/shm exec "$@"`, "-", ...command]);
  const error = JSON.parse(String(stdout));
  expect([classifyWriteFailure(error), error.path, error.message]).toEqual([failure, "/dev/shm", expect.stringContaining("set TMPDIR")]);
});
