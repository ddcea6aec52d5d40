import { describeClientFault, observeClients } from "../../cluster/members/index.ts";
import type { ClientsView, ClientView } from "../../faults/conduct/index.ts";
import { formatShortDuration } from "../../faults/table/index.ts";
import { toOneLine } from "../../lib/base/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { formatAge } from "../printers.ts";
import { bad, type Style, table, warn } from "../style.ts";
import { observeRunningCluster } from "./faults.ts";

export interface ClientsFlags {
  readonly dataDir?: string;
  readonly output?: "text" | "json";
}

/**
 * Implements `trimast clients`, which lists the cluster's clients with their requests, watches and injected faults. It also shows how
 * they misuse the API, for example by retrying without backoff.
 */
export async function clients(flags: ClientsFlags, out: Out): Promise<ExitCode> {
  const cluster = await observeRunningCluster(flags);
  const view = await observeClients(cluster.view);
  out.print(flags.output === "json" ? JSON.stringify(view, undefined, 2) : formatClients(out.style, view));
  return EXIT.done;
}

function formatClients(style: Style, view: ClientsView): string {
  const { sinceMs = Date.now(), unknown: mastersWithoutReport } = view;
  const notes = view.clients.flatMap((client) => formatFaultsAndMisuse(style, client));
  // API misuse can only be detected if every master (control-plane process) has reported what it sent to its clients.
  if (mastersWithoutReport.length > 0)
    notes.push(warn(style, `cannot check the clients for API misuse: no report from ${mastersWithoutReport.join(",")}`));

  return [
    formatTable(view.clients),
    "",
    ...notes,
    `    counted for ${formatAge(Math.max(0, Date.now() - sinceMs))}; counting stops 10 minutes after the last query or fault`,
  ].join("\n");
}

const formatFaultsAndMisuse = (style: Style, { user, faults, conduct: misuses }: ClientView): readonly string[] => [
  ...faults.map((fault) => warn(style, toOneLine(describeClientFault(fault)))),
  ...misuses.map(({ text, count }) => bad(style, toOneLine(`${user} ${text}${count > 1 ? ` (${count} times)` : ""}`))),
];

function formatTable(clientViews: readonly ClientView[]): string {
  if (clientViews.length === 0) return "  no client has an open watch, or has made a request since counting began";
  // The column "OF" says whether the user is a client of the Kubernetes API, of the store, or of both.
  return table([["USER", "OF", "WATCHES", "LAG", "READS", "WRITES", "FAILED"], ...clientViews.map(toTableRow)]);
}

function toTableRow({ user, sides, watches, reads, writes, failedWrites }: ClientView): readonly string[] {
  const lagMs = Math.max(0, ...watches.map((watch) => watch.lagMs));
  const behind = Math.max(0, ...watches.map(({ revisionsBehind = 0 }) => revisionsBehind));
  const servers = sides.map((side) => (side === "api" ? "API" : side)).join(", ");
  return [
    toOneLine(user),
    servers,
    String(watches.length),
    lagMs === 0 ? "-" : `${formatShortDuration(lagMs)}${behind > 0 ? `, ${pluralize(behind, "revision")}` : ""}`,
    String(reads),
    String(writes),
    String(failedWrites),
  ];
}
