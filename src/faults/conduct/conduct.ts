import { type ClientEvent, concernsLeaseOrEvent, isSameResource, LEASES, toRequestKey } from "../table/index.js";

// Detects common bugs of Kubernetes and etcd clients, such as overwriting a version that the client never read or retrying without
// backoff. Such a bug is called misconduct. The input is the journal in which the servers record each client's requests and the
// watch events sent to it. A client is identified by its user name. The `side` of an event is "api" for the Kubernetes API, and
// "store" for etcd.

/** The rules that a client can break. Each is named after the misconduct that it forbids. */
export type Rule =
  /** The client deleted an object that had been recreated since it last saw it. */
  | "deleted unseen"
  /** The client overwrote a version of an object that it had not received. */
  | "overwrote unseen"
  /** The client wrote after another replica had taken over its leader-election Lease. */
  | "wrote without its Lease"
  /** The client resumed a watch from too old a revision, and received events twice. */
  | "resumed too early"
  /** The client resumed a watch from too new a revision, and missed an event. */
  | "resumed too late"
  /** The client retried a failing write without backoff. */
  | "retried without waiting";

/** The rule that a check found violated and a description of what the client did, or undefined if the check passed. */
type Violation = readonly [rule: Rule, text: string] | undefined;

/** One violation of a rule by one client. The rules apply to every client, whatever its purpose. */
export interface Misconduct {
  readonly rule: Rule;
  readonly user: string;
  readonly resource: string;
  /** Describes what the client did, as a sentence without its subject. For example, it may begin with "overwrote version 7 of". */
  readonly text: string;
  readonly atMs: number;
}

/**
 * This many failures of one write within `RETRY_WINDOW_MS` are a violation. client-go's work queue, whose backoff starts
 * at 5 ms, makes eight attempts in that time.
 */
export const RETRIES_MAX = 20;
export const RETRY_WINDOW_MS = 1_000;

type EventOf<Kind extends ClientEvent["kind"]> = Extract<ClientEvent, { readonly kind: Kind }>;

/** Tracks what one client has seen and done, according to the journal. */
class ClientState {
  /** The newest version of each object that the client has received or written. `isGone` means that the object was deleted. */
  readonly seenVersions = new Map<string, { readonly revision: number; readonly isGone?: true }>();
  /** Maps each resource to the revision of the client's newest list. */
  readonly listRevisions = new Map<string, number>();
  /** Holds the watches that ended and have not been followed by a read or a resumption. */
  endedWatches: EventOf<"watch ended">[] = [];
  /** Maps each write, identified by its verb and target, to the times of its latest failures. */
  readonly failures = new Map<string, number[]>();
  /** Maps each Lease to the `holderIdentity` that the client last wrote into it. */
  readonly leases = new Map<string, string>();
  /**
   * The writes that the client attempted while it held no Lease, each identified by its verb and target (see `toRequestKey`).
   * A replica makes such writes whether or not it is the leader, for example to create its namespace. It may therefore repeat such
   * a write after losing the Lease, as long as the write changes no data.
   */
  readonly writesWithoutLease = new Set<string>();
}

/** Checks each client's recorded events, in order, against the rules. A violation is reported only if the events prove it. */
export class MisconductDetector {
  readonly #clients = new Map<string, ClientState>();
  /** The state of each Lease: its `holderIdentity`, the client (`user`) that last wrote it, and when that holder acquired it. */
  readonly #leaseHolders = new Map<string, { readonly holder: string; readonly user: string; readonly sinceMs: number }>();

  check(event: ClientEvent): Misconduct | undefined {
    const { user, resource, atMs } = event;
    if (event.kind === "restarted") this.#clients.delete(user);
    const client = this.#clients.get(user) ?? new ClientState();
    this.#clients.set(user, client);
    let violation: Violation;
    if (event.kind === "write") violation = this.#checkWrite(client, event);
    else if (event.kind === "watch opened") violation = checkResumption(client, event);
    this.#updateState(client, event);
    return violation && { rule: violation[0], text: violation[1], user, resource, atMs };
  }

