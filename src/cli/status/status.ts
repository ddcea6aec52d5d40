import { type ClusterView, verdictOf } from "../../cluster/members/index.js";
import { findEarliestExpiry, futureNotBefore } from "../../cluster/pki/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { observeWholeCluster } from "../../operations/observe/index.js";
import { EXIT, type ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { type StatusView, statusJson, statusText, statusWide } from "../printers.js";
import { dataDirOf } from "../resolve.js";

export interface StatusFlags {
  readonly output?: "json" | "yaml" | "wide" | "name" | "text";
  readonly dataDir?: string;
}

/** One screen: members, leader, faults, and how many more may fail. */
export async function status(flags: StatusFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const dates = {
    certificatesExpire: findEarliestExpiry(dataDir)?.toISOString(),
    certificatesInvalidUntil: futureNotBefore(dataDir)?.toISOString(),
  };
  const view = { ...(await observeWholeCluster(dataDir)), ...omitUndefined(dates) };
  const clusterNodes = flags.output === "name" ? undefined : await listNodes(dataDir, view);
  out.print(await statusIn(flags.output ?? "text", { ...view, clusterNodes }, out));
  return verdictOf(view) === "quorum" ? EXIT.done : EXIT.quorumLost;
}

async function listNodes(dataDir: string, view: ClusterView): Promise<StatusView["clusterNodes"]> {
  if (verdictOf(view) === "stopped" || view.file.spec.masters.every((m) => m.apiUrl === undefined)) return undefined;
  return (await import("../../operations/observe/api/index.js")).listNodeVersions(dataDir, view).catch(() => null);
}

async function statusIn(format: NonNullable<StatusFlags["output"]>, view: StatusView, out: Out): Promise<string> {
  switch (format) {
    case "json":
      return JSON.stringify(statusJson(view), undefined, 2);
    case "yaml":
      return (await import("../yaml.js")).stringify(statusJson(view)).trimEnd();
    case "name":
      return view.members.map((m) => m.name).join("\n");
    case "wide":
      return statusWide(out.style, view);
    case "text":
      return statusText(out.style, view);
  }
}
