import { chmod, mkdir, readdir, readFile, readlink, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { divideGroupOf, type GroupStarter, groupStarter } from "../../../lib/host/cgroups/index.ts";
import { requireExecution } from "../../../lib/host/folders/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { getProcessRef, identify, isAlive, type ProcessRef, reviveRef, signal } from "../../../lib/host/process/index.ts";
import { hasEnded, runProgram, signalChild, startProgram, waitForEnd } from "../../../lib/host/programs/index.ts";
import { CriError } from "../../cri/api/index.ts";
import { pauseProgram } from "./pause-program.ts";

/** A user, mount and network namespace in which an ordinary user is root, and can run containers. */
export interface HeldNamespaces {
  readonly holder: ProcessRef;
  /** Program and arguments that start another program inside. */
  readonly enter: readonly string[];
  /** The control group in which containers have theirs. undefined: the user may make none. */
  readonly group: string | undefined;
}

/** Files with the process that holds the namespaces, and with those of the nodes that use them. */
const [HOLDER, USERS] = ["holder.json", "holder-users.json"] as const;
const HOLD_MS = 10_000;
const LOOK_AGAIN_MS = 5;

/**
 * Makes the namespaces, or finds those that an earlier process made. They belong to a process that only sleeps: the runtime comes and goes, and its
 * containers stay. There is no process namespace, whose end would end all containers. Several nodes may use them: their processes call this and
 * `releaseNamespaces` one after another.
 */
export async function holdNamespaces(directory: string, clock: Clock): Promise<HeldNamespaces> {
  const namespaces = await findOrMake(directory, clock);
  await writeFile(join(directory, USERS), JSON.stringify([...(await otherUsers(directory)), getProcessRef(process.pid)]));
  return namespaces;
}
async function findOrMake(directory: string, clock: Clock): Promise<HeldNamespaces> {
  const existing = await readHolder(directory);
  if (existing !== undefined && isAlive(existing)) return held(existing);
  // The kernel reports the absolute path of a running program, with which this one is compared.
  const program = resolve(directory, "holder");
  const executable = pauseProgram();
  if (executable === undefined) throw new CriError("unimplemented", `containers without root are not supported on ${process.arch}`);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await requireExecution(directory);
  await rm(program, { force: true });
  await writeFile(program, executable);
  await chmod(program, 0o700);
  // All ids that the user has; without a range of them it is root alone.
  const holder = await holdWith(groupStarter(), program, clock);
  if (holder === undefined)
    throw new CriError(
      "unavailable",
      "this machine does not let ordinary users make namespaces (unshare --user --net --mount): trimast doctor says why",
    );
  try {
    const namespaces = await held(holder);
    const [enter = "", ...options] = namespaces.enter;
    await runProgram(enter, [...options, "ip", "link", "set", "lo", "up"]);
    await writeFile(join(directory, HOLDER), JSON.stringify(holder));
    return namespaces;
  } catch (error) {
    signal(holder, "SIGKILL");
    throw error;
  }
}

/**
 * The namespaces go with their last user, and with them all that is mounted there. They stay while there are pods, which a process leaves when it is
 * killed: from other namespaces nothing could take them over, or end them.
 */
export async function releaseNamespaces(directory: string): Promise<void> {
  const others = await otherUsers(directory);
  if (others.length > 0 || (await hasPods(directory))) return writeFile(join(directory, USERS), JSON.stringify(others));
  const holder = await readHolder(directory);
  if (holder !== undefined) signal(holder, "SIGKILL");
  for (const name of ["holder", HOLDER, USERS]) await rm(join(directory, name), { force: true });
}

/** Each node has a folder in `directory`, with one for each pod below it. A stopped pod keeps its folder, but has nothing in the namespaces. */
async function hasPods(directory: string): Promise<boolean> {
  for (const node of await readdir(directory)) if (await hasLivePods(join(directory, node, "runtime"))) return true;
  return false;
}
/** Whether the runtime in this directory has a sandbox that is not stopped. */
export async function hasLivePods(runtime: string): Promise<boolean> {
  const pods = join(runtime, "pods");
  for (const id of await readdir(pods).catch(() => [])) if (!(await isStopped(join(pods, id, "pod.json")))) return true;
  return false;
}
/** A pod without a readable record may be partly created, and counts as running. */
const isStopped = (record: string): Promise<boolean> =>
  readRefs<{ readonly isStopped: boolean }>(record).then(
    (pod) => pod?.isStopped === true,
    () => false,
  );

const held = async (holder: ProcessRef): Promise<HeldNamespaces> => ({
  holder,
  group: await divideGroupOf(holder.pid),
  // Entering a mount namespace changes the working directory to its root, which would change the meaning of relative paths.
  enter: ["nsenter", `--target=${holder.pid}`, "--user", "--net", "--mount", "--preserve-credentials", `--wd=${process.cwd()}`],
});

const readHolder = (directory: string): Promise<ProcessRef | undefined> => readRefs<ProcessRef>(join(directory, HOLDER));
async function otherUsers(directory: string): Promise<readonly ProcessRef[]> {
  const users = (await readRefs<readonly ProcessRef[]>(join(directory, USERS))) ?? [];
  return users.filter((user) => user.pid !== process.pid && isAlive(user));
}
async function readRefs<T>(file: string): Promise<T | undefined> {
  const text = await readFile(file, "utf8").catch(() => undefined);
  return text === undefined ? undefined : (JSON.parse(text, reviveRef) as T);
}

async function holdWith(starter: GroupStarter | undefined, program: string, clock: Clock): Promise<ProcessRef | undefined> {
  const options = { program, clock, starter };
  const holder = (await hold(["--map-auto"], options)) ?? (await hold([], options));
  // A systemd that does not answer must not keep pods from running: they have no limits then.
  return holder ?? (starter && holdWith(undefined, program, clock));
}
interface HoldOptions {
  readonly program: string;
  readonly clock: Clock;
  readonly starter: GroupStarter | undefined;
}
/** `unshare` becomes the program when the namespaces are complete. undefined: it could not make them. */
async function hold(users: readonly string[], { program, clock, starter }: HoldOptions): Promise<ProcessRef | undefined> {
  const unshare = ["unshare", "--user", "--map-root-user", ...users, "--net", "--mount", program];
  const [first = "", ...rest] = [...(starter?.before ?? []), ...unshare];
  const child = await startProgram(first, rest, { stdio: "ignore", detached: true, env: { ...process.env, ...starter?.env } });
  const ended = waitForEnd(child);
  child.unref();
  const deadlineMs = clock.monotonicMs() + HOLD_MS;
  while (child.pid !== undefined && !hasEnded(child) && clock.monotonicMs() < deadlineMs) {
    if ((await executableOf(child.pid)) === program) return identify(child.pid);
    await Promise.race([ended, pause(clock, LOOK_AGAIN_MS)]);
  }
  signalChild(child, "SIGKILL");
  return undefined;
}
const executableOf = (pid: number): Promise<string> => readlink(`/proc/${pid}/exe`).catch(() => "");