  #checkWrite(client: ClientState, event: EventOf<"write">): Violation {
    // The outcome "failed" is an error that may be transient (429 or 5xx). "stored" is a success that changed the data.
    let violation: Violation;
    if (event.outcome === "failed") violation = checkRetryRate(client, event);
    else if (event.outcome === "stored") violation = checkStaleWrite(client, event);
    return violation ?? this.#checkLeaseHolder(client, event);
  }

  /**
   * Detects a write by a client whose leader-election Lease has been taken over. Failed attempts count too, because
   * they could have succeeded. A client with several Leases, one for each shard, may write as long as it holds any of
   * them.
   */
  #checkLeaseHolder({ leases, writesWithoutLease }: ClientState, event: EventOf<"write">): Violation {
    // A replica that is not the leader may still write Lease objects and Kubernetes Events.
    if (leases.size === 0 || concernsLeaseOrEvent(event) || event.isDryRun) return undefined;
    const isStored = event.outcome === "stored";
    if (!isStored && writesWithoutLease.has(toRequestKey(event))) return undefined;
    const otherHolders = [...leases].map(([name, ownHolder]) => {
      const { holder = "", user = event.user, sinceMs = 0 } = this.#leaseHolders.get(name) ?? {};
      // A write that was sent before the takeover and stored nothing did no harm, however late its response is.
      const wasSentBeforeTakeover = !isStored && event.atMs - (event.tookMs ?? 0) < sinceMs;
      const isTakenOver = holder !== "" && holder !== ownHolder && user !== event.user;
      return isTakenOver && !wasSentBeforeTakeover ? { name, holder } : undefined;
    });
    // An undefined entry is a Lease that the client still holds, or held when it sent the write.
    const [first] = otherHolders;
    if (first === undefined || otherHolders.includes(undefined)) return undefined;
    return [
      "wrote without its Lease",
      `${isStored ? "wrote" : "tried to write"} ${formatObjectPath(event)} while ${first.holder} held its Lease ${first.name}`,
    ];
  }

  #updateState(client: ClientState, event: ClientEvent): void {
    // `shown` holds the object versions that a read or a watch delivered to the client, and `changed` those that it wrote.
    const received = "shown" in event ? event.shown : [];
    const versions = event.kind === "write" ? event.changed : received;
    for (const { name, ...version } of versions) {
      const key = `${event.resource} ${name}`;
      if (version.revision >= (client.seenVersions.get(key)?.revision ?? 0)) client.seenVersions.set(key, version);
    }
    // Only a read that lists objects has a revision.
    if (event.kind === "read" && event.revision !== undefined) {
      client.listRevisions.set(event.resource, Math.max(event.revision, client.listRevisions.get(event.resource) ?? 0));
    }
    if (event.kind === "read")
      client.endedWatches = client.endedWatches.filter((end) => !isSameResource(event.side, end.resource, event.resource));
    if (event.kind === "watch ended" && event.how !== "by the client") client.endedWatches.push(event);
    if (event.kind === "write") this.#updateLeases(client, event);
  }

  #updateLeases({ leases, writesWithoutLease }: ClientState, event: EventOf<"write">): void {
    const { resource, holder, user, atMs } = event;
    if (leases.size === 0) writesWithoutLease.add(toRequestKey(event));
    if (resource !== LEASES || holder === undefined) return;
    const name = event.changed[0]?.name ?? event.name;
    const existing = this.#leaseHolders.get(name);
    this.#leaseHolders.set(name, { holder, user, sinceMs: existing?.holder === holder ? existing.sinceMs : atMs });
    // An empty holder means that the client released the Lease.
    if (holder === "") leases.delete(name);
    else leases.set(name, holder);
  }
}

const formatObjectPath = ({ resource, name, changed }: EventOf<"write">): string =>
  [resource, name || changed[0]?.name].filter(Boolean).join("/");

/**
 * Detects an unconditional update or deletion that was based on an outdated version. A client that never read the
 * object is not reported, because it overwrites on purpose.
 */
