import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { signalPid } from "../../src/lib/host/process/index.ts";
import { outputOf, stopCommandHosts } from "./commands.ts";
import { has } from "./etcd.ts";
import { longRunChecks } from "./long-run-checks.ts";
import { type Missing, missingRoot, missingUnless } from "./missing.ts";
import { launchCommand, stopProcess } from "./processes.ts";

/** TRIMAST_CLI: another build of the same. */
const PROGRAM = resolve(process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../dist/trimast.js"));
/** A command that does not end is a result too. */
const COMMAND_MS_MAX = 120_000;
/** Of a log, in a message. */
const LOG_TAIL = 4_000;

const ip = (...args: readonly string[]): string => execFileSync("ip", args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });

/** Whether this user may make machines: root on Linux, with iproute2. */
export function canMakeMachines(): boolean {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return false;
  const probe = `trimast-${process.pid}-probe`;
  try {
    ip("netns", "add", probe);
    ip("netns", "del", probe);
    return true;
  } catch {
    return false;
  }
}

export const missingForMachines = (): Missing =>
  missingRoot() ?? missingUnless(has("ip", ["-V"]), "ip") ?? (canMakeMachines() ? undefined : "network namespaces cannot be made here");

export interface Machine {
  readonly name: string;
  readonly address: string;
}
interface Running {
  readonly child: ChildProcess;
  readonly log: string;
}

/** Machines on a network of their own: a network namespace each, joined by a bridge in one more. Nothing of it is seen from outside. */
export class Lan {
  static #made = 0;
  /** A process can have several networks at once. */
  readonly #id = `${process.pid}.${Lan.#made++}`;
  readonly #directory: string;
  readonly #machines: Machine[] = [];
  readonly #running = new Map<string, Running>();

