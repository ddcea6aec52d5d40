import { type ChildProcess, execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clusterFlag, memberFlags } from "../../kit/etcd-member.ts";
import { freePorts } from "../../kit/ports.ts";
import { hasEnded, launchCommand, stopProcess } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";
import { filesIn } from "../disks/files.ts";

export const MEGABYTE = 1024 * 1024;
/** This is long enough for a leader to step down, and for members to connect to their peers. */
export const A_WHILE_MS = 3_000;
const CALL_MS_MAX = 3_000;
const DISK_MEGABYTES = 600;

/** A machine with one member of etcd or Trimast: both take the same flags, and serve the same JSON gateway. */
export class Machine {
  readonly name: string;
  readonly disk: string;
  readonly dataDir: string;
  readonly clientUrl: string;
  peerUrl: string;
  /** These flags follow the name, directory and URLs on the command line. Later flags win. */
  flags: readonly string[] = [];
  program: readonly string[];
  /** Turns the flags into the form in which the program gets them. */
  launch: (args: readonly string[]) => { readonly args: readonly string[]; readonly env?: NodeJS.ProcessEnv } = (args) => ({ args });
  #child: ChildProcess | undefined;
  #isMounted = false;

  constructor(program: readonly string[], folder: string, name: string, ports: readonly number[]) {
    this.program = program;
    this.name = name;
    this.disk = join(folder, name);
    this.dataDir = join(this.disk, "data");
    [this.clientUrl = "", this.peerUrl = ""] = ports.map((port) => `http://127.0.0.1:${port}`);
    mkdirSync(this.disk);
  }

  get isRunning(): boolean {
    return !hasEnded(this.#child);
  }
  get log(): string {
    return readFileSync(`${this.disk}.log`, "utf8");
  }

  start(): void {
    if (this.isRunning) return;
    const { PATH, HOME, NODE_OPTIONS, NODE_COMPILE_CACHE, TRIMAST_VERIFY } = process.env;
    const launch = this.launch([...memberFlags({ ...this, endpoint: this.clientUrl }), ...this.flags]);
    const env = { PATH, HOME, NODE_OPTIONS, NODE_COMPILE_CACHE, TRIMAST_VERIFY, ...launch.env };
    this.#child = launchCommand([...this.program, ...launch.args], { env, logFile: `${this.disk}.log` });
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }
  async stop(signal: "SIGKILL" | "SIGTERM" = "SIGKILL"): Promise<void> {
    await stopProcess(this.#child, signal);
  }

  /** The kernel ends each write at this offset of its file, as it does at a page when the process is killed. */
  cutWritesAt(bytes: number): void {
    execFileSync("prlimit", ["--pid", String(this.#child?.pid), `--fsize=${bytes}`]);
  }

  mountDisk(): void {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_MEGABYTES}m`, "tmpfs", this.disk]);
    this.#isMounted = true;
  }
  /** Resizes the disk so that `megabytes` are free. Without an argument, it restores the full size. */
  leaveRoom(megabytes?: number): void {
    const { blocks, bavail, bsize } = statfsSync(this.disk);
    const size = megabytes === undefined ? DISK_MEGABYTES * MEGABYTE : (blocks - bavail) * bsize + megabytes * MEGABYTE;
    execFileSync("mount", ["-o", `remount,size=${size}`, this.disk]);
  }

  files(pattern: RegExp): readonly string[] {
    return filesIn(this.dataDir).flatMap((name) => (pattern.test(name) ? [join(this.dataDir, name)] : []));
  }

  /** Rejects unless the answer is a success. */
  async call(path: string, body: object = {}) {
    const request = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(CALL_MS_MAX) };
    const response = await fetch(`${this.clientUrl}/v3/${path}`, request);
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return JSON.parse(text);
  }

  async sentMegabytes(): Promise<number> {
    const lines = (await (await fetch(`${this.clientUrl}/metrics`)).text()).split("\n");
    const counters = lines.filter((line) => line.startsWith("etcd_network_peer_sent_bytes_total"));
    return counters.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0) / MEGABYTE;
  }

  discard(): void {
    this.signal("SIGKILL");
    if (this.#isMounted) spawnSync("umount", ["--lazy", this.disk]);
  }
}

export type Three = readonly [Machine, Machine, Machine];

/** Three machines, and the writes that were acknowledged there. */
export class Site {
  readonly machines: Three;
  readonly acknowledged: string[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "trimast-accident-"));
  readonly #added: Machine[] = [];
  #writes = 0;

  private constructor(program: readonly string[], ports: readonly number[]) {
    const machine = (at: number) => new Machine(program, this.#folder, `m${at + 1}`, ports.slice(2 * at));
    this.machines = [machine(0), machine(1), machine(2)];
    for (const each of this.machines) each.flags = clusterFlag(this.machines);
    process.on("exit", this.#discard);
  }
  static async create(program: readonly string[]): Promise<Site> {
    return new Site(program, await freePorts(6));
  }

  /** Adds a machine without flags, which is not one of `machines`. */
  async addMachine(): Promise<Machine> {
    const name = `m${this.machines.length + this.#added.length + 1}`;
    const machine = new Machine(this.machines[0].program, this.#folder, name, await freePorts(2));
    this.#added.push(machine);
    return machine;
  }

  async start(machines: readonly Machine[] = this.machines): Promise<void> {
    for (const machine of machines) machine.start();
    for (const machine of machines) await this.write(machine);
  }
  async stop(machines: readonly Machine[] = this.machines): Promise<void> {
    await Promise.all(machines.map((machine) => machine.stop()));
  }

  /** Writes a new key, and returns whether the write was acknowledged. */
  async tryWrite(machine: Machine, value: Buffer = Buffer.from("v")): Promise<boolean> {
    const key = btoa(`k${++this.#writes}`);
    const answer = await machine.call("kv/put", { key, value: value.toString("base64") }).catch(() => undefined);
    if (answer !== undefined) this.acknowledged.push(key);
    return answer !== undefined;
  }
  async write(machine: Machine, value?: Buffer): Promise<void> {
    await until(`${machine.name} takes a write`, () => this.tryWrite(machine, value));
  }

  /** The acknowledged keys that a linearizable read there does not find. */
  async missingAt(machine: Machine): Promise<readonly string[]> {
    const all = { key: btoa("k"), range_end: btoa("l"), keys_only: true };
    const { kvs = [] } = await until(`${machine.name} serves a read`, () => machine.call("kv/range", all));
    return this.acknowledged.filter((key) => !kvs.some((kv: { key: string }) => kv.key === key));
  }

  leaderFirst(): Promise<Three> {
    return until("a member leads", async () => {
      const statuses = await Promise.all(this.machines.map((machine) => machine.call("maintenance/status")));
      const at = statuses.findIndex(({ header, leader }) => header.member_id === leader);
      return at >= 0 && ([...this.machines.slice(at), ...this.machines.slice(0, at)] as unknown as Three);
    });
  }

  async close(): Promise<void> {
    await this.stop([...this.machines, ...this.#added]);
    process.off("exit", this.#discard);
    this.#discard();
  }
  readonly #discard = (): void => {
    for (const machine of [...this.machines, ...this.#added]) machine.discard();
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  };
}