function checkStaleWrite({ seenVersions, listRevisions }: ClientState, event: EventOf<"write">): Violation {
  // `replaced` describes the stored version that this write overwrote or deleted. Its `createdAt` is a revision, not a time.
  const { replaced, resource, name, verb } = event;
  const lastSeen = seenVersions.get(`${resource} ${name}`);
  if (replaced === undefined || lastSeen === undefined || lastSeen.isGone) return undefined;
  const knownRevision = Math.max(lastSeen.revision, listRevisions.get(resource) ?? 0);
  if (verb === "delete" && knownRevision < replaced.createdAt) {
    const text = `deleted ${formatObjectPath(event)}, which was recreated at revision ${replaced.createdAt}; it had only seen the earlier object`;
    return ["deleted unseen", `${text}, and sent no UID as a precondition`];
  }
  if (verb !== "update" || knownRevision >= replaced.revision) return undefined;
  return [
    "overwrote unseen",
    `overwrote version ${replaced.revision} of ${formatObjectPath(event)} without a resourceVersion; it knew only version ${lastSeen.revision}`,
  ];
}

function checkRetryRate({ failures }: ClientState, event: EventOf<"write">): Violation {
  // In the Kubernetes API, a create request is recorded without a name, so its retries cannot be told from other creations.
  if (event.side === "api" && event.name === "") return undefined;
  const key = `${event.verb} ${formatObjectPath(event)} ${event.subresource}`;
  const times = [...(failures.get(key) ?? []).filter((atMs) => atMs > event.atMs - RETRY_WINDOW_MS), event.atMs];
  failures.set(key, times.length < RETRIES_MAX ? times : []);
  if (times.length < RETRIES_MAX) return undefined;
  return [
    "retried without waiting",
    `repeated "${event.verb} ${formatObjectPath(event)}" ${RETRIES_MAX} times within a second while it failed`,
  ];
}

/**
 * Detects a watch that resumes at the wrong revision. Resuming too early is reported only if the server closed the old watch cleanly,
 * because after a connection reset it is unknown which events reached the client.
 */
function checkResumption(client: ClientState, event: EventOf<"watch opened">): Violation {
  // `selection` holds the watch's namespace and selectors, or its event filters in etcd. `startsAfter` is undefined if the client
  // specified no revision.
  const { side, resource, selection, after: startsAfter } = event;
  // The new watch may be the continuation of any ended watch that had the same parameters.
  const predecessors = client.endedWatches.filter((end) => end.side === side && end.resource === resource && end.selection === selection);
  const problems = predecessors.map(({ how: howItEnded, sent: lastSentRevision, unsent: firstUnsentRevision }): Violation => {
    if (startsAfter !== undefined && howItEnded === "cleanly" && lastSentRevision !== undefined && startsAfter < lastSentRevision)
      return [
        "resumed too early",
        `resumed its watch of ${resource} after revision ${startsAfter}, though it had been sent ${lastSentRevision}: it gets old events again`,
      ];
    // Without a revision, a Kubernetes watch first sends all existing objects, whereas an etcd watch sends only future changes.
    const skipsUnsentEvent =
      firstUnsentRevision !== undefined && (startsAfter === undefined ? side === "store" : startsAfter >= firstUnsentRevision);
    if (!skipsUnsentEvent) return undefined;
    // The client would have noticed the change if it had listed the resource again before it opened the new watch.
    const from = startsAfter === undefined ? "at the present" : `after revision ${startsAfter}`;
    return [
      "resumed too late",
      `resumed its watch of ${resource} ${from} without reading again, and missed the change at ${firstUnsentRevision}`,
    ];
  });
  // If several identical watches ended, assume that this one resumes the first for which it breaks no rule.
  const resumed = predecessors[Math.max(0, problems.indexOf(undefined))];
  client.endedWatches = client.endedWatches.filter((end) => end !== resumed);
  return problems.includes(undefined) ? undefined : problems[0];
}
