import { whyNotInstalled } from "../../cluster/processes/index.ts";
import { OperationError } from "../base/index.ts";
import { throwIfDiskFull } from "./data-directory.ts";

/** Call this before a process is stopped for a restart. It throws if this machine could not start `program` again. */
export function throwIfCannotStartAgain(dataDir: string, program?: string): void {
  const why = whyNotInstalled(program);
  if (why !== undefined) throw new OperationError("startFailed", why, { fix: "install it again, then repeat the command" });
  throwIfDiskFull(dataDir);
}
