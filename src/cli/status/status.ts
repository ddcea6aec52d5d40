import { type ClusterView, listAlarms, servesApi, verdictOf } from "../../cluster/members/index.ts";
import { findEarliestExpiry, futureNotBefore } from "../../cluster/pki/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { observeWholeCluster } from "../../operations/observe/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { type StatusView, statusJson, statusText, statusWide } from "../printers.ts";
import { dataDirOf } from "../resolve.ts";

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
  out.print(await statusIn(flags.output ?? "text", flags.output === "name" ? view : await withApi(dataDir, view), out));
  if (verdictOf(view) !== "quorum") return EXIT.quorumLost;
  return listAlarms(view).length === 0 ? EXIT.done : EXIT.notReady;
}

async function withApi(dataDir: string, view: ClusterView): Promise<StatusView> {
  if (verdictOf(view) === "stopped" || !servesApi(view)) return view;
  const { observeNodes, withApiState } = await import("../../operations/observe/api/index.ts");
  const [probed, clusterNodes] = await Promise.all([withApiState(dataDir, view), observeNodes(dataDir, view)]);
  return { ...probed, clusterNodes };
}

async function statusIn(format: NonNullable<StatusFlags["output"]>, view: StatusView, out: Out): Promise<string> {
  switch (format) {
    case "json":
      return JSON.stringify(statusJson(view), undefined, 2);
    case "yaml":
      return (await import("../yaml.ts")).stringify(statusJson(view)).trimEnd();
    case "name":
      return view.members.map((m) => m.name).join("\n");
    case "wide":
      return statusWide(out.style, view);
    case "text":
      return statusText(out.style, view);
  }
}
