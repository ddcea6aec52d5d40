// Checks one container at a time: the whole cluster with clients on the host, the name `etcd`, and SIGTERM during the start.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { until } from "../../kit/until.ts";
import type { ComposeOptions } from "./compose.ts";
import { attempt, IMAGE, inspect, isHealthy, logsOf, podman, RESTRICTED, run, untilHealthy } from "./podman.ts";
import { put } from "./writes.ts";

const API_PORTS = [6443, 16443, 26443, 36443];
const STORE_PORTS = [2379, 22379, 32379];
/** The host's ports have other numbers than the container's. */
const onHost = (port: number): number => port + 1_000;
const publish = (ports: readonly number[]): readonly string[] => ports.flatMap((port) => ["-p", `127.0.0.1:${onHost(port)}:${port}`]);
const UP = ["trimast", "up", "--listen", "0.0.0.0"];
const etcdctl = (ports: readonly number[], ...args: readonly string[]): readonly string[] => [
  ...["etcdctl", "--endpoints", ports.map((port) => `127.0.0.1:${onHost(port)}`).join(), ...args],
];
const median = (values: readonly number[]): number => Math.round(values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0);

/** Runs `command` with one name after another until `isOver`, and adds those that were acknowledged to the set. */
async function keepWriting(command: (name: string) => readonly string[], acknowledged: Set<string>, isOver: () => boolean): Promise<void> {
  for (let i = 0; !isOver(); i++, await sleep(200)) if ((await attempt(command(`n-${i}`))).code === 0) acknowledged.add(`n-${i}`);
}

export async function playWholeCluster({ folder, repeats }: ComposeOptions): Promise<readonly string[]> {
  const options = [
    "--detach",
    "--name",
    "whole",
    "--passwd=false",
    ...RESTRICTED,
    "--volume",
    "whole:/var/lib/etcd",
    ...publish([...API_PORTS, ...STORE_PORTS]),
  ];
  const trimast = (...args: readonly string[]) => podman("exec", "whole", "trimast", ...args);
  await podman("run", ...options, IMAGE, ...UP, "--open-store", "0.0.0.0");
  await untilHealthy("whole");
  await trimast("wait");
  assert.match(await logsOf("whole"), /the store is open on 0\.0\.0\.0/);
  const kubeconfig = join(folder, "kubeconfig");
  writeFileSync(
    kubeconfig,
    await trimast("kubeconfig", "--for", "me", "--role", "cluster-admin", "--server", `https://${await podman("port", "whole", "6443")}`),
  );
  const kubectl = (...args: readonly string[]) => ["kubectl", "--kubeconfig", kubeconfig, "--request-timeout", "10s", ...args];
  for (const port of API_PORTS) await run(kubectl("--server", `https://localhost:${onHost(port)}`, "get", "namespace", "default"));
  for (const port of STORE_PORTS) await run(etcdctl([port], "endpoint", "health"));

  const [objects, keys] = [new Set<string>(), new Set<string>()];
  let isOver = false;
  const writers = Promise.all([
    keepWriting(
      (name) => kubectl("create", "configmap", name),
      objects,
      () => isOver,
    ),
    keepWriting(
      (name) => etcdctl(STORE_PORTS, "put", name, "x"),
      keys,
      () => isOver,
    ),
  ]);
  try {
    for (let round = 0; round < repeats; round++) {
      assert.match(await trimast("kill", "leader"), /elected/);
      const [objectsBefore, keysBefore] = [objects.size, keys.size];
      await until("both clients write without the leader", () => objects.size > objectsBefore + 1 && keys.size > keysBefore + 1);
      assert(await isHealthy("whole"), "two of three masters are a healthy cluster");
      await trimast("start", "--all");
      await trimast("wait");
    }
  } finally {
    isOver = true;
    await writers;
  }
  const missing = (names: Set<string>, listed: string) => [...names].filter((name) => !listed.split(/\s+/).includes(name));
  const checkObjects = async () => assert.deepEqual(missing(objects, await run(kubectl("get", "configmaps"))), []);
  await checkObjects();
  assert.deepEqual(missing(keys, await run(etcdctl(STORE_PORTS, "get", "n-", "--prefix", "--keys-only"))), []);
  await trimast("kill", "m1", "m2");
  assert(!(await isHealthy("whole")), "healthy without a quorum");

  // The next container has the same process IDs, finds the files of a crash, and is not asked to open the store.
  await podman("rm", "--force", "--time", "0", "whole");
  await podman("run", ...options, IMAGE, ...UP);
  await untilHealthy("whole");
  await trimast("wait");
  await checkObjects();
  for (const port of STORE_PORTS) assert.equal(await put(onHost(port), "closed"), undefined, "the store is open without its flag");
  await podman("stop", "whole");
  assert.match(await logsOf("whole"), /3 masters stopped/);
  return [`${repeats} leaders killed under kubectl (${objects.size} objects) and etcdctl (${keys.size} keys) on the host; none is lost`];
}

