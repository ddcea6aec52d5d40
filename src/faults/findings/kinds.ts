import type { Side } from "../table/index.js";

// Lists what `trimast run --chaos` can find out about a client, apart from its resumed watches and its conduct.

/** Maps each kind of finding to the change that fixes it. Some advice differs between the Kubernetes API and the store. */
const ADVICE = {
  "one endpoint": { store: "list all endpoints", api: "use the address in KUBECONFIG, which leads to any master" },
  "no deadline": "set a deadline on each call, and reconnect when it passes",
  "long wait": "set a shorter deadline on each call, move to the next endpoint when it passes, and reopen a silent or ended watch soon",
  "no pings": { store: "turn on gRPC keep-alive pings", api: "turn on HTTP/2 pings, or reconnect when a watch outlives its timeout" },
  "no leader required": "require a leader (the metadata hasleader: true), and move to the next endpoint on an error",
  "no failover": "move to the next endpoint after an error or a timeout",
  "stalled calls": {
    store: "require a leader (the metadata hasleader: true), turn on keep-alive pings, and avoid an endpoint after a timeout",
    api: "close a connection after a timeout",
  },
  "not told apart": "start one process in the command, and set their number with --replicas",
  "two holders": "stop the work as soon as the lease cannot be renewed, or fence it with the lock's revision",
  "lock not released": "the cluster cannot see whether its work went on; check that with --always or --check",
  "stale reads": "use linearizable reads if the result must be current",
  "ignored compaction": "read again after a compaction or a 410, and watch from that read's revision",
  "resumes early": { store: "resume at the last event's revision plus one", api: "resume with the last event's resourceVersion" },
  "gave up": "keep retrying, with a capped backoff",
  "no backoff": "wait between retries, with exponential backoff",
  "keep-alive not reopened": "reopen the keep-alive stream whenever it ends",
  "lease expired": "move to the next endpoint when a renewal gets no response, or use a longer TTL",
  "unfenced write": {
    store: "write in a transaction that compares the lock key's create revision",
    api: "stop writing before the Lease's duration has passed without a renewal",
  },
  "duplicate write": {
    store: "unless a repetition is harmless, write in a transaction that compares a revision",
    api: "unless a repetition is harmless, use a fixed name or a resourceVersion",
  },
  "not judged": "keep the client busy until the fault is over",
} as const satisfies Record<string, string | Record<Side, string>>;

export type FindingKind = keyof typeof ADVICE;
export const FINDING_KINDS: readonly string[] = Object.keys(ADVICE);

/** Processes that share a user and a User-Agent count as one client. */
export interface ClientId {
  readonly side: Side;
  readonly user: string;
  readonly agent?: string;
}

export interface ClientFinding {
  readonly kind: FindingKind;
  readonly client: ClientId;
  /** A failure rests on proof, and fails a run with `--strict`. A warning is a suspicion. */
  readonly level: "failure" | "warning";
  /** Describes what the client did, as a sentence without its subject. */
  readonly text: string;
  /** This is absent if the finding rests on the whole run. */
  readonly atMs?: number;
}

export function adviceFor({ kind, client }: ClientFinding): string {
  const advice = ADVICE[kind];
  return typeof advice === "string" ? advice : advice[client.side];
}
