import { isRemovedMaster, listLiveMasters, listLiveProcesses, logPath } from "../../cluster/directory/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
import { OperationError } from "../base/index.ts";
import { requireClusterFile } from "./view.ts";

/**
 * Tracks the background processes that one CLI command has started, by their names in cluster.json, so that the command
 * can fail if one of them exits early.
 */
export class StartedProcesses {
  readonly #dataDir: string;
  readonly #names = new Set<string>();
  readonly #failed = new Set<string>();
  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  add(...names: readonly string[]): void {
    for (const name of names) this.#names.add(name);
  }
  /** Marks a process that has reported a failure, but may not have exited yet. */
  addFailed(name: string): void {
    this.add(name);
    this.#failed.add(name);
  }

  /** Throws if any of the processes has exited or failed. */
  throwIfAnyExited(): void {
    const file = requireClusterFile(this.#dataDir);
    const runningNames = new Set([...listLiveMasters(file), ...listLiveProcesses(file)].map(({ name }) => name));
    // Ignore removed masters, which exit deliberately when they discover the removal at startup.
    const expectedNames = [...this.#names].filter((name) => !isRemovedMaster(this.#dataDir, name));
    const exitedNames = expectedNames.filter((name) => this.#failed.has(name) || !runningNames.has(name));
    if (exitedNames.length === 0) return;
    throw exitedAfterStartError(this.#dataDir, exitedNames);
  }
}

export function exitedAfterStartError(dataDir: string, names: readonly string[]): OperationError {
  const logs = names.map((name) => shellQuote(logPath(dataDir, name)));
  return new OperationError("processEnded", `${names.join(", ")} exited after starting`, { fix: `see ${logs.join(" and ")}` });
}
