import { type ChildProcess, execFile, execFileSync, spawn, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { missingForContainers, testImage } from "../node/containers/machine.ts";
import { MachineApi } from "./machine-api.ts";
import { Lan, missingForMachines } from "./machines.ts";
import { missingUnless } from "./missing.ts";
import { hasEnded } from "./processes.ts";
import { until } from "./until.ts";

const PROGRAM = resolve(import.meta.dirname, "../../dist/trimast.js");
const COMMAND_MS_MAX = 60_000;
const NOBODY = 65_534;
export const NODE = "10.79.0.1";
export const WORLD = "10.79.0.2";
const ROUTER = "10.79.0.9";

/** The path of kubectl as a file that works in any container: it is linked statically. */
const kubectl = spawnSync("sh", ["-c", "command -v kubectl"], { encoding: "utf8" }).stdout.trim();

export const missingForNodeCluster = (): string | undefined =>
  missingForContainers() ?? missingUnless(kubectl, "kubectl") ?? missingForMachines();
export const NO_ORDINARY_USER = "no unprivileged user can make user namespaces and read this checkout";
/** An ordinary user with a range of ids, if there is one. */
export function ordinaryUser(): number | undefined {
  const [name = ""] = existsSync("/etc/subuid") ? readFileSync("/etc/subuid", "utf8").split(":") : [];
  const id = name === "" ? NOBODY : Number(execFileSync("id", ["-u", name], { encoding: "utf8" }));
  const may = ["test", "-r", PROGRAM, "-a", "-x", process.execPath];
  const can = (command: readonly string[]): boolean => spawnSync("setpriv", [...asUser(id), ...command]).status === 0;
  return can(may) && can(["unshare", "--user", "--net", "--mount", "true"]) ? id : undefined;
}
export const asUser = (id: number): readonly string[] => [`--reuid=${id}`, `--regid=${NOBODY}`, "--clear-groups"];

interface JoinOptions {
  readonly isBehindRouter?: boolean;
  /** Starts another runtime there, with command lines that run a command on the machine. Flags that name it. */
  runtime?(inside: (command: readonly string[]) => readonly string[]): Promise<readonly string[]>;
}

interface Joined {
  readonly command: readonly string[];
  readonly child: ChildProcess;
}
/** Processes that name a directory, and all that came from them. */
function familyOf(directory: string): readonly number[] {
  const rows = execFileSync("ps", ["ax", "-ww", "-o", "pid=,ppid=,args="], { encoding: "utf8", maxBuffer: 64 * 1024 * 1024 })
    .split("\n")
    .map((line) => /^ *(\d+) +(\d+) (.*)$/.exec(line) ?? [])
    .map(([, pid, parent, args = ""]) => ({ pid: Number(pid), parent: Number(parent), isNamed: `${args} `.includes(`${directory}`) }));
  const found = new Set(rows.filter(({ isNamed }) => isNamed).map(({ pid }) => pid));
  for (let size = 0; size !== found.size;) {
    size = found.size;
    for (const { pid, parent } of rows) if (found.has(parent)) found.add(pid);
  }
  return [...found];
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It went with another one.
  }
}

/** A cluster whose node runs containers, on a machine of its own, with another machine beside it: the world, which serves its /etc. */
export class NodeCluster {
  readonly directory = mkdtempSync(join(tmpdir(), "trimast-cluster-"));
  readonly #lan = new Lan(this.directory);
  /** Much cheaper than `kubectl`, where that is not the subject. */
  readonly api = new MachineApi((command) => this.inside(...command), this.kubeconfig);
  readonly #user: number;
  #world: ChildProcess | undefined;
  /** By the name of their machine. */
  readonly #joined = new Map<string, Joined>();
  private constructor(user: number) {
    this.#user = user;
  }

