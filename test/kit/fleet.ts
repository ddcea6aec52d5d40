import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { readServiceProcesses } from "../../src/operations/service/processes.ts";
import { runCommand } from "./commands.ts";
import { cleanEnvironment, Lan } from "./machines.ts";
import { nodeOptionsWith } from "./node-options.ts";
import { hasEnded } from "./processes.ts";
import { until } from "./until.ts";

const PROGRAM = resolve("dist/trimast.js");
/** The restart delay and the exit code that prevents a restart mirror the systemd unit. */
const RESTART_MS = 1_000;
const STAY_DOWN = 78;
const COMMAND_MS_MAX = 600_000;
const LOG_TAIL = 3_000;

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  /** Both stdout and stderr. */
  readonly text: string;
}
export interface FleetStatus {
  readonly quorum: { readonly members: number; readonly up: number; readonly canLose: number; readonly leader: string | null };
  readonly members: readonly { readonly name: string; readonly state: string; readonly role: string | null; readonly peerUrl: string }[];
}
interface Service {
  child?: ChildProcess;
  timer?: NodeJS.Timeout;
  /** Whether the service exited with the code after which systemd does not restart it. */
  staysDown: boolean;
}

/**
 * Simulates machines for `init` and `join`. Each is a network namespace with a data directory, and this class supervises its `serve`
 * process as systemd would.
 */
export class Fleet {
  readonly directory = mkdtempSync(join(tmpdir(), "trimast-fleet-"));
  readonly lan = new Lan(this.directory);
  readonly addresses = new Map<string, string>();
  readonly #services = new Map<string, Service>();
  readonly #clocks = new Map<string, NodeJS.ProcessEnv>();
  /** Flags of `init` and `join`. */
  readonly #setup: readonly string[];

