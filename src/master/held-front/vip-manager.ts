import type { FrontStatus } from "../../cluster/control/index.ts";
import { hexId, omitUndefined } from "../../lib/base/index.ts";
import { formatIp } from "../../lib/base/ip/index.ts";
import type { Host, Timer } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import type { CallContext } from "../../store/etcd/api/index.ts";
import type { StoreMember } from "../../store/etcd/member/index.ts";
import { findInterface, listInterfaces, type NetworkInterface, type VipAssignment } from "./check.ts";
import { type ConnectionHold, holdNewConnections } from "./connection-hold.ts";
import { InterfaceAddress } from "./interface-address.ts";
import { deleteLease, type LeaseStore, readLease, writeLease } from "./lease.ts";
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
} from "./plan.ts";

// The cluster's Kubernetes API can have a virtual IP address (VIP) that moves between the masters, as with kube-vip. A master is a
// control-plane process with a store member. The VIP belongs to the master that holds a lease, which is an ordinary key in the store.
// The VIP is the single address in front of all API servers, so settings, log messages and `FrontStatus` call it the "front address".

/** Interval at which the member's local copy of the lease is polled. */
const POLL_MS = 50;
/** After a failure, such as a failed attempt to add the VIP, a master does not compete for the lease for this long. */
const FAILURE_BACKOFF_MS = 5_000;
/** How long a stopping master waits for another one to take over. The wait is bounded because all masters may be stopping. */
const TAKEOVER_TIMEOUT_MS = 500;
/** Handshakes that began before new connections were held back get this long to complete. */
const HANDSHAKE_MS = 50;
const AS_ROOT = { user: "root" } as const;

export interface VipManagerOptions {
  readonly assignment: VipAssignment;
  readonly member: Pick<StoreMember, "id" | "isLeader" | "isLearner" | "health" | "status" | "mvcc" | "hasState" | "observe" | "peers">;
  readonly store: LeaseStore;
  readonly host: Pick<Host, "clock" | "log">;
  /** The Raft election timeout, from which the lease's timings are derived. */
  readonly electionMs: number;
  /** Returns the descriptor of the socket that the API server has bound to the VIP, if it has one. */
  readonly listeningFd: () => number | undefined;
  /** Returns true if a second cluster (after a disaster recovery) may be using the same VIP. This master then must not hold it. */
  readonly mayBeUsedByOtherCluster: () => boolean;
}

/**
 * Every master runs a VipManager, which polls the lease and performs the step that `planStep` chooses: acquire or renew the lease, or
 * add or remove the VIP. It also announces the VIP by ARP. The VIP is added with a limited lifetime, which each renewal extends, so the
 * kernel removes it if this process hangs or dies.
 */
export class VipManager {
  readonly #options: VipManagerOptions;
  /**
   * A master may keep the VIP for `holdMs` after it sent the last request that acquired or renewed the lease. The other masters wait
   * for the longer `leaseMs` before they take over, so that two masters never have the VIP at the same time.
   */
  readonly #timings: LeaseTimings;
  /** Adds the VIP to a network interface, removes it, and announces it. */
  readonly #interfaceAddress: InterfaceAddress;
  readonly #vipText: string;
  #networkInterface: NetworkInterface;
  #leaseState: LeaseState = INITIAL_LEASE_STATE;
  /** The period for which the VIP is on this master's interface. Undefined if it has not been added, or has been removed. */
  #heldAddress: HeldAddress | undefined;
  #failure: { readonly why: string; readonly atMs: number } | undefined;
  #phase: "starting" | "serving" | "leaving" | "stopped" = "starting";
  #connectionHold: ConnectionHold | undefined;
  #currentStep: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;

  constructor(options: VipManagerOptions) {
    this.#options = options;
    this.#timings = leaseTimings(options.electionMs);
    this.#interfaceAddress = new InterfaceAddress(options.assignment.ip);
    this.#vipText = formatIp(options.assignment.ip.bytes);
    this.#networkInterface = options.assignment.networkInterface;
  }

