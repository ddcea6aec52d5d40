import type { FrontStatus } from "../../cluster/control/index.js";
import { hexId, omitUndefined } from "../../lib/base/index.js";
import { formatIp } from "../../lib/base/ip/index.js";
import type { Host, Timer } from "../../lib/host/index.js";
import type { CallContext } from "../../store/etcd/api/index.js";
import type { StoreMember } from "../../store/etcd/member/index.js";
import { findInterface, listInterfaces, type NetworkInterface, type VipAssignment } from "./check.js";
import { InterfaceAddress } from "./interface-address.js";
import { type LeaseStore, readLease, replaceLease } from "./lease.js";
import {
  addressLifetimeSeconds,
  type HeldAddress,
  INITIAL_LEASE_STATE,
  isAnnouncementDue,
  type LeaseState,
  type LeaseTimings,
  leaseTimings,
  type MemberLeaseView,
  planStep,
  SECOND_MS,
  updateLeaseState,
} from "./plan.js";

/** Interval at which the member's local copy of the lease is polled. */
const POLL_MS = 50;
/** After failing to add the address, a master does not compete for the lease for this long. */
const FAILURE_BACKOFF_MS = 5_000;
/** How long a stopping master waits for another one to take over. The wait is bounded because all masters may be stopping. */
const TAKEOVER_TIMEOUT_MS = 500;
const AS_ROOT = { user: "root" } as const;

export interface VipManagerOptions {
  /** The VIP, and the network interface on which to assign it. */
  readonly place: VipAssignment;
  readonly member: Pick<StoreMember, "id" | "isLeader" | "isLearner" | "health" | "status" | "mvcc" | "hasState" | "observe" | "peers">;
  readonly store: LeaseStore;
  readonly host: Pick<Host, "clock" | "log">;
  readonly electionMs: number;
  /** Returns true if the API server has bound a socket to the VIP. */
  readonly isListening: () => boolean;
  /** Returns true if a second cluster (after a disaster recovery) may be using the same VIP. */
  readonly isContested: () => boolean;
}

/**
 * Assigns the cluster's virtual API address (the VIP, called the "front" in settings and logs) to one master at a
 * time, like kube-vip. Every master runs a VipManager, which polls a lease in the store and performs the step that plan.ts
 * chooses: acquire or renew the lease, add or remove the IP address, and announce it by ARP.
 */
export class VipManager {
  readonly #options: VipManagerOptions;
  readonly #timings: LeaseTimings;
  readonly #address: InterfaceAddress;
  readonly #addressText: string;
  #link: NetworkInterface;
  #leaseState: LeaseState = INITIAL_LEASE_STATE;
  #assignment: HeldAddress | undefined;
  #failure: { readonly why: string; readonly atMs: number } | undefined;
  #phase: "starting" | "serving" | "stopped" = "starting";
  #currentStep: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;

  constructor(options: VipManagerOptions) {
    this.#options = options;
    this.#timings = leaseTimings(options.electionMs);
    this.#address = new InterfaceAddress(options.place.ip);
    this.#addressText = formatIp(options.place.ip.bytes);
    this.#link = options.place.link;
  }

