import { type ClusterView, listAlarms, observeFailedNodes, pause, servesApi, verdictOf } from "../../cluster/members/index.ts";
import { findEarliestExpiry, futureNotBefore } from "../../cluster/pki/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { observeWholeCluster } from "../../operations/observe/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { TOP_PERIOD_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { type StatusView, statusJson, statusText, statusWide } from "../printers.ts";
import { dataDirOf } from "../resolve.ts";
import { listenForInterrupt } from "../signals.ts";

export interface StatusFlags {
  readonly output?: "json" | "yaml" | "wide" | "name" | "text";
  readonly dataDir?: string;
  readonly watch?: boolean;
}

/** One screen: members, leader, faults, and how many more may fail. */
export async function status(flags: StatusFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  if (!flags.watch) {
    const { text, code } = await readStatus(dataDir, flags, out);
    out.print(text);
    return code;
  }
  const interrupted = listenForInterrupt();
  const isScreen = out.isTty && ["text", "wide"].includes(flags.output ?? "text");
  for (let shown: string | undefined; !interrupted.aborted; await pause(TOP_PERIOD_MS)) {
    const { text } = await readStatus(dataDir, flags, out);
    if (text === shown) continue;
    if (isScreen) process.stdout.write("\u001b[2J\u001b[H");
    else if (shown !== undefined && flags.output !== "json") out.print(flags.output === "yaml" ? "---" : "");
    out.print(text);
    shown = text;
  }
  return EXIT.interrupted;
}

async function readStatus(dataDir: string, flags: StatusFlags, out: Out): Promise<{ readonly text: string; readonly code: ExitCode }> {
  const dates = {
    certificatesExpire: findEarliestExpiry(dataDir)?.toISOString(),
    certificatesInvalidUntil: futureNotBefore(dataDir)?.toISOString(),
  };
  const view = { ...(await observeWholeCluster(dataDir)), ...omitUndefined(dates) };
  const text = await statusIn(flags.output ?? "text", flags.output === "name" ? view : await withApi(dataDir, view), out);
  if (verdictOf(view) !== "quorum") return { text, code: EXIT.quorumLost };
  return { text, code: listAlarms(view).length === 0 ? EXIT.done : EXIT.notReady };
}

async function withApi(dataDir: string, view: ClusterView): Promise<StatusView> {
  if (verdictOf(view) === "stopped" || !servesApi(view)) return view;
  const { observeNodes, withApiState } = await import("../../operations/observe/api/index.ts");
  const [probed, clusterNodes, hollowNodes] = await Promise.all([
    withApiState(dataDir, view),
    observeNodes(dataDir, view),
    observeFailedNodes(dataDir, view.file),
  ]);
  return { ...probed, clusterNodes, hollowNodes };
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
