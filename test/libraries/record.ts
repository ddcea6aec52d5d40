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

/** What one watcher's own list proves. */
export interface WatcherRecord {
  readonly client: string;
  readonly scope: string;
  /** It was given every master, or the shared address. */
  readonly canFailOver: boolean;
  readonly received: number;
  readonly repeated: number;
  /** Changes that neither an event nor a read gave it, although it got later ones. */
  readonly skipped: readonly Change[];
  /** The runs of consecutive changes among them. Each comes from one resumption. */
  readonly holes: number;
  /** Changes after its last receipt. They might still have come. */
  readonly pending: readonly Change[];
  /** It did not catch up after the last kill. */
  readonly isDeaf: boolean;
  /** From the acknowledgement of a write to the event or the read that gave it to the watcher. */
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

/** Compares a watcher's list with the changes of its scope. */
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
