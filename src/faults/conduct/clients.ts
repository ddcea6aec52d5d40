import { type ClientEvent, type ClientsReport, type FaultView, isWriteError, type Side, type WatchView } from "../table/index.ts";
import { MisconductDetector } from "./conduct.ts";
import type { Misconduct } from "./misconduct.ts";

// Merges the reports of the masters (control-plane processes) about client activity into one summary for each user, which
// the CLI and the dashboard show. A summary includes the client's misconduct: incorrect API use, such as retrying without backoff.

/** Summarizes one user of the cluster across all masters. */
export interface ClientView {
  readonly user: string;
  /** Lists the APIs that the user called. A `Side` is "api" for the Kubernetes API, or "store" for the store's etcd API. */
  readonly sides: readonly Side[];
  readonly reads: number;
  readonly writes: number;
  readonly failedWrites: number;
  /** This is absent if the user only has open watches. */
  readonly lastSeenMs?: number;
  readonly watches: readonly (WatchView & { readonly master: string })[];
  /** The faults that have been injected into this user's requests to test the client. */
  readonly faults: readonly FaultView[];
  /** Holds the latest misconduct for each rule and resource, and how often it occurred. */
  readonly conduct: readonly (Misconduct & { readonly count: number })[];
}

export interface ClientsView {
  /** The counts and the misconduct cover the period since this time. It is absent if clients are not being observed. */
  readonly sinceMs?: number;
  /**
   * The names of the masters that did not report. If there are any, no misconduct is reported, because the record of
   * what each client has received is incomplete.
   */
  readonly unknown: readonly string[];
  /** The number of open watches that are not listed, because a report has room for only a limited number of watches. */
  readonly watchesLeftOut: number;
  readonly clients: readonly ClientView[];
}

export interface MasterReport {
  readonly master: string;
  /** Holds one report for each API that the master serves, or is undefined if the master did not respond. */
  readonly reports: readonly ClientsReport[] | undefined;
}

/** Merges the copies of an injected fault that is set on several masters. */
export function mergeFaults(faults: readonly FaultView[]): readonly FaultView[] {
  const faultsById = new Map(faults.map((fault) => [fault.id, fault]));
  return [...faultsById.values()].map(({ isTotal: _, ...fault }) => ({
    ...fault,
    hits: sumHits(faults.filter(({ id }) => id === fault.id)),
  }));
}

/** Counts the requests that a fault affected. Masters that share a counter each report its total, which must count only once. */
function sumHits(copies: readonly FaultView[]): number {
  let sharedHits = 0;
  let separateHits = 0;
  for (const { isTotal, hits } of copies) {
    if (isTotal) sharedHits = Math.max(sharedHits, hits);
    else separateHits += hits;
  }
  return sharedHits + separateHits;
}

export function summarizeClients(masters: readonly MasterReport[]): ClientsView {
  const reports = masters.flatMap(({ master, reports: masterReports = [] }) => masterReports.map((report) => ({ master, ...report })));
  const unresponsiveMasters = masters.filter((entry) => entry.reports === undefined).map(({ master }) => master);

  // Before the last master began recording, the record of what clients were sent is incomplete.
  const sinceMs = Math.max(...reports.map((report) => report.sinceMs ?? Number.POSITIVE_INFINITY));
  const events = reports.flatMap((report) => report.events.filter(({ atMs }) => atMs >= sinceMs)).sort((a, b) => a.atMs - b.atMs);
  const detector = new MisconductDetector();
  const misconduct = unresponsiveMasters.length > 0 ? [] : events.flatMap((event) => detector.check(event) ?? []);

  const watches = reports.flatMap((report) => report.watches.map((watch) => ({ ...watch, master: report.master })));
  const faults = mergeFaults(reports.flatMap((report) => report.faults));
  const users = [...new Set([...events, ...watches, ...faults].map(({ user }) => user))].sort();
  const clients = users.map((user) => {
    const ofUser = <T extends { readonly user: string }>(all: readonly T[]): readonly T[] => all.filter((item) => item.user === user);
    return summarizeClient(user, ofUser(events), {
      watches: ofUser(watches),
      faults: ofUser(faults),
      conduct: summarizeMisconduct(ofUser(misconduct)),
    });
  });
  const watchesLeftOut = reports.reduce((sum, report) => sum + report.watchesLeftOut, 0);
  return { ...(Number.isFinite(sinceMs) && { sinceMs }), unknown: unresponsiveMasters, watchesLeftOut, clients };
}

function summarizeClient(
  user: string,
  events: readonly ClientEvent[],
  details: Pick<ClientView, "watches" | "faults" | "conduct">,
): ClientView {
  const writes = events.filter((event) => event.kind === "write");
  const lastSeenMs = events.at(-1)?.atMs;
  return {
    user,
    sides: [...new Set([...events, ...details.watches, ...details.faults].map(({ side }) => side))].sort(),
    reads: events.filter(({ kind }) => kind === "read").length,
    writes: writes.length,
    failedWrites: writes.filter(isWriteError).length,
    ...(lastSeenMs !== undefined && { lastSeenMs }),
    ...details,
  };
}

export function summarizeMisconduct(misconduct: readonly Misconduct[]): ClientView["conduct"] {
  const latest = new Map<string, ClientView["conduct"][number]>();
  for (const item of misconduct) {
    const key = `${item.rule} ${item.resource}`;
    latest.set(key, { ...item, count: (latest.get(key)?.count ?? 0) + 1 });
  }
  return [...latest.values()];
}