  /** `images`: archives. Default: that of `test:1`. `up`: further flags. `config`: the cluster's file, instead of a number of masters. */
  static async start(options: {
    readonly user?: number;
    readonly masters?: number;
    readonly images?: readonly Buffer[];
    readonly up?: readonly string[];
    readonly config?: string;
    /** The node's machine has its loopback alone. */
    readonly isOffline?: boolean;
  }): Promise<NodeCluster> {
    const { user = 0, masters = 1, images = [testImage()], up = [], config } = options;
    const cluster = new NodeCluster(user);
    cluster.#lan.add("node", NODE);
    cluster.#lan.add("world", WORLD);
    if (options.isOffline) await cluster.on("node", "ip", "link", "delete", "eth0");
    if (user === 0) await cluster.dropForwarded();
    const files = images.map((_, i) => join(cluster.directory, `image-${i}.tar`));
    for (const [i, file] of files.entries()) writeFileSync(file, images[i] ?? "");
    mkdirSync(join(cluster.directory, "bin"));
    copyFileSync(realpathSync(kubectl), join(cluster.directory, "bin/kubectl"));
    execFileSync("chown", ["-R", `${user}`, cluster.directory]);
    if (config !== undefined) writeFileSync(join(cluster.directory, "cluster.yaml"), config);
    const size = config === undefined ? ["--masters", `${masters}`] : ["--config", join(cluster.directory, "cluster.yaml")];
    await cluster.trimast("up", "--detach", ...size, "--runtime", "containers", "--images", ...files, ...up);
    const [program = "", ...args] = cluster.#lan.inside("world", ["busybox", "httpd", "-f", "-p", "80", "-h", "/etc"]);
    cluster.#world = spawn(program, args, { stdio: "ignore" });
    await until("there is an account for pods", () => cluster.api.get(RESOURCES.serviceAccounts, "default"));
    return cluster;
  }
  async stop(): Promise<void> {
    this.#world?.kill();
    // A node that leaves keeps its containers.
    if (this.#joined.size > 0) {
      await this.api.deleteAll(RESOURCES.pods);
      // Those beside the masters come later.
      const isMounted = (line: string): boolean => line.includes(`${this.directory}/`) && !line.includes(`${this.directory}/data/`);
      await until("volumes are gone", async () => !readFileSync("/proc/mounts", "utf8").split("\n").some(isMounted));
    }
    for (const { child } of this.#joined.values()) {
      if (hasEnded(child)) continue;
      const gone = new Promise((resolve) => child.once("exit", resolve));
      child.kill();
      await gone;
    }
    await this.api.close();
    await this.trimast("down");
    await until(
      "its processes are gone",
      async () => !execFileSync("ps", ["ax", "-o", "args"], { encoding: "utf8" }).includes(this.directory),
    );
    await this.#lan.close();
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** As Docker leaves a machine. */
  async dropForwarded(): Promise<void> {
    for (const program of ["iptables", "ip6tables"]) await this.on("node", program, "--wait", "-P", "FORWARD", "DROP").catch(() => {});
  }
  /** Another machine, which joins as docs/nodes/joining.md says it. */
  async join(name: string, address: string, options: JoinOptions = {}): Promise<void> {
    if (options.isBehindRouter) this.#lan.addBehind(this.#lan.add("router", ROUTER), name, address);
    else this.#lan.add(name, address);
    const [, , ...access] = (await this.trimast("node", "token", "--command")).trim().split(" ");
    const own = ["--runtime", "containers", "--images", join(this.directory, "image-0.tar")];
    const runtime = (await options.runtime?.((command) => this.#lan.inside(name, command))) ?? own;
    const place = ["--name", name, "--address", address, "--root-dir", join(this.directory, name), "--pod-logs-dir", "off"];
    const command = [process.execPath, PROGRAM, "node", ...access, ...runtime, ...place];
    await this.#startNode(name, this.#lan.inside(name, command));
  }
  /** A machine dies, with all that runs there. */
  async lose(name: string): Promise<void> {
    this.#lan.setLink(name, "down");
    const { child } = this.#joined.get(name) ?? {};
    const gone = new Promise((resolve) => child?.once("exit", resolve));
    for (const pid of familyOf(join(this.directory, name))) kill(pid);
    await gone;
  }
  /** It comes back with what is on its disk. */
  async recover(name: string): Promise<void> {
    this.#lan.setLink(name, "up");
    await this.#startNode(name, this.#joined.get(name)?.command ?? []);
  }
  async #startNode(name: string, command: readonly string[]): Promise<void> {
    const [program = "", ...args] = command;
    this.#joined.set(name, { command, child: spawn(program, args, { stdio: "ignore" }) });
    const child = this.#joined.get(name)?.child as ChildProcess;
    await until(`${name} is ready`, async () => hasEnded(child) || (await this.api.isReady(RESOURCES.nodes, name)));
    if (hasEnded(child)) throw new Error(`the node ${name} ended with ${child.exitCode}`);
  }
  get kubeconfig(): string {
    return join(this.directory, "data/kubeconfig");
  }
  /** The command line that runs a command on the cluster's machine. */
  inside(...command: readonly string[]): readonly string[] {
    return this.#lan.inside("node", command);
  }
  /** As the cluster's user, on its machine. Its output. */
  trimast(...args: readonly string[]): Promise<string> {
    const user = this.#user === 0 ? [] : ["setpriv", ...asUser(this.#user)];
    return this.on("node", ...user, process.execPath, PROGRAM, ...args, "--data-dir", join(this.directory, "data"));
  }
  kubectl(...args: readonly string[]): Promise<string> {
    return this.on("node", "kubectl", ...args);
  }
  /** Both outputs of a shell's command in a pod, also of one that fails. */
  inPod(pod: string, command: string): Promise<string> {
    return this.api.exec(pod, "sh", "-c", `exec 2>&1; ${command}; true`);
  }
  /** Through kubectl; `api.apply` is cheaper. */
  apply(...objects: readonly object[]): Promise<string> {
    const file = join(this.directory, "objects.json");
    writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }));
    return this.kubectl("apply", "-f", file);
  }
  async on(machine: string, ...command: readonly string[]): Promise<string> {
    const [program = "", ...args] = this.#lan.inside(machine, command);
    const env = { ...process.env, HOME: this.directory, KUBECONFIG: this.kubeconfig };
    return (await promisify(execFile)(program, args, { cwd: this.directory, env, timeout: COMMAND_MS_MAX })).stdout;
  }
}

/** A pod of the test's image. */
export const pod = (name: string, container: object, more: { readonly labels?: object; readonly spec?: object } = {}): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: more.labels ?? {} },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "c", image: "test:1", imagePullPolicy: "Never", ...container }],
    ...more.spec,
  },
});
/** A service for the pods with the label `app`, whose port 80 leads to that of `WEB`. */
export const webService = (name: string, app: string, spec: object = {}): object => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector: { app }, ports: [{ port: 80, targetPort: 8080 }], ...spec },
});
/** A container that does nothing. A bare `sleep` ignores SIGTERM as process 1, and each deletion would wait 2 s for SIGKILL. */
export const IDLE = { command: ["sh", "-c", "trap exit TERM; sleep 10000 & wait"] };
/** A container that serves the pod's name on port 8080. */
export const WEB = {
  command: ["sh", "-c", "cd /tmp && hostname > index.html && exec httpd -f -p 8080"],
  readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
};
