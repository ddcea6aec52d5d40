// These helpers record how a node failure affects pods, so that a simulated failure can be compared with a real one.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { ContainerState, Pod } from "../../src/kube/api/index.ts";
import { isAlive, type ProcessRef, reviveRef, signal } from "../../src/lib/host/process/index.ts";
import type { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";

const PODS = "/api/v1/namespaces/default/pods";
/** It exits with 0 on SIGTERM, as many programs do: that must not make an interrupted job a success. */
const WORK = 'trap "exit 0" TERM; echo >> /runs/$HOSTNAME; echo run $(wc -l < /runs/$HOSTNAME)';
const GOES_ON = `${WORK}; sleep 1000 & wait`;
const KINDS = [
  { kind: "never", restartPolicy: "Never", script: GOES_ON },
  { kind: "on-failure", restartPolicy: "OnFailure", script: GOES_ON },
  { kind: "always", restartPolicy: "Always", script: GOES_ON },
  { kind: "finished", restartPolicy: "Never", script: WORK },
] as const;

/** Starts a pod of each kind, lets `fault` take the node down and bring it back, and returns what became of them. `runs` is a new folder. */
export async function outcomesOf(api: TestApi, runs: string, fault: () => Promise<void>): Promise<Readonly<Record<string, object>>> {
  mkdirSync(runs);
  const pods = KINDS.map((one) => ({ ...one, name: `${basename(runs)}-${one.kind}` }));
  const read = async (name: string) => {
    const { status } = (await api.request("GET", `${PODS}/${name}`)).json() as unknown as Pod;
    const [container] = status?.containerStatuses ?? [];
    const logOf = async (query: string): Promise<string> => {
      const { code, text } = await api.request("GET", `${PODS}/${name}/log${query}`);
      return code === 200 ? text.trim() : "none";
    };
    const lines = (file: string): number => (existsSync(join(runs, file)) ? readFileSync(join(runs, file), "utf8").length : 0);
    return {
      ...{
        phase: status?.phase,
        state: textOf(container?.state),
        lastState: textOf(container?.lastState),
        restarts: container?.restartCount,
      },
      ...{ runs: lines(name), inits: lines(`${name}.init`), log: await logOf(""), previousLog: await logOf("?previous=true") },
    };
  };
  for (const pod of pods) await until("the pod is accepted", async () => (await api.request("POST", PODS, podOf(pod, runs))).code === 201);
  for (const { name, script } of pods)
    await until(`${name} has begun`, async () => {
      const { phase, log } = await read(name);
      return phase === (script === WORK ? "Succeeded" : "Running") && log === "run 1";
    });
  await fault();
  for (const { name } of pods)
    await until(`${name} has ended or runs again`, async () => {
      const { phase, state, restarts = 0, log } = await read(name);
      return phase === "Failed" || phase === "Succeeded" ? log !== "none" : state === "running" && restarts > 0 && log === "run 2";
    });
  const outcomes = await Promise.all(pods.map(async ({ kind, name }) => [kind, await read(name)] as const));
  await api.request("DELETE", PODS);
  await until("the pods are gone", async () => ((await api.request("GET", PODS)).json()["items"] as readonly Pod[]).length === 0);
  return Object.fromEntries(outcomes);
}
const textOf = (state: ContainerState = {}): string =>
  state.terminated === undefined ? (Object.keys(state)[0] ?? "none") : `${state.terminated.exitCode} ${state.terminated.reason}`;

function podOf({ name, restartPolicy, script }: { name: string; restartPolicy: string; script: string }, runs: string): object {
  const container = (own: string, command: string) => ({
    ...{ name: own, image: "test:1", imagePullPolicy: "Never", command: ["sh", "-c", command] },
    volumeMounts: [{ name: "runs", mountPath: "/runs" }],
  });
  const spec = {
    restartPolicy,
    initContainers: [container("init", "echo >> /runs/$HOSTNAME.init")],
    containers: [container("c", script)],
    volumes: [{ name: "runs", hostPath: { path: runs } }],
  };
  return { metadata: { name }, spec };
}

/** Kills only the nodes' processes, and drops them from `cluster.json`, as the start of any other process does with dead ones. */
export async function crashNodes(dataDir: string): Promise<void> {
  const path = join(dataDir, "cluster.json");
  const nodes: readonly ProcessRef[] = JSON.parse(readFileSync(path, "utf8"), reviveRef).nodes;
  for (const one of nodes) signal(one, "SIGKILL");
  await until("the processes are gone", () => !nodes.some((one) => isAlive(one)));
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), nodes: [] }));
}

/** Kills a node's process, the supervisors and their containers, and takes its mounts away, without any help from the node's code. */
export async function cutPower(dataDir: string, node: string): Promise<void> {
  const json = (...path: readonly string[]) => JSON.parse(readFileSync(join(...path), "utf8"), reviveRef);
  const folder = join(dataDir, "node", node);
  const containers = join(folder, "runtime/containers");
  const records = readdirSync(containers).map((id) => json(containers, id, "container.json"));
  // Supervisors die before their containers, or they would record the exit codes.
  const groups: readonly (readonly ProcessRef[])[] = [
    json(dataDir, "cluster.json").nodes,
    records.flatMap(({ supervisor }) => supervisor ?? []),
    records.flatMap(({ process }) => process ?? []),
  ];
  for (const group of groups) {
    for (const one of group) signal(one, "SIGKILL");
    await until("the processes are gone", () => !group.some((one) => isAlive(one)));
  }
  const mounts = readFileSync("/proc/mounts", "utf8")
    .split("\n")
    .map((line) => line.split(" ")[1] ?? "")
    .filter((path) => path.startsWith(`${folder}/`));
  execFileSync("umount", ["--lazy", ...mounts.reverse()]);
}
