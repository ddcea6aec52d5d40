import { setTimeout as sleep } from "node:timers/promises";
import { folderOf, type GrantedLease, LEADER_ANNOTATION, leasedKeysIn, leasesIn, mayExpire } from "../../faults/search/index.js";
import { type ClientEvent, isRequest, LEASES } from "../../faults/table/index.js";
import { RESOURCES } from "../../kube/api/index.js";
import { leaseId, utf8Text } from "../../lib/base/index.js";
import { BACKOFF_MS, RESTARTS_MAX, RETURN_FACTOR, START_MS_MAX } from "./limits.js";
import type { GroupProcess } from "./process.js";
import { PROGRAM, type Stage, subjectOf } from "./stage.js";

/** The program in one run: its process from start to start. */
export class Copy {
  readonly user: string;
  process: GroupProcess | undefined;
  /** Between a kill and the next start. */
  isRestarting = false;
  isDown = false;
  restarts = 0;
  readonly #stage: Stage;
  /** Where its present life begins in the stage's events. */
  #firstEvent = 0;
  /** Where the events begin whose locks have not been released. */
  #firstLockEvent = 0;
  /** By the ids of its leases that were ended here, the names under which their keys are counted. */
  readonly #expired = new Map<string, readonly string[]>();
  /** The long leases of its dead processes, which were left to run. */
  #lingering: GrantedLease[] = [];
  readonly #eventsWithoutFaults: readonly ClientEvent[];
  #exits = 0;
  #startedMs = 0;
  #hasAsked = false;
  #requestsBefore = 0;
  #heardMs: number | undefined;

  constructor(stage: Stage, user = PROGRAM, eventsWithoutFaults: readonly ClientEvent[] = []) {
    this.#eventsWithoutFaults = eventsWithoutFaults;
    this.#stage = stage;
    this.user = user;
  }

  /** Notices the program's first request. */
  poll(): void {
    if (this.isRestarting || this.#hasAsked) return;
    const { requests, nowMs, base } = this.#stage;
    if (requests > this.#requestsBefore) this.#heardMs ??= nowMs;
    // It has reached the API some time ago, but no resource: it may wait for a CRD that a step brings.
    const waitsForKind = this.#heardMs !== undefined && nowMs - this.#heardMs > RETURN_FACTOR * base.scenario.quietMs;
    this.#hasAsked = waitsForKind || this.events.some(isRequest);
    if (this.#hasAsked) this.#stage.beginPauses();
  }
  /** It runs, and had made no request at the last poll. */
  get isStarting(): boolean {
    return this.isRestarting || (!this.#hasAsked && this.process?.hasEnded === false);
  }
  get hasAsked(): boolean {
    return !this.isRestarting && this.#hasAsked;
  }
  get isLate(): boolean {
    return !this.isRestarting && this.isStarting && performance.now() - this.#startedMs > START_MS_MAX;
  }
  get mayRestart(): boolean {
    return this.restarts < RESTARTS_MAX;
  }

  /** A kubelet restarts a container immediately after its first exit, and then waits twice as long each time. */
  nextBackoffMs(): number {
    return this.#exits++ === 0 ? 0 : BACKOFF_MS * 2 ** (this.#exits - 2);
  }

  async start(): Promise<void> {
    this.#firstEvent = this.#stage.events.length;
    this.#startedMs = performance.now();
    this.#hasAsked = false;
    this.#requestsBefore = this.#stage.requests;
    this.#heardMs = undefined;
    this.process = await this.#stage.startCopy(this.user);
  }
  /** It stays down until the next `restart`. */
  async stop(why: string, { keepsLocks = false } = {}): Promise<void> {
    this.isDown = true;
    await this.process?.kill();
    this.#stage.disturb(`${this.user} ${why}`);
    if (!keepsLocks) await this.#releaseLocks();
  }
  /** `between` runs while it is dead. */
  async restart(why: string, { between = (): void => {}, keepsLocks = false, delayMs = 0 } = {}): Promise<void> {
    this.isRestarting = true;
    this.restarts++;
    try {
      await this.stop(`${why}, and starts again`, { keepsLocks });
      if (delayMs > 0) await sleep(delayMs, undefined, { signal: this.#stage.base.signal });
      between();
      this.#stage.injector.record(subjectOf(this.user), { kind: "restarted" });
      await this.start();
    } finally {
      this.isRestarting = false;
      this.isDown = false;
    }
  }

  /** Ends a lease of the store as if its time had run out. False: it was gone already. */
  async expire({ id: hex }: GrantedLease): Promise<boolean> {
    const [{ etcd }, id] = [this.#stage.cluster, leaseId(BigInt.asIntN(64, BigInt(`0x${hex}`)))];
    try {
      const { keys } = await etcd.leaseTimeToLive({}, { id, keys: true });
      await etcd.leaseRevoke({}, id);
      this.#expired.set(hex, keys.map(utf8Text).map(folderOf).map(leasedKeysIn));
      return true;
    } catch {
      return false;
    }
  }
  /** The keys whose lease was ended here, and of which the program has renewed none like it. They may be meant to expire. */
  get unrenewedKeys(): readonly string[] {
    return this.#leasesIn(this.#stage.events).flatMap(({ id, isRenewed }) => (isRenewed ? [] : (this.#expired.get(id) ?? [])));
  }
  /** Ends the leases that its dead processes have left, as a longer wait would. Undefined if there are none. */
  expireLingering(): Promise<unknown> | undefined {
    const leases = this.#lingering.splice(0);
    if (leases.length === 0) return undefined;
    this.#stage.disturb(`the leases of ${this.user}'s earlier processes expire`);
    return Promise.all(leases.map((lease) => this.expire(lease)));
  }
  #leasesIn(events: readonly ClientEvent[]): readonly GrantedLease[] {
    return leasesIn(events, [...this.#eventsWithoutFaults, ...this.#stage.events]);
  }

  /** The events of its present process. */
  get events() {
    return this.#stage.events.slice(this.#firstEvent).filter(({ user }) => user === this.user);
  }

  /** What would expire in a while: the next copy would wait that long, in every plan. client-go takes a Lease without a holder at once. */
  async #releaseLocks(): Promise<void> {
    const { cluster, history } = this.#stage;
    const events = this.#stage.events.slice(this.#firstLockEvent).filter(({ user }) => user === this.user);
    this.#firstLockEvent = this.#stage.events.length;
    const written = events.flatMap((event) =>
      event.kind === "write" && event.side === "api" ? event.changed.map(({ name }) => `${event.resource}/${name}`) : [],
    );
    const items = [...new Set(written)].flatMap((id) => history.present.get(id) ?? []);
    for (const { resource, name: place, text } of items) {
      const [namespace = "", name = ""] = place.split("/");
      if (resource === LEASES)
        await cluster.client.resource(RESOURCES.leases, namespace).patch(name, "merge", { spec: { holderIdentity: "" } });
      if (!text.includes(`"${LEADER_ANNOTATION}"`) || (resource !== "configmaps" && resource !== "endpoints")) continue;
      const lock = cluster.client.resource(resource === "configmaps" ? RESOURCES.configMaps : RESOURCES.endpoints, namespace);
      await lock.patch(name, "merge", { metadata: { annotations: { [LEADER_ANNOTATION]: "{}" } } });
    }
    for (const lease of this.#leasesIn(events)) {
      if (mayExpire(lease)) await this.expire(lease);
      else this.#lingering.push(lease);
    }
  }
}
