export type Side = "store" | "api";

/** A change that was committed. */
export interface Change {
  /** The key prefix or the namespace. */
  readonly scope: string;
  readonly key: string;
  readonly kind: "put" | "delete";
  readonly revision: number;
  /** Absent if the response to the write was lost. */
  readonly acknowledgedMs?: number | undefined;
}

/** A line of a client's output. */
export interface Receipt {
  readonly kind: "put" | "delete" | "list";
  readonly revision: number;
  readonly key: string;
  readonly atMs: number;
}

/** The result of comparing what one watcher received with the committed changes. */
export interface WatcherRecord {
  readonly client: string;
  readonly scope: string;
  /** Whether the watcher was given all masters' endpoints, or their shared address. */
  readonly canFailOver: boolean;
  readonly received: number;
  readonly repeated: number;
  /** Changes that the watcher received in neither an event nor a list, although it received later ones. */
  readonly skipped: readonly Change[];
  /** The number of runs of consecutive skipped changes. Each run comes from one resumption of the watch. */
  readonly holes: number;
  /** Changes after the last one that the watcher received. They might still have arrived. */
  readonly pending: readonly Change[];
  /** Whether the watcher failed to catch up after the last kill. */
  readonly isDeaf: boolean;
  /** The longest delay between the acknowledgement of a write and the event or list that delivered it. */
  readonly longestGapMs: number;
}

export function parseReceipt(line: string): Receipt & { readonly watcher: number } {
  const [watcher, atMs, kind, revision, key = ""] = line.split(" ");
  if (kind !== "put" && kind !== "delete" && kind !== "list") throw new Error(`a client printed: ${line}`);
  return { watcher: Number(watcher), atMs: Number(atMs), kind, revision: Number(revision), key };
}

export const lastRevision = (receipts: readonly Receipt[]): number => receipts.reduce((last, { revision }) => Math.max(last, revision), 0);

const identify = ({ kind, revision, key }: Receipt | Change): string => `${kind} ${revision} ${key}`;

/** A read does not count if a later event came before it: it repairs the state, but the change was skipped until then. */
function findCoveringList(receipts: readonly Receipt[], change: Change): Receipt | undefined {
  const next = receipts.find(({ revision }) => revision >= change.revision);
  return next?.kind === "list" ? next : undefined;
}

/** Compares what a watcher received with the committed changes of its scope. */
export function compareWithHistory(receipts: readonly Receipt[], history: readonly Change[]) {
  const events = receipts.filter(({ kind }) => kind !== "list");
  const firstReceipts = new Map(events.toReversed().map((event) => [identify(event), event]));
  const last = lastRevision(receipts);
  const missing: Change[] = [];
  let longestGapMs = 0;
  for (const change of history) {
    const receipt = firstReceipts.get(identify(change)) ?? findCoveringList(receipts, change);
    if (receipt === undefined) missing.push(change);
    else longestGapMs = Math.max(longestGapMs, receipt.atMs - (change.acknowledgedMs ?? receipt.atMs));
  }
  const skipped = new Set(missing.filter(({ revision }) => revision < last));
  return {
    received: events.length,
    repeated: events.length - firstReceipts.size,
    skipped: [...skipped],
    holes: history.filter((change, i) => skipped.has(change) && !skipped.has(history[i + 1] as Change)).length,
    pending: missing.filter(({ revision }) => revision >= last),
    longestGapMs,
  };
}

/** One watcher is pinned to each master, so that every kill breaks a watch. Two more can fail over, and share their keys. */
export const listScopes = (client: string, side: Side): readonly string[] =>
  ["m1", "m2", "m3", "any", "any"].map((name) => (side === "api" ? `${client}-${name}` : `${client}/${name}/`));
