import { type AcknowledgedChange, ChangeIndex } from "./change-index.ts";
import type { ChangesPage, RevisionRange } from "./changes.ts";

// Detects lost writes during a chaos test, which kills, pauses and partitions masters (control-plane processes). The masters record each
// write that they acknowledge to a client, with its revision. The audit counts such a write as lost in two cases:
// - The write is missing from a master's history, which is the sequence of changes that a watch on that master returns.
// - A later write to the same key was acknowledged with the same revision.

const PAGE_REVISIONS_MAX = 10_000;
/** At most this many writes can wait for their first check. */
const PENDING_MAX = 1_000_000;
const EXAMPLES_MAX = 10;
/** Reported instead of a master's name if the evidence of a loss is a reused revision, rather than a gap in one history. */
const NO_PARTICULAR_MASTER = "any master";

interface AuditedWrite extends AcknowledgedChange {
  readonly resource: string;
}
export interface AuditResult {
  /** The number of acknowledged writes that were lost. */
  readonly lost: number;
  /** Some of the lost writes. `master` is the first master whose history did not have the write, or else `NO_PARTICULAR_MASTER`. */
  readonly examples: readonly (AuditedWrite & { readonly master: string })[];
  /** This is empty if every write could be checked. */
  readonly uncheckedReasons: readonly string[];
}

/**
 * Identifies a write by its revision and by what it changed. `side` is "api" for a write through the Kubernetes API, where `resource`
 * and `name` identify the object. Otherwise the write was an etcd call, and `name` is the etcd key.
 */
const toWriteKey = ({ side, resource, name, revision }: AuditedWrite): string => `${revision} ${side === "api" ? resource : ""} ${name}`;

/**
 * A store that loses its newest writes assigns their revisions again. For example, it loses a put of key A at revision 7, and the next
 * put of A also gets revision 7. The history then seems to contain the lost put, and only the two acknowledgments reveal the loss.
 */
function* findWritesWithReusedRevision(writes: readonly AuditedWrite[]): Generator<AuditedWrite> {
  const latest = new Map<string, AuditedWrite>();
  for (const write of writes) {
    const existing = latest.get(toWriteKey(write));
    if (existing !== undefined) yield existing;
    latest.set(toWriteKey(write), write);
  }
}

/**
 * Reads a range of revisions from one master's history. The result must include all writes that were acknowledged
 * before the call.
 */
type ReadHistory = (master: string, range: RevisionRange) => Promise<ChangesPage>;

/**
 * Verifies that acknowledged writes are in each master's history. Compaction removes old history, so the audit cannot wait until the
 * test ends. It works in rounds instead, one for each call of `check`.
 *
 * A verified write can still be lost later, so each round checks both the new writes and those of the previous round. Older writes need
 * no recheck, because data loss truncates a log from the end: if the previous round's writes are still present, so are all earlier ones.
 */
export class WriteAudit {
  readonly #masters: readonly string[];
  readonly #readHistory: ReadHistory;
  readonly #examples: AuditResult["examples"][number][] = [];
  readonly #uncheckedReasons = new Set<string>();
  #pending: AuditedWrite[] = [];
  #lastVerified = new Set<AuditedWrite>();
  #lostCount = 0;
  /** Counts the finished calls of `check`. */
  rounds = 0;

  constructor(masters: readonly string[], read: ReadHistory) {
    this.#masters = masters;
    this.#readHistory = read;
  }

  get result(): AuditResult {
    return { lost: this.#lostCount, examples: this.#examples, uncheckedReasons: [...this.#uncheckedReasons] };
  }
  /**
   * Queues the writes of one request for the next round, without duplicates. Duplicates arise because the masters record only the start of
   * a long key, so that two keys in one transaction can look the same. They would be mistaken for a reused revision.
   */
  add(changes: readonly AuditedWrite[]): void {
    if (this.#pending.length < PENDING_MAX) this.#pending.push(...new Map(changes.map((write) => [toWriteKey(write), write])).values());
    else this.#uncheckedReasons.add(`more than ${PENDING_MAX} writes arrived between two checks`);
  }

  async check(): Promise<void> {
    const newWrites = this.#pending;
    this.#pending = [];
    const writes = [...this.#lastVerified, ...newWrites].sort((a, b) => a.revision - b.revision);

    const masterByLostWrite = new Map<AuditedWrite, string>();
    const markLost = (write: AuditedWrite, master: string): void => {
      if (!masterByLostWrite.has(write)) masterByLostWrite.set(write, master);
    };
    for (const master of this.#masters) {
      try {
        for await (const write of this.#findMissing(master, writes)) markLost(write, master);
      } catch (error) {
        this.#uncheckedReasons.add(`the history of ${master} could not be read: ${(error as Error).message}`);
      }
    }
    for (const write of findWritesWithReusedRevision(writes)) markLost(write, NO_PARTICULAR_MASTER);

    this.rounds++;
    this.#lostCount += masterByLostWrite.size;
    for (const [write, master] of masterByLostWrite) if (this.#examples.length < EXAMPLES_MAX) this.#examples.push({ ...write, master });

    // A round without new writes passes the previous round's writes on, so that the next round has something to recheck.
    const writesToRecheck = newWrites.length > 0 ? newWrites : writes;
    this.#lastVerified = new Set(writesToRecheck.filter((write) => !masterByLostWrite.has(write)));
  }

  /** Reads the master's history page by page, and yields the writes that it lacks. `writes` must be sorted by revision. */
  async *#findMissing(master: string, writes: readonly AuditedWrite[]): AsyncGenerator<AuditedWrite> {
    for (let remaining = writes; remaining[0] !== undefined;) {
      const from = remaining[0].revision;
      const to = Math.min(from + PAGE_REVISIONS_MAX - 1, remaining.at(-1)?.revision ?? from);
      const page = await this.#readHistory(master, { from, to });
      // If the range has been compacted, `page.revision` is the compaction's revision, and the writes up to it cannot be checked.
      const end = page.kind === "compacted" ? Math.max(from, page.revision) : (page.endsAt ?? to);
      const writesInPage = remaining.slice(0, remaining.findLastIndex(({ revision }) => revision <= end) + 1);
      remaining = remaining.slice(writesInPage.length);
      if (page.kind === "changes") {
        const log = new ChangeIndex(page.changes);
        yield* writesInPage.filter((write) => !log.has(write));
      } else {
        const wereAllCheckedBefore = writesInPage.every((write) => this.#lastVerified.has(write));
        if (!wereAllCheckedBefore) this.#uncheckedReasons.add("some writes were compacted before they were checked");
      }
    }
  }
}