const CLIENT_FLAGS = ["--listen-client-urls", "http://0.0.0.0:2379", "--advertise-client-urls", "http://0.0.0.0:2379"];
const PEER_FLAGS = ["--listen-peer-urls", "http://0.0.0.0:2380", "--initial-advertise-peer-urls", "http://0.0.0.0:2380"];
const FIND_SERVER = 'etcd "$@" & until trimast health; do sleep 0.1; done; [ "$(pgrep -f "^etcd") $(pgrep -x etcd)" = "$! $!" ] && wait';
/** These are the options of `run` and the commands with which etcd's images are usually started. */
const ETCD_STARTS: Readonly<Record<string, readonly string[]>> = {
  "a path and flags": [
    ...["--volume", "named:/etcd-data", IMAGE, "/usr/local/bin/etcd", "--name", "s1", "--data-dir", "/etcd-data"],
    ...[...CLIENT_FLAGS, ...PEER_FLAGS, "--initial-cluster", "s1=http://0.0.0.0:2380", "--log-level", "info", "--logger", "zap"],
  ],
  "variables alone": ["-e", "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379", "-e", "ETCD_ADVERTISE_CLIENT_URLS=http://etcd:2379", IMAGE],
  "an entry point": ["--entrypoint", "etcd", IMAGE, "--data-dir=/var/lib/etcd", ...CLIENT_FLAGS],
  "a script that looks for the process": [IMAGE, "sh", "-c", FIND_SERVER, "sh", ...CLIENT_FLAGS],
};

export async function playEtcdStarts(): Promise<readonly string[]> {
  assert.match(await podman("run", "--rm", IMAGE, "etcd", "--version"), /^etcd Version: 3/);
  for (const [name, args] of Object.entries(ETCD_STARTS)) {
    await podman("run", "--detach", "--name", "etcd", ...RESTRICTED, ...publish([2379]), ...args);
    await untilHealthy("etcd");
    await run(etcdctl([2379], "put", "started", name));
    assert.match(await podman("exec", "etcd", "pgrep", "-f", "^etcd"), /^\d+$/, name);
    assert.equal(await podman("exec", "etcd", "trimast", "kv", "get", "started", "--endpoints", "127.0.0.1:2379"), `started\n${name}`);
    await podman("rm", "--force", "--volumes", "--time", "0", "etcd");
  }
  return [`${Object.keys(ETCD_STARTS).length} usual starts of etcd's images work`];
}

const COMMANDS = {
  etcd: { command: ["etcd", ...CLIENT_FLAGS], ready: /ready to serve client requests/, startMsMax: 600 },
  up: { command: UP, ready: /ready in/, startMsMax: 2_500 },
} as const;

export async function measureStarts({ repeats }: ComposeOptions): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const [name, { command, ready }] of Object.entries(COMMANDS)) {
    const [fromRun, fromStart]: [number[], number[]] = [[], []];
    for (let round = 0; round < Math.min(repeats, 9); round++) {
      const beganMs = Date.now();
      await podman("run", "--detach", "--name", "timed", ...RESTRICTED, IMAGE, ...command);
      const { StartedAt } = JSON.parse(await podman("inspect", "--format", "{{json .State}}", "timed")) as { StartedAt: string };
      const log = await inspect("timed", "HostConfig.LogConfig.Path");
      // Each line of podman's log begins with its time.
      const line = await until("it is ready", () =>
        readFileSync(log, "utf8")
          .split("\n")
          .find((text) => ready.test(text)),
      );
      const readyMs = Date.parse(line.split(" ")[0] ?? "");
      fromRun.push(readyMs - beganMs);
      fromStart.push(readyMs - Date.parse(StartedAt));
      await podman("rm", "--force", "--volumes", "--time", "0", "timed");
    }
    lines.push(
      `${name} is ready ${median(fromStart)} ms after its container has started, and ${median(fromRun)} ms after podman run (medians)`,
    );
  }
  return lines;
}

/** Returns true once the process has a handler for SIGTERM. The kernel drops the signal for a PID 1 that has none yet. */
function isNodeWithHandler(pid: number): boolean {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const mask = Number.parseInt(/^SigCgt:\t\w*(\w{4})$/m.exec(status)?.[1] ?? "0", 16);
  return !status.includes("runc") && (mask & (1 << 14)) !== 0;
}

/** The signal goes straight to the process, because `podman stop` is too slow to hit the first moments. All starts share one volume. */
export async function playEarlyStops({ seed, repeats }: ComposeOptions): Promise<readonly string[]> {
  const random = seededRandom(seed);
  const lines: string[] = [];
  for (const [name, { command, startMsMax }] of Object.entries(COMMANDS)) {
    await podman("create", "--name", name, ...RESTRICTED, IMAGE, ...command);
    const codes = new Set<string>();
    for (let round = 0; round < repeats; round++) {
      await podman("init", name);
      const pid = Number(await inspect(name, "State.Pid"));
      const started = podman("start", name);
      await until("Node.js runs", () => isNodeWithHandler(pid), { everyMs: 1 });
      // The delays grow, so that the first start is interrupted at every stage.
      const delayMs = Math.round((startMsMax * (round + random.below(100) / 100) ** 2) / repeats ** 2);
      await sleep(delayMs);
      process.kill(pid, "SIGTERM");
      await started;
      await until(`${name} exits on SIGTERM after ${delayMs} ms`, async () => (await inspect(name, "State.Running")) === "false", 10_000);
      codes.add(await inspect(name, "State.ExitCode"));
    }
    assert.deepEqual(
      [...codes].filter((code) => !["0", "130", "143"].includes(code)),
      [],
      await logsOf(name),
    );
    await podman("start", name);
    await untilHealthy(name);
    await podman("stop", name);
    lines.push(`${name} exited on ${repeats} signals during its start, with the codes ${[...codes].join(", ")}, and then started`);
  }
  return lines;
}