  /** Removes the VIP if a previous process left it assigned. The master competes for the lease once `ready` resolves. */
  start(ready: Promise<void>): void {
    void ready.then(() => {
      if (this.#phase === "starting") this.#phase = "serving";
    });
    this.#runAndReschedule(() => this.#interfaceAddress.remove(this.#networkInterface));
  }

  /**
   * Call this before the API server closes its sockets for a planned stop. If this master has the VIP, new connections then wait for the
   * next holder. Otherwise it no longer competes for the VIP.
   */
  async prepareToLeave(): Promise<void> {
    const { assignment, host, listeningFd } = this.#options;
    if (this.#heldAddress === undefined && this.#phase !== "stopped") this.#phase = "leaving";
    const fd = listeningFd();
    if (this.#heldAddress === undefined || fd === undefined) return;
    try {
      this.#connectionHold = await holdNewConnections(fd, assignment.ip);
      if (this.#phase === "stopped") this.#connectionHold.release();
      await pause(host.clock, HANDSHAKE_MS);
    } catch (error) {
      host.log.warn("the front address refuses new connections until another master has it", { why: (error as Error).message });
    }
  }

  /** Releases the VIP and its lease. Call this before stopping the store member. */
  async stop(): Promise<void> {
    this.#phase = "stopped";
    this.#timer?.cancel();
    await this.#currentStep;
    const wasHeld = this.#heldAddress !== undefined;
    // A stopped master is not eligible for the lease, so one more step releases it. `planStep` pauses after each store request, so the
    // time of the last request is reset to skip that pause.
    this.#leaseState = { ...this.#leaseState, lastRequestMs: INITIAL_LEASE_STATE.lastRequestMs };
    await this.#step().catch((error: Error) => this.#recordFailure(error));
    this.#interfaceAddress.close();
    this.#connectionHold?.release();
    const hasConnectedPeer = (): boolean => this.#options.member.peers.views().some(({ up }) => up);
    if (wasHeld && hasConnectedPeer()) await this.#waitForTakeover();
  }

  /**
   * Keeps this master's store member running until another master takes the lease. If the member is the Raft leader, stopping it
   * first would delay the takeover by an election.
   */
  async #waitForTakeover(): Promise<void> {
    const untilMs = this.#nowMs() + TAKEOVER_TIMEOUT_MS;
    while (this.#nowMs() < untilMs && (await this.#readLeaseView()).lease === undefined) await pause(this.#options.host.clock, POLL_MS);
  }

  get status(): FrontStatus {
    const isHeld = this.#heldAddress !== undefined && this.#nowMs() < this.#heldAddress.untilMs;
    return { address: this.#vipText, isHeld, ...omitUndefined({ failure: this.#failure?.why }) };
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
    if (why !== this.#failure?.why) this.#options.host.log.warn("cannot hold the front address", { address: this.#vipText, why });
    this.#failure = { why, atMs: this.#nowMs() };
  }

  /**
   * Returns the Raft term if the NOSPACE alarm is active. The lease cannot be written in that state, so the Raft leader
   * takes the VIP instead.
   */
  #noSpaceTerm(): number | undefined {
    const { member } = this.#options;
    const hasAlarm = member.hasState && member.mvcc.alarms().some(({ alarm }) => alarm === "nospace");
    return hasAlarm ? member.status.term : undefined;
  }

  async #readLeaseView(): Promise<MemberLeaseView> {
    const { member, store } = this.#options;
    const storedLease = await readLease(store, AS_ROOT, { ...this.#timings, serializable: true }).catch(() => "unreadable" as const);
    const isBackoffOver = this.#failure !== undefined && this.#nowMs() - this.#failure.atMs >= FAILURE_BACKOFF_MS;
    if (isBackoffOver) this.#failure = undefined;

    const isStoreHealthy = storedLease !== "unreadable" && member.health.sickness === undefined;
    const isHealthy = isStoreHealthy && this.#failure === undefined;
    return {
      memberId: hexId(member.id),
      isEligible: this.#phase === "serving" && isHealthy && !member.isLearner && !this.#options.mayBeUsedByOtherCluster(),
      isDraining: member.health.hasLeftCluster && this.#phase !== "stopped",
      isLeader: member.isLeader,
      lease: storedLease === "unreadable" ? undefined : storedLease,
      noSpaceTerm: this.#noSpaceTerm(),
    };
  }

  async #step(): Promise<void> {
    const { store } = this.#options;
    const view = await this.#readLeaseView();
    const timing = { ...this.#timings, nowMs: this.#nowMs() };
    this.#leaseState = updateLeaseState(this.#leaseState, view, timing);
    const { modRevision } = this.#leaseState;
    const step = planStep(this.#leaseState, view, timing);

    const isVipAbsentOrExpired = this.#heldAddress === undefined || timing.nowMs >= this.#heldAddress.untilMs;
    if (step === "removeVip" || step === "releaseLease" || isVipAbsentOrExpired) await this.#removeVip();

    if (step === "releaseLease") {
      await this.#requestStore((context) => deleteLease(store, context, modRevision));
    } else if (step === "acquireOrRenewLease") {
      const lease = { holder: view.memberId, leaseMs: timing.leaseMs, modRevision };
      const holdsLease = await this.#requestStore((context) => writeLease(store, context, lease));
      if (holdsLease) await this.#addOrExtendVip(timing.nowMs);
    } else if (step === "confirmLeadership") {
      // Under the NOSPACE alarm, this takes the place of a lease renewal.
      const isStillLeader = await this.#requestStore((context) => this.#confirmLeadership(context, view));
      if (isStillLeader) await this.#addOrExtendVip(timing.nowMs);
    }

    await this.#announceIfDue();
  }

  async #announceIfDue(): Promise<void> {
    const nowMs = this.#nowMs();
    if (this.#heldAddress === undefined || nowMs >= this.#heldAddress.untilMs) return;
    if (!isAnnouncementDue(this.#heldAddress, { nowMs, isListening: this.#options.listeningFd() !== undefined })) return;
    this.#heldAddress = { ...this.#heldAddress, announcedMs: nowMs };
    await this.#interfaceAddress.announce(this.#networkInterface);
  }

  /** Uses a linearizable read to verify that this member still leads, in the term in which the step began. */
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
    const subscription = member.observe((status) => {
      // The leader ID is 0 while there is no leader.
      const hasNewLeader = status.leader !== leader && status.leader !== 0n;
      if (hasNewLeader) abort.abort();
    });
    // A later response would be useless: less than a second of `holdMs` would remain, and the VIP's lifetime is in whole seconds.
    const deadlineMonotonicMs = lastRequestMs + this.#timings.holdMs - SECOND_MS;
    const hasSucceeded = await request({ ...AS_ROOT, deadlineMonotonicMs, signal: abort.signal }).catch(() => false);
    subscription.stop();
    if (!abort.signal.aborted) this.#leaseState = { ...this.#leaseState, lastRequestMs };
    return hasSucceeded;
  }

  async #addOrExtendVip(requestedAtMs: number): Promise<void> {
    const { assignment, host } = this.#options;
    if (this.#heldAddress === undefined) {
      // Look the interface up again, because it may have been renamed, replaced or readdressed since startup.
      const networkInterface = findInterface(listInterfaces(), assignment.ip);
      if (networkInterface === undefined) throw new Error("no network interface of this machine is up in the subnet of the front address");
      this.#networkInterface = networkInterface;
    }
    const nowMs = this.#nowMs();
    const seconds = addressLifetimeSeconds(this.#timings, nowMs - requestedAtMs);
    if (seconds === 0) return;
    await this.#interfaceAddress.assign(this.#networkInterface, seconds);

    const untilMs = nowMs + seconds * SECOND_MS;
    if (this.#heldAddress === undefined) {
      host.log.info("front address added", { address: this.#vipText, link: this.#networkInterface.name });
      this.#heldAddress = { sinceMs: nowMs, announcedMs: undefined, untilMs };
    } else {
      this.#heldAddress = { ...this.#heldAddress, untilMs };
    }
  }

  async #removeVip(): Promise<void> {
    if (this.#heldAddress === undefined) return;
    // If the removal throws, the step ends here, so the lease is never released while the VIP may still be assigned.
    if (this.#nowMs() < this.#heldAddress.untilMs) await this.#interfaceAddress.remove(this.#networkInterface);
    this.#heldAddress = undefined;
    this.#options.host.log.info("front address removed", { address: this.#vipText, link: this.#networkInterface.name });
  }
}