  constructor(machines: Readonly<Record<string, string>>, setup: readonly string[] = ["--no-node"]) {
    this.#setup = ["--no-service", ...setup];
    for (const [name, address] of Object.entries(machines)) {
      this.lan.add(name, address);
      this.addresses.set(name, address);
    }
    process.once("exit", this.#abandon);
  }

  dataDir(name: string): string {
    return join(this.directory, name);
  }

  /** Starts a program on a machine, where `trimast` needs no `--data-dir`. */
  spawn(on: string, command: readonly string[], output: "pipe" | number = "pipe"): ChildProcess {
    const [program = "", ...args] = this.lan.inside(on, command);
    const env = this.#environment(on);
    return spawn(program, args, { cwd: this.directory, env, stdio: [output === "pipe" ? "pipe" : "ignore", output, output] });
  }
  #environment(on: string): NodeJS.ProcessEnv {
    const dataDir = this.dataDir(on);
    return { ...cleanEnvironment(), ...this.#clocks.get(on), TRIMAST_DATA_DIR: dataDir, KUBECONFIG: join(dataDir, "kubeconfig") };
  }

  async #execTrimast(on: string, args: readonly string[]): Promise<Outcome> {
    const place = { cwd: this.directory, env: this.#environment(on), wrapper: this.lan.inside(on, []) };
    const { code, stdout, stderr } = await runCommand({
      ...place,
      program: PROGRAM,
      args,
      timeoutMs: COMMAND_MS_MAX,
      needsOwnProcess: this.#clocks.has(on),
    });
    return { code, stdout, text: stdout + stderr };
  }

  exec(on: string, command: readonly string[], input = ""): Promise<Outcome> {
    if (command[1] === PROGRAM && input === "") return this.#execTrimast(on, command.slice(2));
    const child = this.spawn(on, command);
    let [stdout, text] = ["", ""];
    child.stdout?.on("data", (part: Buffer) => {
      stdout += part;
      text += part;
    });
    child.stderr?.on("data", (part: Buffer) => (text += part));
    child.stdin?.on("error", () => {}).end(input);
    const limit = setTimeout(() => child.kill("SIGKILL"), COMMAND_MS_MAX);
    return new Promise((done) => child.on("close", (code) => done({ code, stdout, text }))).finally(() =>
      clearTimeout(limit),
    ) as Promise<Outcome>;
  }
  /** Returns the command's stdout. If the command fails, throws an error with its output. */
  async run(on: string, command: readonly string[], input?: string): Promise<string> {
    const { code, stdout, text } = await this.exec(on, command, input);
    if (code !== 0) throw new Error(`${on}: ${command.slice(1).join(" ")}: exit code ${code}\n${text}`);
    return stdout;
  }
  command(...args: readonly string[]): readonly string[] {
    return [process.execPath, PROGRAM, ...args];
  }
  trimast(on: string, ...args: readonly string[]): Promise<string> {
    return this.run(on, this.command(...args));
  }
  /** Runs a `trimast` command that must fail, and returns its output. */
  async refusal(on: string, ...args: readonly string[]): Promise<string> {
    const { code, text } = await this.exec(on, this.command(...args));
    if (code === 0) throw new Error(`${on}: trimast ${args.join(" ")} was not refused\n${text}`);
    return text;
  }

  setupFlags(name: string): readonly string[] {
    return ["--name", name, ...this.#setup];
  }
  /** Runs `init`, starts the service, and returns the arguments of the `join` commands that `init` printed. */
  async init(name: string, ...more: readonly string[]): Promise<readonly (readonly string[])[]> {
    const text = await this.trimast(name, "init", ...this.setupFlags(name), ...more);
    this.powerOn(name);
    return joinLines(text);
  }
  async join(name: string, line: readonly string[]): Promise<string> {
    const text = await this.trimast(name, ...line, ...this.setupFlags(name));
    this.powerOn(name);
    return text;
  }
  async invite(on: string, ...flags: readonly string[]): Promise<readonly string[]> {
    return joinLines(await until(`${on} makes a token`, () => this.trimast(on, "token", "create", ...flags)))[0] ?? [];
  }

  /** `before` is a wrapper that starts the command, such as `nice`. */
  async status(on: string, before: readonly string[] = []): Promise<FleetStatus> {
    return JSON.parse((await this.exec(on, [...before, ...this.command("status", "-o", "json")])).stdout) as FleetStatus;
  }
  /** Waits until the cluster has a leader and exactly this many voters and learners, all healthy. */
  async expectMembers(on: string, voters: number, learners = 0, look = () => this.status(on)): Promise<FleetStatus> {
    const settled = async (): Promise<FleetStatus> => {
      const status = await look();
      const { quorum, members } = status;
      const roles = members.filter((m) => m.state !== "removed").map((m) => m.role);
      const isRight =
        roles.length === voters + learners && !roles.includes(null) && roles.filter((role) => role === "learner").length === learners;
      if (isRight && quorum.leader !== null && quorum.up === voters && quorum.canLose === Math.floor((voters - 1) / 2)) return status;
      throw new Error(JSON.stringify(status));
    };
    return until(`${on} sees ${voters} voters and ${learners} learners`, settled, 120_000).catch((error: Error) => {
      throw new Error(`${error.message}\n${[...this.addresses.keys()].map((name) => `--- ${name}\n${this.log(name)}`).join("\n")}`);
    });
  }

  /** Starts the service, unless it runs. `program` may be that of another installation. */
  powerOn(name: string, program = PROGRAM): void {
    this.lan.setLink(name, "up");
    const existing = this.#services.get(name);
    if (existing !== undefined && !existing.staysDown) return;
    const service: Service = { staysDown: false };
    this.#services.set(name, service);
    const start = (): void => {
      const log = openSync(this.#logPath(name), "a");
      service.child = this.spawn(name, [process.execPath, program, "serve"], log);
      closeSync(log);
      service.child.once("exit", (code) => {
        service.staysDown = code === STAY_DOWN;
        if (!service.staysDown && this.#services.get(name) === service) service.timer = setTimeout(start, RESTART_MS);
      });
    };
    start();
  }
  staysDown(name: string): boolean {
    return this.#services.get(name)?.staysDown === true;
  }

  /** Stops the service like `systemctl stop`. With SIGKILL, it simulates a crash without a restart. */
  async stop(name: string, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    const { child, timer } = this.#services.get(name) ?? {};
    this.#services.delete(name);
    clearTimeout(timer);
    const { node } = readServiceProcesses(this.dataDir(name));
    child?.kill(signal);
    if (node !== undefined && signal === "SIGKILL") process.kill(node.pid, signal);
    await until(`the service of ${name} ends`, () => hasEnded(child) && readServiceProcesses(this.dataDir(name)).node === undefined);
  }
  /** Takes the link down before it kills the service, so that peers do not see their connections close. */
  async powerOff(name: string): Promise<void> {
    this.lan.setLink(name, "down");
    await this.stop(name, "SIGKILL");
  }

  /** Shifts the machine's clock. Only processes that start after the first call are affected. */
  shiftClock(name: string, ms: number): void {
    const file = join(this.directory, `${name}.clock`);
    writeFileSync(file, String(ms));
    this.#clocks.set(name, {
      CLOCK_SHIFT_FILE: file,
      NODE_OPTIONS: nodeOptionsWith(`--require ${JSON.stringify(resolve("test/kit/shifted-clock.cjs"))}`),
    });
  }

  /** Replaces the machine's IP address, as a new DHCP lease would. */
  changeAddress(name: string, address: string): void {
    const ip = (verb: string, which = ""): void => {
      const [program = "", ...args] = this.lan.inside(name, ["ip", "address", verb, `${which}/24`, "dev", "eth0"]);
      execFileSync(program, args);
    };
    ip("del", this.addresses.get(name));
    ip("add", address);
    this.addresses.set(name, address);
  }

  log(name: string, bytes = LOG_TAIL): string {
    return existsSync(this.#logPath(name)) ? readFileSync(this.#logPath(name), "utf8").slice(-bytes) : "";
  }
  #logPath(name: string): string {
    mkdirSync(join(this.directory, "_logs"), { recursive: true });
    return join(this.directory, "_logs", `${name}.log`);
  }

  /** Set `keepsFiles` to keep the data and logs for inspection after a failure. */
  async close({ keepsFiles = false } = {}): Promise<void> {
    process.off("exit", this.#abandon);
    await Promise.all([...this.#services.keys()].map((name) => this.stop(name, "SIGKILL")));
    for (const name of this.#machinesWithNode()) await this.trimast(name, "uninstall", "--yes", ...(keepsFiles ? ["--keep-data"] : []));
    await this.lan.close();
    if (!keepsFiles) rmSync(this.directory, { recursive: true, force: true });
  }

  /** Cleans up after an interrupted run. It is synchronous, because it runs while the process exits. */
  readonly #abandon = (): void => {
    this.lan.killProcesses();
    const outcomes = this.#machinesWithNode().map((name) => {
      const [program = "", ...args] = this.lan.inside(name, this.command("uninstall", "--yes"));
      return spawnSync(program, args, { env: this.#environment(name), stdio: ["ignore", "ignore", "inherit"], timeout: COMMAND_MS_MAX });
    });
    this.lan.deleteNamespaces();
    // After a failed uninstall, the directory may still have mounts in it.
    if (outcomes.every(({ status }) => status === 0)) rmSync(this.directory, { recursive: true, force: true });
  };

  #machinesWithNode(): readonly string[] {
    return [...this.addresses.keys()].filter((name) => existsSync(join(this.dataDir(name), "node")));
  }
}

/** The arguments of each line `trimast join ...` in a command's output. */
export const joinLines = (text: string): readonly (readonly string[])[] =>
  text
    .split("\n")
    .map((line) => line.trim().split(" "))
    .flatMap(([program, ...args]) => (program === "trimast" && args[0] === "join" ? [args] : []));
