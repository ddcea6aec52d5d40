// Plays the compose files of cluster-configs under verified writes, with a memory limit on each member.
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { until } from "../../kit/until.ts";
import { attempt, IMAGE, inspect, isHealthy, logsOf, podman, run, untilHealthy } from "./podman.ts";
import { call, put, VerifiedWrites } from "./writes.ts";

const SIZES = { three: 3, five: 5 } as const;
const MEMORY_BYTES = 256 * 2 ** 20;
const LOAD = { clients: 8, putsPerRepeat: 1_000, value: "x".repeat(1_024) };
const EXIT_LOCKED = 5;

export interface ComposeOptions {
  readonly folder: string;
  readonly seed: number;
  readonly repeats: number;
  readonly progress: (line: string) => void;
}
interface Member {
  readonly service: string;
  readonly container: string;
  readonly port: number;
}
interface Project {
  readonly name: string;
  readonly members: readonly Member[];
  readonly writes: VerifiedWrites;
  readonly random: Random;
  compose(...args: readonly string[]): Promise<string>;
}
type Step = (member: Member, project: Project) => Promise<unknown>;

/** A killed member would have another exit code, and one that the memory limit has killed would not be running. */
async function stopCleanly({ container }: Member): Promise<void> {
  await podman("stop", container);
  assert.equal(await inspect(container, "State.ExitCode"), "0", await logsOf(container));
}
const start: Step = ({ container }) => podman("start", container);

const EVENTS: Readonly<Record<string, { readonly begin: Step; readonly end: Step }>> = {
  stop: { begin: stopCleanly, end: start },
  kill: { begin: ({ container }) => podman("kill", container).then(() => podman("wait", container)), end: start },
  pause: { begin: ({ container }) => podman("pause", container), end: ({ container }) => podman("unpause", container) },
  disconnect: {
    begin: ({ container }, { name }) => podman("network", "disconnect", `${name}_default`, container),
    end: ({ container, service }, { name }) => podman("network", "connect", "--alias", service, `${name}_default`, container),
  },
  recreate: {
    begin: ({ container }, { random }) => podman("rm", "--force", "--time", random.chance(1, 2) ? "0" : "10", container),
    end: ({ service }, project) => project.compose("up", "--detach", "--no-deps", service),
  },
};

function describeProject(size: keyof typeof SIZES, { folder, seed }: ComposeOptions): Project {
  const name = `trimast-${size}`;
  const members = Array.from({ length: SIZES[size] }, (_, i) => ({
    service: `m${i + 1}`,
    container: `${name}_m${i + 1}_1`,
    port: Number(`${i === 0 ? "" : i + 1}2379`),
  }));
  const limits = join(folder, `${name}-limits.json`);
  writeFileSync(limits, JSON.stringify({ services: Object.fromEntries(members.map((m) => [m.service, { mem_limit: MEMORY_BYTES }])) }));
  const files = ["-f", resolve(`cluster-configs/compose-${size}.yaml`), "-f", limits];
  const compose = (...args: readonly string[]) => run(["podman-compose", "-p", name, ...files, ...args]);
  return { name, members, compose, random: seededRandom(seed), writes: new VerifiedWrites(members.map(({ port }) => port)) };
}

const untilWritable = ({ writes }: Project, members: readonly Member[], prefix: string): Promise<unknown> =>
  Promise.all(members.map(({ service, port }) => until(`${service} takes a write`, () => writes.write(port, prefix))));

/** Every second round hits the leader. With five members, half of the rounds hit two. */
async function chooseVictims({ members, random }: Project, round: number): Promise<readonly Member[]> {
  const statuses = await Promise.all(members.map(({ port }) => call(port, "maintenance/status", {})));
  const leaders = members.filter((_, i) => statuses[i]?.leader === statuses[i]?.header.member_id);
  const followers = members.filter((member) => !leaders.includes(member));
  const first = random.below(followers.length);
  const candidates = [...(round % 2 === 0 ? leaders : []), ...followers.slice(first), ...followers.slice(0, first)];
  return candidates.slice(0, 1 + random.below(Math.floor(members.length / 2)));
}

