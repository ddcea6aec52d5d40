import { join } from "node:path";
import { bundled } from "../../cluster/processes/index.js";
import { refOf } from "../../lib/host/process/index.js";
import { type Child, startChild, waitForEnd } from "../../lib/host/programs/index.js";
import { CliError } from "../../cli/errors.js";
import type { Out } from "../../cli/out.js";
import { warn } from "../../cli/style.js";
import type { UpFlags } from "../../cli/up/plan.js";
import { CLUSTER_FOLDER, type CleanupEvent, type CleanupRequest, type Guarded } from "./messages.js";

/** A process beside this one that outlives it just long enough to clean up, also after SIGKILL. */
export class CleanupProcess {
  readonly #child: Child;
  readonly #out: Out;
  readonly #guarded = new Set<Guarded>();
  #directory = "";

  private constructor(out: Out) {
    this.#out = out;
    // In a group of its own: what ends this process with its group must not end the cleanup process.
    const options = { stdio: ["ignore", "ignore", "ignore", "ipc"], detached: true, windowsHide: true } as const;
    this.#child = startChild(process.execPath, [bundled("keeper.js")], { ...options, stdio: [...options.stdio] });
    this.#child.on("message", (event: CleanupEvent) => event.kind === "warning" && out.complain(event.text));
  }
  static async start(out: Out): Promise<CleanupProcess> {
    const cleanup = new CleanupProcess(out);
    cleanup.#directory = (await cleanup.#next("directory")).path;
    return cleanup;
  }

  /** Temporary, and only this user's. */
  get directory(): string {
    return this.#directory;
  }
  /** Starts a cluster in the directory, and returns its data directory when its nodes have joined. */
  async up(flags: UpFlags, env: NodeJS.ProcessEnv = {}): Promise<string> {
    this.#order({ kind: "up", flags, env });
    await this.#next("ready");
    return join(this.#directory, CLUSTER_FOLDER);
  }
  /** The child is killed if this process ends before it. */
  guard(child: Child, isGroup: boolean): void {
    if (child.pid === undefined) return;
    const guarded = { ...refOf(child.pid), isGroup };
    const changed = (): void => this.#order({ kind: "guard", processes: [...this.#guarded] });
    this.#guarded.add(guarded);
    changed();
    child.once("exit", () => this.#guarded.delete(guarded) && changed());
  }
  /** Resolves when nothing is left. */
  async end(): Promise<void> {
    this.#order({ kind: "done" });
    if (this.#child.connected) this.#child.disconnect();
    await waitForEnd(this.#child);
    if (this.#child.exitCode === 0 || this.#directory === "") return;
    this.#out.complain(warn(this.#out.errorStyle, `${this.#directory} could not be removed; a later run tries again`));
  }

  #order(order: CleanupRequest): void {
    if (this.#child.connected) this.#child.send(order, () => {});
  }
  #next<Kind extends CleanupEvent["kind"]>(kind: Kind): Promise<Extract<CleanupEvent, { readonly kind: Kind }>> {
    return new Promise((resolve, reject) => {
      this.#child.on("message", (event: CleanupEvent) => {
        if (event.kind === kind) resolve(event as Extract<CleanupEvent, { readonly kind: Kind }>);
        if (event.kind === "failed") reject(new CliError(event.code, event.message, { fix: event.fix }));
      });
      const fix = "check that the temporary directory (TMPDIR) exists, can be written to, and has room";
      void waitForEnd(this.#child).then(() =>
        reject(new CliError("TE0003", "the process that keeps the temporary directory has ended", { fix })),
      );
    });
  }
}
