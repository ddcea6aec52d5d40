import type { ChildProcess } from "node:child_process";
import { createWriteStream, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { Fleet } from "../../kit/fleet.ts";
import { pod, WEB } from "../../kit/node-cluster.ts";
import { until } from "../../kit/until.ts";
import { testImage } from "../../node/containers/machine.ts";
import { CLIENTS, type ClientKind, gapsIn, lengthOf, missingWrites, type Served, STORE_PREFIX } from "./clients.ts";
import { moveHome, pointerOf, STEPS, type Step, settle, type Year } from "./steps.ts";
import { Tracer } from "./trace.ts";

const MACHINES = { a: "10.79.0.1", b: "10.79.0.2", c: "10.79.0.3", d: "10.79.0.4", e: "10.79.0.5", w: "10.79.0.9", desk: "10.79.0.50" };
const FRONT = "10.79.0.100";
const SETTINGS = "apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec: { podLogsDir: 'off', containerLogsDir: 'off' }\n";
const GAP_MS_MAX = 3_000;
const WHOLE_MS_MAX = 180_000;
const KINDS = Object.keys(CLIENTS) as readonly ClientKind[];

export interface YearRow {
  readonly step: Step;
  readonly seconds: number;
  readonly gapsMs: readonly number[];
}
export interface YearReport {
  readonly rows: readonly YearRow[];
  readonly acknowledged: number;
  /** The number of writes whose loss `recover` announced. */
  readonly named: number;
  readonly wrong: readonly string[];
}

const kubectl = ({ fleet, home }: Year, ...args: readonly string[]): Promise<string> =>
  fleet.run(home, ["kubectl", "--request-timeout=20s", ...args]);

/** Deploys a pod on each machine behind a load balancer, and one on the worker that must survive every step. */
async function deploy(year: Year): Promise<void> {
  const labels = { app: "web" };
  const { spec } = pod("web", WEB) as { readonly spec: object };
  const items = [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "year" } },
    {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      metadata: { name: "web" },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { type: "LoadBalancer", selector: labels, ports: [{ port: 90, targetPort: 8080 }] },
    },
    pod("steady", { command: ["sleep", "1000000"] }, { spec: { nodeName: "w" } }),
  ];
  writeFileSync(join(year.fleet.directory, "objects.json"), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await until("the workload is applied", () => kubectl(year, "apply", "-f", "objects.json"));
}

/** Waits until the pod `steady` reaches a ready pod on every machine and the API accepts its token. Returns its container ID. */
async function expectWhole(year: Year): Promise<string> {
  const inSteady = (...command: readonly string[]) => kubectl(year, "exec", "steady", "--", ...command);
  const check = async (): Promise<string> => {
    const columns = "{range .items[*]}{.spec.nodeName} {.status.podIP} {.status.containerStatuses[0].ready}{'\\n'}{end}";
    const rows = (await kubectl(year, "get", "pods", "-l", "app=web", "-o", `jsonpath=${columns.replaceAll("'", '"')}`)).split("\n");
    for (const name of [...year.masters, "w"]) {
      const [, ip] = rows.map((row) => row.split(" ")).find(([node, , ready]) => node === name && ready === "true") ?? [];
      if (ip === undefined) throw new Error(`no pod is ready on ${name}: ${rows.join("; ")}`);
      await inSteady("busybox", "timeout", "3", "wget", "-qO-", `http://${ip}:8080`);
    }
    await year.fleet.run("desk", ["timeout", "3", "busybox", "wget", "-qO-", `http://${year.fleet.addresses.get(year.home)}:90`]);
    const account = "/var/run/secrets/kubernetes.io/serviceaccount";
    writeFileSync(join(year.fleet.directory, "pod-ca.crt"), await inSteady("cat", `${account}/ca.crt`));
    const asPod = ["--kubeconfig=/dev/null", `--server=https://${FRONT}:6443`, "--certificate-authority=pod-ca.crt"];
    await kubectl(year, ...asPod, `--token=${await inSteady("cat", `${account}/token`)}`, "get", "--raw", "/api");
    return kubectl(year, "get", "pod", "steady", "-o", "jsonpath={.status.containerStatuses[0].containerID}");
  };
  return until("the workload is whole", check, WHOLE_MS_MAX);
}

class Clients {
  readonly served = new Map<ClientKind, Served[]>();
  readonly #children: ChildProcess[] = [];

