import { whyNotInstalled } from "../../cluster/processes/index.js";
import { OperationError } from "../base/index.js";
import { throwIfDiskFull } from "./data-directory.js";

/** Call this before a process is stopped for a restart. It throws if this machine could not start `program` again. */
export function throwIfCannotStartAgain(dataDir: string, program?: string): void {
  const why = whyNotInstalled(program);
  if (why !== undefined) throw new OperationError("startFailed", why, { fix: "install it again, then repeat the command" });
  throwIfDiskFull(dataDir);
}
