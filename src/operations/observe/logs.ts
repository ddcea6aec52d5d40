import { existsSync } from "node:fs";
import { type LogLine, logPath, tailLog } from "../../cluster/directory/index.ts";
import { findHollowNodes } from "../../cluster/members/index.ts";
import { OperationError } from "../base/index.ts";
import { parseMasterNames } from "./names.ts";
import { requireClusterFile } from "./view.ts";

/** Returns a function that reads what the named masters, or all, have logged since its last call, ordered by time. */
export function openMasterLogs(dataDir: string, names: readonly string[]): () => readonly LogLine[] {
  const file = requireClusterFile(dataDir);
  const { spec } = file;
  const [node] = findHollowNodes(file, names) ?? [];
  if (node !== undefined)
    throw new OperationError("noSuchMaster", `${node.name} is a hollow node, which has no log of its own`, {
      fix: `trimast kubectl describe node ${node.name}; the process that simulates it logs to ${logPath(dataDir, node.processName)}`,
    });
  const masters = names.length === 0 ? spec.masters.map(({ name }) => name) : [...new Set(parseMasterNames(spec, names))];
  const withoutLog = masters.filter((name) => !existsSync(logPath(dataDir, name)));
  if (withoutLog.length === masters.length || (names.length > 0 && withoutLog.length > 0))
    throw new OperationError("wrongMasterState", `${dataDir} has no log of ${withoutLog.join(", ")}`, {
      fix: "a master that was started by hand or as a service logs to its standard error: see its terminal, or journalctl on its machine",
    });
  const tails = masters.map((name) => tailLog(name, logPath(dataDir, name)));
  return () => tails.flatMap((read) => read()).sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time));
}
