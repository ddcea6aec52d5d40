import type { MisconductRule } from "../conduct/index.ts";
import type { Side } from "../table/index.ts";

// Lists every mistake that `trimast run --chaos` can find. One mistake has one kind, and the strength of the evidence only sets its level.

/** A setting that the advice names in the words of the client's library. */
export type Setting = "pings" | "leader" | "deadline";

interface Row {
  /** This is the change that fixes the mistake. */
  readonly advice: string | Readonly<Record<Side, string>>;
  readonly settings?: readonly Setting[];
  /** The kind was looked for only if one of these faults, or a resumed watch, was judged. By default, any fault will do. */
  readonly needs?: readonly string[] | "a resumed watch";
  /** `--always` answers this kind too, and not only `--check`. */
  readonly concernsLocks?: true;
  /** A test suite closes and opens watches on purpose, so this kind is only shown for it. */
  readonly concernsWatches?: true;
  /** If the user has named this fault by itself, its typical finding needs an answer even as an observation. */
  readonly typicalOf?: string;
  /** This broader name selects the kind too. */
  readonly partOf?: "lease expired";
  /** No flag can let such a finding pass. */
  readonly alwaysFails?: true;
}

export type KindRow = Row & { readonly question: "served" | "data" | "checks" };

const RESUME = "resume after the last event received; after a compaction or a 410, read again and watch from that read's revision";
const FAILOVERS = ["long-kill", "long-pause", "long-cut"];

/** The cause of an outage carries the advice, and is the name by which flags select it. */
const CAUSES = {
  "one endpoint": {
    advice: { store: "list all endpoints", api: "use the address in KUBECONFIG, which leads to any master" },
    needs: ["long-kill"],
  },
  "no deadline": { advice: "set a deadline on each call, and reconnect when it passes", settings: ["deadline"], needs: ["long-pause"] },
  "long wait": {
    advice: "set a shorter deadline on each call, move to the next endpoint when it passes, and reopen a silent or ended watch soon",
    settings: ["deadline"],
  },
  "no pings": {
    advice: { store: "turn on gRPC keep-alive pings", api: "turn on HTTP/2 pings, or reconnect when a watch outlives its timeout" },
    settings: ["pings"],
    needs: ["long-pause"],
  },
  "no leader required": {
    advice: "require a leader, and move to the next endpoint on an error",
    settings: ["leader"],
    needs: ["long-cut"],
  },
  "stalled calls": {
    advice: {
      store: "repeat a failed call at another endpoint, require a leader, and turn on keep-alive pings",
      api: "close a connection after a timeout",
    },
    settings: ["leader", "pings"],
    needs: ["long-pause", "long-cut"],
  },
  "no failover": { advice: "move to the next endpoint after an error or a timeout", needs: FAILOVERS },
} as const satisfies Record<string, Row>;

/** Was the client served? */
const SERVED = {
  "error exit": { advice: "look up the reason in its log; a server may exit on purpose, as when it loses its Lease" },
  "gave up": { advice: "keep retrying, with a capped backoff", needs: [...FAILOVERS, "majority-down", "all-down", "overload"] },
  "no takeover": { advice: "let each standby wait for the lock, and ask for it again after an error", needs: ["kill@holder"] },
  outage: { advice: "look up the errors of these calls in the client's log, and repeat a failed call at another endpoint" },
} as const satisfies Record<string, Row>;

/** Was its data right? */
const DATA = {
  skipped: { advice: RESUME, needs: "a resumed watch", concernsWatches: true },
  "unclear watch": { advice: "give each watcher keys or a service of its own, and read all of its keys again", concernsWatches: true },
  repeated: {
    advice: {
      store: "unless a repetition is harmless, resume at the last event's revision plus one",
      api: "unless a repetition is harmless, resume with the last event's resourceVersion",
    },
    needs: "a resumed watch",
  },
  deaf: {
    advice: "reopen a watch whenever it ends, and read again first if it ended with a compaction or a 410",
    needs: "a resumed watch",
    concernsWatches: true,
  },
  "ignored compaction": {
    advice: "read again after a compaction or a 410, and watch from that read's revision",
    needs: ["compaction"],
    concernsWatches: true,
  },
  "stale reads": { advice: "use linearizable reads if the result must be current", needs: ["cut", "cut-leader", "long-cut"] },
  "deleted unseen": { advice: "delete with the object's UID as a precondition" },
  "overwrote unseen": { advice: "update with the resourceVersion that was read" },
  "duplicate write": {
    advice: {
      store: "unless a repetition is harmless, write in a transaction that compares a revision",
      api: "unless a repetition is harmless, use a fixed name or a resourceVersion",
    },
    needs: ["lost-response"],
    typicalOf: "lost-response",
  },
  "no backoff": { advice: "wait between retries, with exponential backoff", needs: ["overload", "majority-down"] },
  "unfenced write": {
    advice: {
      store: "write in a transaction that compares the lock key's create revision",
      api: "stop writing before the Lease's duration has passed without a renewal",
    },
    needs: ["lease-loss"],
  },
  "two holders": {
    advice: "stop the work as soon as the lease cannot be renewed, or fence it with the lock's revision",
    needs: ["lease-loss"],
    concernsLocks: true,
  },
  "lock not released": {
    advice: "the cluster cannot see whether its work went on; check that with --always or --check",
    needs: ["lease-loss"],
  },
  "keep-alive not reopened": { advice: "reopen the keep-alive stream whenever it ends", partOf: "lease expired" },
  "lease expired": { advice: "take a new lease when one has expired, and move to the next endpoint when a renewal gets no response" },
  "lost write": { advice: "unless the command has changed the masters' files, report this as a bug of Trimast", alwaysFails: true },
} as const satisfies Record<string, Row>;

/** Do the user's own checks hold? */
const CHECKS = { check: { advice: "see the check's output for what went wrong", alwaysFails: true } } as const satisfies Record<
  string,
  Row
>;

const ROWS = { ...CAUSES, ...SERVED, ...DATA, ...CHECKS };

export type OutageCause = keyof typeof CAUSES;
export type FindingName = keyof typeof ROWS;
export type FindingKind = Exclude<FindingName, OutageCause>;
export const FINDING_NAMES = Object.keys(ROWS) as readonly FindingName[];

export const nameOf = ({ kind, cause }: { readonly kind: FindingKind; readonly cause?: OutageCause | undefined }): FindingName =>
  cause ?? kind;
export const rowOf = (name: FindingName): KindRow => ({
  ...ROWS[name],
  question: name in DATA ? "data" : name in CHECKS ? "checks" : "served",
});
/** Flags and reports write a name with hyphens. */
export const toKindFlag = (name: FindingName): string => name.replaceAll(" ", "-");

/** A broken rule of conduct is the proof of one of these mistakes. A client may receive events twice on purpose, so that is only observed. */
export const KIND_OF_RULE: Readonly<Record<MisconductRule, readonly [FindingKind, "failure" | "observation"]>> = {
  "deleted unseen": ["deleted unseen", "failure"],
  "overwrote unseen": ["overwrote unseen", "failure"],
  "wrote without its Lease": ["unfenced write", "failure"],
  "resumed too early": ["repeated", "observation"],
  "resumed too late": ["skipped", "failure"],
  "retried without waiting": ["no backoff", "failure"],
};