  /** `directory`: where logs go. */
  constructor(directory: string) {
    this.#directory = directory;
    ip("netns", "add", this.#space("switch"));
    this.#inside("switch", "link", "add", "bridge", "type", "bridge");
    this.#inside("switch", "link", "set", "bridge", "up");
  }

  add(name: string, address: string): Machine {
    const machine = { name, address };
    ip("netns", "add", this.#space(name));
    this.#machines.push(machine);
    const [own, other] = [this.#space(name), this.#space("switch")];
    ip("link", "add", "eth0", "netns", own, "type", "veth", "peer", "name", name, "netns", other);
    this.#inside("switch", "link", "set", "dev", name, "master", "bridge", "up");
    this.#inside(name, "link", "set", "lo", "up");
    this.#inside(name, "link", "set", "eth0", "up");
    this.#inside(name, "address", "add", `${address}/24`, "dev", "eth0");
    return machine;
  }

  /** A machine in another network, behind a router that knows nothing but the two networks. */
  addBehind(router: { readonly name: string; readonly address: string }, name: string, address: string): Machine {
    const machine = { name, address };
    const [own, between] = [this.#space(name), this.#space(router.name)];
    const gateway = address.replace(/\d+$/, "254");
    ip("netns", "add", own);
    ip("link", "add", "eth0", "netns", own, "type", "veth", "peer", "name", name, "netns", between);
    this.#inside(router.name, "address", "add", `${gateway}/24`, "dev", name);
    this.#inside(router.name, "link", "set", name, "up");
    execFileSync("ip", ["netns", "exec", between, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"]);
    for (const one of this.#machines.filter(({ name: other }) => other !== router.name))
      this.#inside(one.name, "route", "replace", address.replace(/\d+$/, "0/24"), "via", router.address);
    this.#machines.push(machine);
    this.#inside(name, "link", "set", "lo", "up");
    this.#inside(name, "link", "set", "eth0", "up");
    this.#inside(name, "address", "add", `${address}/24`, "dev", "eth0");
    this.#inside(name, "route", "add", "default", "via", gateway);
    return machine;
  }

  /** The cable is pulled, or put back. */
  setLink(name: string, state: "up" | "down"): void {
    this.#inside("switch", "link", "set", "dev", name, state);
  }

  /** Brings a virtual address to a machine, as keepalived does: it leaves the others, and all forget where it was. */
  moveAddress(address: string, to: string): void {
    for (const { name } of this.#machines) {
      if (this.#inside(name, "address", "show", "dev", "eth0").includes(` ${address}/`))
        this.#inside(name, "address", "del", `${address}/24`, "dev", "eth0");
      this.#inside(name, "neighbour", "flush", "dev", "eth0");
    }
    this.#inside(to, "address", "add", `${address}/24`, "dev", "eth0");
  }

  /** A program that goes on, such as a service; `what` names it and its log. */
  start(what: string, on: string, args: readonly string[], options: { readonly cwd: string }): void {
    const log = join(this.#directory, `${what}.log`);
    const command = ["netns", "exec", this.#space(on), process.execPath, PROGRAM, ...args];
    const child = launchCommand(["ip", ...command], { cwd: options.cwd, env: cleanEnvironment(), logFile: log });
    this.#running.set(what, { child, log });
  }
  /** Resolves with the exit code: null if a signal ended it, undefined if it was not started. */
  async kill(what: string, signal: NodeJS.Signals = "SIGKILL"): Promise<number | null | undefined> {
    const { child } = this.#running.get(what) ?? {};
    this.#running.delete(what);
    await stopProcess(child, signal);
    return child?.exitCode;
  }
  /** The end of what it said. */
  log(what: string): string {
    return readFileSync(join(this.#directory, `${what}.log`), "utf8").slice(-LOG_TAIL);
  }

  /** Runs a command to its end; anything but success is an error with its words. */
  run(on: string, command: readonly string[], options: { readonly cwd: string }): Promise<string> {
    const child = spawn("ip", ["netns", "exec", this.#space(on), ...command], { cwd: options.cwd, env: cleanEnvironment() });
    let [stdout, stderr] = ["", ""];
    child.stdout.on("data", (text: Buffer) => (stdout += text.toString()));
    child.stderr.on("data", (text: Buffer) => (stderr += text.toString()));
    const limit = setTimeout(() => child.kill("SIGKILL"), COMMAND_MS_MAX);
    return new Promise((done, fail) =>
      child.on("close", (code) => {
        clearTimeout(limit);
        if (code === 0) done(stdout);
        else fail(new Error(`${command.join(" ")}: exit code ${code}\n${stdout}\n${stderr}`));
      }),
    );
  }
  trimast(on: string, args: readonly string[], options: { readonly cwd: string }): Promise<string> {
    const wrapper = this.inside(on, []);
    return outputOf({ program: PROGRAM, args, wrapper, cwd: options.cwd, env: cleanEnvironment(), timeoutMs: COMMAND_MS_MAX });
  }

  /** The command line that runs a command on a machine, with the mounts of this one: `ip netns exec` hides cgroups. */
  inside(on: string, command: readonly string[]): readonly string[] {
    return ["nsenter", `--net=/run/netns/${this.#space(on)}`, ...command];
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((what) => this.kill(what)));
    await stopCommandHosts();
    this.deleteNamespaces();
  }

  /** Kills every process that runs on one of the machines. */
  killProcesses(): void {
    for (const { name } of this.#machines)
      for (const pid of ip("netns", "pids", this.#space(name)).split("\n").filter(Boolean)) signalPid(Number(pid), "SIGKILL");
  }

  deleteNamespaces(): void {
    // A namespace takes its links with it.
    for (const name of [...this.#machines.map((m) => m.name), "switch"]) ip("netns", "del", this.#space(name));
  }

  #space(name: string): string {
    return `trimast-${this.#id}-${name}`;
  }
  #inside(name: string, ...args: readonly string[]): string {
    return ip("-n", this.#space(name), ...args);
  }
}

export const cleanEnvironment = (): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(ETCD|TRIMAST)|^KUBECONFIG$/.test(name))),
  ...longRunChecks(),
  NO_COLOR: "1",
});
