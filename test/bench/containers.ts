import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Pod, RESOURCES } from "../../src/kube/api/index.ts";
import { httpsTransport, type ResourceClient, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { missingForContainers, testImage } from "../node/containers/machine.ts";
import { alternate, type BenchOptions } from "./options.ts";
import type { Row } from "./table.ts";

/** A cluster with one node that runs containers. */
interface NodeSystem {
  readonly pods: ResourceClient<Pod>;
  /** What its node consists of, as `ps` shows it: the programs that are always there, and those beside each container. */
  readonly programs: { readonly node: RegExp; readonly container: RegExp };
}
const OURS = { node: /component-process\.js/, container: /^\S*conmon / };
const KUBELET = { node: /^\S*(?:kubelet|containerd|kube-proxy) /, container: /containerd-shim/ };

/** Both have this image; a node without a registry got it from an archive. */
const IMAGE = "test:1";
const SINGLE = 10;
const MANY = 50;
const SHORT = { single: 2, many: 4 };
const DONE_MS_MAX = 180_000;
const MIB = 1024 * 1024;
const TICKS_A_SECOND = 100;

/** Pods on a node of ours, and on the kubelet and containerd of a cluster that was started before (`--node-peer`). */
export async function containersBench(options: BenchOptions): Promise<Row[]> {
  const missing = missingForContainers();
  if (missing !== undefined) throw new Error(missing);
  const folder = mkdtempSync(join(tmpdir(), "trimast-bench-"));
  const image = join(folder, "image.tar");
  writeFileSync(image, testImage());
  const api = await TestApi.start(1, { loops: true, up: ["--runtime", "containers", "--images", image] });
  try {
    const ours = { pods: podsOf(api.kubeconfig), programs: OURS };
    const peer = options.nodePeer === undefined ? undefined : { pods: podsOf(options.nodePeer), programs: KUBELET };
    return await measured({ ours, peer }, options);
  } finally {
    await api.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}
const podsOf = (kubeconfig: string): ResourceClient<Pod> =>
  new RestClient({ transport: httpsTransport(readKubeconfig(kubeconfig)), clock: createNodeClock(), userAgent: "bench" }).resource<Pod>(
    RESOURCES.pods,
    "default",
  );

async function measured(
  field: { readonly ours: NodeSystem; readonly peer: NodeSystem | undefined },
  options: BenchOptions,
): Promise<Row[]> {
  const isShort = options.settleSeconds <= 1;
  options.progress(`settling for ${options.settleSeconds} s`);
  await new Promise((done) => setTimeout(done, options.settleSeconds * 1_000));
  const { single, many } = isShort ? SHORT : { single: SINGLE, many: MANY };
  const lower = { better: "lower" } as const;
  const empty = await alternate(field, 1, async ({ programs }) => memoryOf(programs.node) / MIB);
  const one = await alternate(field, single, (system) => run(system, 1).then(({ ms, remove }) => remove().then(() => ms)));
  options.progress("single pods");
  const all = await alternate(field, isShort ? 1 : options.pairs, (system) =>
    run(system, many).then(({ ms, remove }) => remove().then(() => ms)),
  );
  options.progress(`${many} pods at once`);
  const held = await alternate(field, 1, async (system) => {
    const { remove } = await run(system, many);
    const each = memoryOf(system.programs.container) / MIB / many;
    const before = secondsOf(system.programs);
    await new Promise((done) => setTimeout(done, options.idleSeconds * 1_000));
    const share = ((secondsOf(system.programs) - before) / options.idleSeconds) * 100;
    await remove();
    return { each, share };
  });
  return [
    { name: "one pod, made until ready", unit: "ms", ...lower, ...one },
    { name: `${many} pods at once, all ready`, unit: "ms", ...lower, ...all },
    { name: "memory of a node without pods", unit: "MiB", ...lower, ...empty },
    { name: "memory beside each pod", unit: "MiB", ...lower, ours: held.ours.map((h) => h.each), peer: held.peer.map((h) => h.each) },
    {
      name: `processor time with ${many} pods at rest`,
      unit: "% of a core",
      ...lower,
      ours: held.ours.map((h) => h.share),
      peer: held.peer.map((h) => h.share),
    },
  ];
}

let last = 0;
/** Makes pods all at once, and waits until the last is ready. */
async function run({ pods }: NodeSystem, count: number): Promise<{ readonly ms: number; remove(): Promise<void> }> {
  const label = `bench-${process.pid}-${++last}`;
  const from = performance.now();
  const names = Array.from({ length: count }, (_, i) => `${label}-${i}`);
  const container = { name: "c", image: IMAGE, imagePullPolicy: "IfNotPresent", command: ["sleep", "10000"] };
  const spec = { terminationGracePeriodSeconds: 0, containers: [container] };
  await until("there is an account for pods", () =>
    pods.create({ metadata: { name: names[0] ?? "", labels: { label } }, spec } as never).catch(() => false),
  );
  await Promise.all(names.slice(1).map((name) => pods.create({ metadata: { name, labels: { label } }, spec } as never)));
  const selected = { labelSelector: `label=${label}` };
  const isReady = ({ status }: Pod): boolean => status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true;
  await until("all pods are ready", async () => (await pods.list(selected)).items.filter(isReady).length === count, DONE_MS_MAX);
  const ms = performance.now() - from;
  return {
    ms,
    remove: async () => {
      await Promise.all(names.map((name) => pods.delete(name, { gracePeriodSeconds: 0 })));
      await until("all pods are gone", async () => (await pods.list(selected)).items.length === 0, DONE_MS_MAX);
    },
  };
}

function pidsOf(program: RegExp): readonly string[] {
  const lines = execFileSync("ps", ["ax", "-ww", "-o", "pid=,args="], { encoding: "utf8", maxBuffer: 64 * MIB }).split("\n");
  return lines.flatMap((line) => {
    const [, pid = "", args = ""] = /^ *(\d+) (.*)$/.exec(line) ?? [];
    return program.test(args) ? [pid] : [];
  });
}
/** "" of a process that has just ended. */
function fileOf(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "latin1");
  } catch {
    return "";
  }
}
/** Pages that processes share count once in all. */
function memoryOf(program: RegExp): number {
  const sizes = pidsOf(program).map((pid) => Number(/^Pss: +(\d+)/m.exec(fileOf(pid, "smaps_rollup"))?.[1] ?? 0));
  return sizes.reduce((sum, kib) => sum + kib * 1024, 0);
}
function secondsOf({ node, container }: NodeSystem["programs"]): number {
  const ticks = [...pidsOf(node), ...pidsOf(container)].map((pid) => {
    const text = fileOf(pid, "stat");
    const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
    return Number(fields[11] ?? 0) + Number(fields[12] ?? 0);
  });
  return ticks.reduce((sum, n) => sum + n, 0) / TICKS_A_SECOND;
}