  /** Removes the VIP if a previous process left it assigned. The master competes for the lease once `ready` resolves. */
  start(ready: Promise<void>): void {
    void ready.then(() => {
      if (this.#phase === "starting") this.#phase = "serving";
    });
    this.#runAndReschedule(() => this.#address.remove(this.#link));
  }

  /** Releases the VIP and its lease. Call this before stopping the store member. */
  async stop(): Promise<void> {
    this.#phase = "stopped";
    this.#timer?.cancel();
    await this.#currentStep;
    const wasHeld = this.#assignment !== undefined;
    // Reset the rate limit, so that the final step releases the lease immediately.
    this.#leaseState = { ...this.#leaseState, lastRequestMs: INITIAL_LEASE_STATE.lastRequestMs };
    await this.#step().catch((error: Error) => this.#recordFailure(error));
    this.#address.close();
    if (wasHeld && this.#options.member.peers.views().some(({ up }) => up)) await this.#waitForTakeover();
  }
  /**
   * Keeps the member running until another master takes the lease. If it is the Raft leader, stopping it first would delay the
   * takeover by an election.
   */
  async #waitForTakeover(): Promise<void> {
    const untilMs = this.#nowMs() + TAKEOVER_TIMEOUT_MS;
    while (this.#nowMs() < untilMs && (await this.#readLeaseView()).lease === undefined)
      await new Promise<void>((resolve) => this.#options.host.clock.after(POLL_MS, resolve));
  }

  get status(): FrontStatus {
    const isHeld = this.#assignment !== undefined && this.#nowMs() < this.#assignment.untilMs;
    return { address: this.#addressText, isHeld, ...omitUndefined({ failure: this.#failure?.why }) };
  }

  #nowMs(): number {
    return this.#options.host.clock.monotonicMs();
  }
  #runAndReschedule(work: () => Promise<void>): void {
    this.#currentStep = work()
      .catch((error: Error) => this.#recordFailure(error))
      .then(() => {
        if (this.#phase !== "stopped")
          this.#timer = this.#options.host.clock.after(POLL_MS, () => this.#runAndReschedule(() => this.#step()));
      });
  }
  #recordFailure({ message: why }: Error): void {
    if (why !== this.#failure?.why) this.#options.host.log.warn("cannot hold the front address", { address: this.#addressText, why });
    this.#failure = { why, atMs: this.#nowMs() };
  }

  /**
   * Returns the Raft term if the NOSPACE alarm is active. The lease cannot be written in that state, so the Raft leader
   * takes the VIP instead.
   */
  #noSpaceTerm(): number | undefined {
    const { member } = this.#options;
    // `hasState` is false while the member's key-value data is lost or being replaced.
    return member.hasState && member.mvcc.alarms().some(({ alarm }) => alarm === "nospace") ? member.status.term : undefined;
  }
  async #readLeaseView(): Promise<MemberLeaseView> {
    const { member, store } = this.#options;
    const storedLease = await readLease(store, AS_ROOT, { ...this.#timings, serializable: true }).catch(() => "unreadable" as const);
    if (this.#failure !== undefined && this.#nowMs() - this.#failure.atMs >= FAILURE_BACKOFF_MS) this.#failure = undefined;
    // `sickness` is the reason why the member is unhealthy, if it is.
    const isHealthy = storedLease !== "unreadable" && member.health.sickness === undefined && this.#failure === undefined;
    return {
      id: hexId(member.id),
      isEligible: this.#phase === "serving" && isHealthy && !member.isLearner && !this.#options.isContested(),
      isLeader: member.isLeader,
      lease: storedLease === "unreadable" ? undefined : storedLease,
      noSpaceTerm: this.#noSpaceTerm(),
    };
  }

  async #step(): Promise<void> {
    const { store, isListening } = this.#options;
    const view = await this.#readLeaseView();
    const timing = { ...this.#timings, nowMs: this.#nowMs() };
    this.#leaseState = updateLeaseState(this.#leaseState, view, timing);
    const { modRevision } = this.#leaseState;
    const step = planStep(this.#leaseState, view, timing);
    // "drop" removes the address, and "release" also deletes the lease. "claim" acquires or renews the lease. "confirm" replaces it
    // during the NOSPACE alarm, and checks that this member is still the Raft leader.
    if (step === "drop" || step === "release" || timing.nowMs >= (this.#assignment?.untilMs ?? 0)) await this.#removeAddress();
    if (step === "release") await this.#requestStore((context) => replaceLease(store, context, { modRevision }));
    if (step === "claim" || step === "confirm") {
      const next = { holder: view.id, leaseMs: timing.leaseMs };
      const isGranted = await this.#requestStore((context) =>
        step === "claim" ? replaceLease(store, context, { modRevision, next }) : this.#confirmLeadership(context, view),
      );
      if (isGranted) await this.#addAddress(timing.nowMs);
    }
    const nowMs = this.#nowMs();
    if (this.#assignment === undefined || nowMs >= this.#assignment.untilMs) return;
    if (!isAnnouncementDue(this.#assignment, { nowMs, isListening: isListening() })) return;
    this.#assignment = { ...this.#assignment, announcedMs: nowMs };
    await this.#address.announce(this.#link);
  }

  async #confirmLeadership(context: CallContext, { noSpaceTerm }: MemberLeaseView): Promise<boolean> {
    await readLease(this.#options.store, context, { ...this.#timings, serializable: false });
    return this.#options.member.isLeader && this.#noSpaceTerm() === noSpaceTerm;
  }

  /**
   * Runs a store request with a deadline, and resolves with false on any failure. A leader change aborts it, so that
   * the next step retries immediately.
   */
  async #requestStore(request: (context: CallContext) => Promise<boolean>): Promise<boolean> {
    const { member } = this.#options;
    const lastRequestMs = this.#nowMs();
    const { leader } = member.status;
    const abort = new AbortController();
    const watch = member.observe((status) => {
      const hasNewLeader = status.leader !== leader && status.leader !== 0n;
      if (hasNewLeader) abort.abort();
    });
    // A later response would be useless, because the address's lifetime must be at least one second.
    const deadlineMonotonicMs = lastRequestMs + this.#timings.holdMs - SECOND_MS;
    const hasSucceeded = await request({ ...AS_ROOT, deadlineMonotonicMs, signal: abort.signal }).catch(() => false);
    watch.stop();
    if (!abort.signal.aborted) this.#leaseState = { ...this.#leaseState, lastRequestMs };
    return hasSucceeded;
  }

  async #addAddress(requestedAtMs: number): Promise<void> {
    const { place, host } = this.#options;
    if (this.#assignment === undefined) {
      // Look the interface up again, because it may have been renamed, replaced or readdressed since startup.
      const link = findInterface(listInterfaces(), place.ip);
      if (link === undefined) throw new Error("no network interface of this machine is up in its subnet");
      this.#link = link;
    }
    const nowMs = this.#nowMs();
    const seconds = addressLifetimeSeconds(this.#timings, nowMs - requestedAtMs);
    if (seconds === 0) return;
    await this.#address.assign(this.#link, seconds);
    if (this.#assignment === undefined) host.log.info("front address added", { address: this.#addressText, link: this.#link.name });
    this.#assignment = { sinceMs: nowMs, announcedMs: undefined, ...this.#assignment, untilMs: nowMs + seconds * SECOND_MS };
  }

  async #removeAddress(): Promise<void> {
    if (this.#assignment === undefined) return;
    // If the removal throws, the step ends here, so the lease is never released while the address may still be assigned.
    if (this.#nowMs() < this.#assignment.untilMs) await this.#address.remove(this.#link);
    this.#assignment = undefined;
    this.#options.host.log.info("front address removed", { address: this.#addressText, link: this.#link.name });
  }
}
