import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { Lan } from "../../kit/machines.ts";
import { ROOT } from "../recorded.ts";
import type { Seen, Served } from "./clients.ts";

export const TODAY = join(ROOT, "dist/trimast.js");
const ADDRESS = "10.79.2.1";
const COMMAND_MS_MAX = 180_000;

/** A data directory, on a machine of its own where containers run. */
export class Place {
  readonly directory = mkdtempSync(join(tmpdir(), "trimast-upgrade-"));
  readonly #lan: Lan | undefined;
  constructor({ isMachine }: { readonly isMachine: boolean }) {
    this.#lan = isMachine ? new Lan(this.directory) : undefined;
    this.#lan?.add("node", ADDRESS);
  }
  get dataDir(): string {
    return join(this.directory, "data");
  }
  /** The command line that runs a program of Node there. */
  command(...args: readonly string[]): readonly [string, readonly string[]] {
    const [file = "", ...rest] = this.#lan?.inside("node", [process.execPath, ...args]) ?? [process.execPath, ...args];
    return [file, rest];
  }
  async trimast(program: string, ...args: readonly string[]): Promise<string> {
    const env = { ...process.env, NO_COLOR: "1", TRIMAST_DATA_DIR: this.dataDir };
    return (await promisify(execFile)(...this.command(program, ...args), { env, timeout: COMMAND_MS_MAX })).stdout;
  }
  async remove(): Promise<void> {
    await this.trimast(TODAY, "reset", "--yes");
    await this.#lan?.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** The process of `clients.ts`. */
export class ClientsProcess {
  readonly #process: ChildProcess;
  readonly #lines: AsyncIterator<string>;
  constructor(place: Place, everyMs: number) {
    const script = [join(ROOT, "test/promises/upgrade/clients.ts")];
    const child = spawn(...place.command(...script, place.dataDir, String(everyMs)), { stdio: ["pipe", "pipe", "inherit"] });
    this.#process = child;
    this.#lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }
  /** The pod's state when all clients are at work. */
  atWork(): Promise<string> {
    return this.#next();
  }
  podState(): Promise<string> {
    this.#process.stdin?.write("\n");
    return this.#next();
  }
  /** Waits until the API serves this minor release. */
  async served(minor: number): Promise<Served> {
    this.#process.stdin?.write(`${minor}\n`);
    return JSON.parse(await this.#next()) as Served;
  }
  async stop(): Promise<Seen> {
    this.#process.stdin?.end();
    return JSON.parse(await this.#next()) as Seen;
  }
  async #next(): Promise<string> {
    const { value, done } = await this.#lines.next();
    if (done === true) throw new Error("the clients ended");
    return value;
  }
}