/** Returns how long the cluster took to become whole after the event had ended. */
async function playEvent(project: Project, kind: string, round: number): Promise<number> {
  const { begin, end } = EVENTS[kind] ?? assert.fail(kind);
  const victims = await chooseVictims(project, round);
  const others = project.members.filter((member) => !victims.includes(member));
  const prefix = `k/${kind}-${round}`;
  let recoveryMs = 0;
  await project.writes.during(prefix, async () => {
    for (const victim of victims) await begin(victim, project);
    const failing = victims.map(async ({ port }) => assert.equal(await put(port, "probe"), undefined, `${kind} had no effect`));
    await Promise.all([...failing, untilWritable(project, others, prefix)]);
    if (kind === "disconnect") for (const { container } of victims) assert(!(await isHealthy(container)), "healthy without a quorum");
    for (const victim of victims) await end(victim, project);
    const endedMs = performance.now();
    await untilWritable(project, project.members, prefix);
    recoveryMs = performance.now() - endedMs;
    for (const { container } of victims) await untilHealthy(container);
  });
  return recoveryMs;
}

/** In every second round the volume's owner is paused, so that only its lock can show that it lives. */
async function playSecondContainer(project: Project, round: number): Promise<void> {
  const [{ container, service } = assert.fail("no member")] = await chooseVictims(project, round);
  const isPaused = round % 4 >= 2;
  const prefix = `k/second-${round}`;
  await project.writes.during(prefix, async () => {
    if (isPaused) await podman("pause", container);
    const options = ["--rm", "--network", "none", "--volume", `${project.name}_${service}:/var/lib/etcd`];
    const second = await attempt(["podman", "run", ...options, IMAGE, "etcd", "--name", service, "--data-dir", "/var/lib/etcd/data"]);
    if (isPaused) await podman("unpause", container);
    assert.deepEqual([second.code, second.stderr.includes("TE0301")], [EXIT_LOCKED, true], second.stderr);
    await untilWritable(project, project.members, prefix);
  });
}

/** Returns the member's highest resident memory in MiB, after it has checked that the kernel enforces the limit. */
async function readPeakMemory({ container }: Member): Promise<number> {
  const proc = `/proc/${await inspect(container, "State.Pid")}`;
  const limit = ["memory.max", "memory/memory.limit_in_bytes"].map((file) => `${proc}/root/sys/fs/cgroup/${file}`).find(existsSync);
  assert.equal(limit && Number(readFileSync(limit, "utf8")), MEMORY_BYTES, "podman has not limited the memory");
  return Math.round(Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`${proc}/status`, "utf8"))?.[1]) / 1_024);
}

async function playLoad(project: Project, repeats: number): Promise<string> {
  const { members, writes } = project;
  const [puts, before] = [LOAD.putsPerRepeat * repeats, writes.count];
  let sent = 0;
  const client = async (): Promise<void> => {
    while (sent < puts) await writes.write(members[sent++ % members.length]?.port ?? 0, "k/load", LOAD.value);
  };
  await Promise.all(Array.from({ length: LOAD.clients }, client));
  await writes.check("k/load");
  for (const { container } of members) await untilHealthy(container);
  const peaks = await Promise.all(members.map(readPeakMemory));
  return `${writes.count - before} of ${puts} puts of 1 KiB acknowledged; at most ${Math.max(...peaks)} MiB resident of 256`;
}

export async function playCompose(size: keyof typeof SIZES, options: ComposeOptions): Promise<readonly string[]> {
  const project = describeProject(size, options);
  const { repeats, progress } = options;
  const lines: string[] = [];
  await project.compose("up", "--detach");
  for (const { container } of project.members) await untilHealthy(container);
  const recoveries = new Map(Object.keys(EVENTS).map((kind): [string, number[]] => [kind, []]));
  for (let round = 0; round < repeats; round++) {
    for (const [kind, times] of recoveries) times.push(await playEvent(project, kind, round));
    await playSecondContainer(project, round);
    progress(
      `${size}, round ${round + 1}: ${[...recoveries].map(([kind, times]) => `${kind} ${Math.round(times.at(-1) ?? 0)} ms`).join(", ")}`,
    );
  }
  for (const [kind, times] of recoveries)
    lines.push(`${kind} ${times.length} times: whole again within ${Math.round(Math.max(...times))} ms`);
  lines.push(`a second container on a volume was refused ${repeats} times`, await playLoad(project, repeats));
  // All members get new addresses at once.
  await project.compose("down");
  await project.compose("up", "--detach");
  await untilWritable(project, project.members, "k/again");
  await project.writes.check("k");
  return [...lines, `after down and up, each member has all ${project.writes.count} acknowledged writes`];
}
