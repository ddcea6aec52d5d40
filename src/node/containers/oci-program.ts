import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runProgram, tryProgram } from "../../lib/host/programs/index.ts";
import type { OciConfig, toOciResources } from "./oci/index.ts";

/** `runc` or `crun`: both have the same commands. */
export class OciProgram {
  readonly path: string;
  /** Where it keeps what it knows about containers. */
  readonly #state: string;
  constructor(path: string, state: string) {
    this.path = path;
    this.#state = state;
  }

  /** Before every command. */
  get arguments(): readonly string[] {
    return ["--root", this.#state];
  }
  async start(id: string): Promise<void> {
    await this.#run("start", id);
  }
  /** To all its processes, also those that outlived the first one in a shared process namespace. */
  async killAll(id: string): Promise<void> {
    await tryProgram(this.path, [...this.arguments, "kill", "--all", id, "KILL"]);
  }
  /** Ends what still runs in it. Nothing happens if there is no such container. */
  async delete(id: string): Promise<void> {
    await this.#run("delete", "--force", id);
  }
  async update(id: string, resources: ReturnType<typeof toOciResources>): Promise<void> {
    // Not by standard input: `crun` opens it anew by its path, and a socket, which Node gives to programs, cannot be opened.
    const file = join(this.#state, `${id}.resources.json`);
    await writeFile(file, JSON.stringify(resources), { mode: 0o600 });
    await this.#run("update", "--resources", file, id).finally(() => rm(file, { force: true }));
  }
  /** Starts a container that nothing supervises. */
  async runDetached(id: string, bundle: string, pidFile: string): Promise<void> {
    const command = ["run", "--detach", "--bundle", bundle, "--pid-file", pidFile, id];
    await runProgram(this.path, [...this.arguments, ...command], { leavesProcess: true });
  }

  async #run(...command: readonly string[]): Promise<void> {
    await runProgram(this.path, [...this.arguments, ...command]);
  }
}

export const writeConfig = (path: string, config: OciConfig): Promise<void> => writeFile(path, JSON.stringify(config), { mode: 0o600 });