  start(fleet: Fleet): void {
    const program = [process.execPath, resolve("test/chaos/year/client.ts")];
    const errors = createWriteStream(join(fleet.directory, "clients.log"));
    for (const kind of KINDS) {
      const served: Served[] = [];
      const child = fleet.spawn(CLIENTS[kind].on, [...program, kind, pointerOf(fleet)]);
      child.stderr?.pipe(errors, { end: false });
      createInterface(child.stdout as NodeJS.ReadableStream).on("line", (line) => {
        const [atMs = 0, number = 0, revision = 0] = line.split(" ").map(Number);
        served.push({ atMs, number, revision });
      });
      this.served.set(kind, served);
      this.#children.push(child);
    }
  }
  of(kind: ClientKind): readonly Served[] {
    return [...(this.served.get(kind) ?? [])];
  }
  async areServed(): Promise<void> {
    const sinceMs = Date.now();
    for (const kind of KINDS) await until(`${kind} is served`, () => (this.served.get(kind)?.at(-1)?.atMs ?? 0) > sinceMs, WHOLE_MS_MAX);
  }
  stop(): void {
    for (const child of this.#children) child.kill();
  }
}

async function checkWrites(year: Year, clients: Clients) {
  const [objects, keys] = [clients.of("our API client"), clients.of("our store client")];
  const namesIn = async (prefix: string): Promise<ReadonlySet<string>> => {
    const text = await until("the store is read", () => year.fleet.trimast(year.home, "kv", "get", prefix, "--prefix", "--keys-only"));
    return new Set(text.split("\n").map((key) => key.slice(prefix.length)));
  };
  const all = [
    missingWrites(objects, await namesIn("/registry/configmaps/year/"), year.recovery),
    missingWrites(keys, await namesIn(STORE_PREFIX), year.recovery),
  ];
  return {
    acknowledged: objects.length + keys.length,
    named: all.flatMap(({ named }) => named).length,
    lost: all.flatMap(({ lost }) => lost),
  };
}

async function found(fleet: Fleet): Promise<Year> {
  writeFileSync(join(fleet.directory, "image.tar"), testImage());
  writeFileSync(join(fleet.directory, "settings.yaml"), SETTINGS);
  const year: Year = { fleet, masters: ["a"], home: "a" };
  await fleet.init("a", "--config", "settings.yaml", "--front", FRONT);
  moveHome(year, "a");
  await fleet.join("w", await fleet.invite("a", "--worker"));
  await deploy(year);
  return year;
}

/** Runs a year's worth of operations and failures on a `trimast init` cluster under constant load. `only` selects steps by name. */
export async function runYear({
  progress,
  only,
}: {
  progress(line: string): void;
  only?: readonly string[] | undefined;
}): Promise<YearReport> {
  const fleet = new Fleet(MACHINES, ["--images", "image.tar"]);
  const clients = new Clients();
  const tracer = new Tracer(fleet);
  const rows: YearRow[] = [];
  const wrong: string[] = [];
  let writes = { acknowledged: 0, named: 0 };
  try {
    const year = await found(fleet);
    const container = await expectWhole(year);
    clients.start(fleet);
    await clients.areServed();
    for (const step of STEPS.filter(({ name }) => only?.some((part) => name.includes(part)) ?? true)) {
      const fromMs = Date.now();
      progress(`${new Date().toISOString()} ${step.name}`);
      await step.run(year);
      await settle(year);
      await clients.areServed();
      const toMs = Date.now();
      const gapsOf = (kind: ClientKind) => gapsIn(clients.of(kind), fromMs, toMs);
      rows.push({ step, seconds: (toMs - fromMs) / 1_000, gapsMs: KINDS.map((kind) => Math.max(...gapsOf(kind).map(lengthOf))) });
      for (const kind of step.hasMajority ? KINDS : [])
        for (const gap of gapsOf(kind)) if (lengthOf(gap) > GAP_MS_MAX) progress(tracer.trace(kind, gap));
      if ((await expectWhole(year)) !== container) wrong.push(`${step.name}: the worker's container was restarted`);
      const { lost, ...counts } = await checkWrites(year, clients);
      writes = counts;
      if (lost.length > 0) throw new Error(`${lost.length} acknowledged writes are lost, the first at revision ${lost[0]?.revision}`);
    }
  } catch (error) {
    wrong.push(`${(error as Error).message}\nlogs: ${fleet.directory}`);
  } finally {
    tracer.stop();
    clients.stop();
    await fleet.close({ keepsFiles: wrong.length > 0 || slowGaps(rows).length > 0 });
  }
  return { rows, ...writes, wrong: [...wrong, ...slowGaps(rows).map((line) => `${line}; logs: ${fleet.directory}`)] };
}

const slowGaps = (rows: readonly YearRow[]): readonly string[] =>
  rows.flatMap(({ step, gapsMs }) =>
    KINDS.flatMap((kind, at) =>
      step.hasMajority && CLIENTS[kind].isPromised && (gapsMs[at] ?? 0) > GAP_MS_MAX ? [`over 3 s: ${step.name}, ${kind}`] : [],
    ),
  );

export function yearText({ rows, acknowledged, named, wrong }: YearReport): string {
  const lines = rows.map(({ step, seconds, gapsMs }) => [step.name, seconds.toFixed(0), ...gapsMs.map((ms) => (ms / 1_000).toFixed(1))]);
  const table = [["step", "took, s", ...KINDS], ...lines].map((cells) => `| ${cells.join(" | ")} |`);
  const verdict = `${acknowledged} acknowledged writes; ${named} were lost as recover had said`;
  return ["each client's longest wait, in seconds", ...table, verdict, ...wrong].join("\n");
}
