import { DelayedTask, type Host, type Timer } from "../../../lib/host/index.js";
import type { MemberHealth, Sickness } from "../../../store/etcd/member/index.js";

// A master (control-plane process) contains an API server and a member of the etcd-compatible store. This file decides when a master
// with an unhealthy member sends its API clients to another master. `health.sickness` is the reason why the member is unhealthy, such
// as "noLeader", or undefined while it is healthy. The member is "slow" if its latencies have recently come close to the health limits.

/** Interval between rounds of readiness probes of the other masters. Only an unhealthy master sends them. */
export const PROBE_INTERVAL_MS = 250;
/**
 * The delay before the first probe if the disk has stalled. A single slow write is enough to report a stall, so without this delay
 * it would move all clients to another master.
 */
export const DISK_GRACE_MS = 1_000;
/** If the probes are still inconclusive after this time, clients get GOAWAY, because they may reach masters that this one cannot. */
export const GOAWAY_DELAY_MS = 300;
/** How often watches are ended while another master that may be healthy does not respond. */
export const OTHERS_UNKNOWN_WATCH_LIFETIME_MS = 5_000;
/**
 * How often watches are ended while all others are known to be unhealthy or down. kube-apiserver ends them about this long after etcd
 * loses its leader.
 */
export const NO_QUORUM_WATCH_LIFETIME_MS = 30_000;

/** A master that has been unhealthy for this long accepts any ready master, even if the reason has changed in between. */
export const ACCEPT_SLOW_MASTER_MS_MAX = 30_000;

/**
 * For this long, an unhealthy master hands its clients only to a master that is ready and not slow. Afterwards, any ready master will do.
 *
 * The keys are reasons for being unhealthy: the member lags behind the leader, or its disk has stalled. For all other reasons, any
 * ready master is accepted immediately. The time is shorter for the disk, because a stall of several seconds indicates a hanging
 * write rather than high load, and then even a slow master serves clients better.
 */
export const ACCEPT_SLOW_MASTER_AFTER_MS: Readonly<Partial<Record<Sickness, number>>> = {
  behind: ACCEPT_SLOW_MASTER_MS_MAX,
  diskStalled: 4_000,
};

/**
 * The result of probing the other masters. `ready` means that at least one is ready, `none` that each is down or not ready,
 * `unknown` that none is ready and some did not respond, and `alone` that there are no others.
 */
export type OtherMastersState = "ready" | "none" | "unknown" | "alone";

export interface StepAsideOptions {
  readonly health: MemberHealth;
  readonly host: Pick<Host, "clock" | "log">;
  /** Requests `path` from the other masters. It never rejects, and ends in a bounded time. */
  readonly probeOtherMasters: (path: string) => Promise<OtherMastersState>;
  readonly stepAside: (why: Sickness) => void;
  readonly resumeServing: () => void;
  /** Prompts clients to reconnect, but keeps serving. */
  readonly promptReconnect: (what: { readonly endsWatches: boolean }) => void;
}

/**
 * Decides when a master's API server "steps aside", that is, stops serving so that its clients reconnect to another
 * master. It does so only while its store member is unhealthy and another master is ready. Otherwise it keeps serving,
 * but ends watches periodically so that clients can look for a healthier server.
 */
export class StepAside {
  readonly #options: StepAsideOptions;
  readonly #probeTask: DelayedTask;
  readonly #observer: { stop(): void };
  /** The state of the current period of bad health, or undefined while the member is healthy. */
  #outage: { readonly beganMs: number; watchesEndedMs: number; goawayTimer: Timer | undefined } | undefined;
  #healthChangedMs = 0;
  #isAside = false;

  constructor(options: StepAsideOptions) {
    this.#options = options;
    const { clock, log } = options.host;
    const failed = ({ message }: Error): void => log.error("cannot step aside", { why: message });
    // The task runs again after `rerunDelayMs` if it fails or resolves with false.
    this.#probeTask = new DelayedTask({ clock, onError: failed, rerunDelayMs: PROBE_INTERVAL_MS, run: () => this.#probeOthers() });
    this.#observer = options.health.onChange(() => this.#onHealthChanged());
    this.#onHealthChanged();
  }
  stop(): void {
    this.#observer.stop();
    this.#probeTask.stop();
    this.#endOutage();
  }

  #onHealthChanged(): void {
    const { health, host } = this.#options;
    if (health.sickness === undefined) {
      this.#endOutage();
      this.#resumeServing("this master is healthy");
      return;
    }
    this.#healthChangedMs = host.clock.monotonicMs();
    this.#outage ??= { beganMs: this.#healthChangedMs, watchesEndedMs: this.#healthChangedMs, goawayTimer: undefined };
    this.#probeTask.scheduleAfter(health.sickness === "diskStalled" ? DISK_GRACE_MS : 0);
  }
  #endOutage(): void {
    this.#outage?.goawayTimer?.cancel();
    this.#outage = undefined;
  }

  /** Resolves with false if the probe must be repeated. */
  async #probeOthers(): Promise<boolean> {
    const { health, host, probeOtherMasters, promptReconnect } = this.#options;
    const outage = this.#outage;
    if (outage === undefined) return true;
    outage.goawayTimer ??= host.clock.after(GOAWAY_DELAY_MS, () => promptReconnect({ endsWatches: false }));
    // With `unlessSlow`, a master reports that it is ready only if it has not been slow recently.
    const others = await probeOtherMasters(this.#needsFastMaster(outage.beganMs) ? "/readyz?unlessSlow" : "/readyz");
    if (outage !== this.#outage || health.sickness === undefined) return true;
    if (others !== "unknown") outage.goawayTimer.cancel();
    if (others === "alone") return true;
    const nowMs = host.clock.monotonicMs();
    if (others === "ready") {
      outage.watchesEndedMs = nowMs;
      this.#stepAside(health.sickness);
      return false;
    }
    this.#resumeServing("no other master is ready");
    const watchLifetimeMs = others === "unknown" ? OTHERS_UNKNOWN_WATCH_LIFETIME_MS : NO_QUORUM_WATCH_LIFETIME_MS;
    if (nowMs - outage.watchesEndedMs < watchLifetimeMs) return false;
    outage.watchesEndedMs = nowMs;
    promptReconnect({ endsWatches: true });
    return false;
  }

  /**
   * Returns true if only a master that has not been slow recently may take over. When all masters are overloaded, one of them
   * often happens to be ready, but moving clients to it would only add work.
   */
  #needsFastMaster(unhealthySinceMs: number): boolean {
    const { health, host } = this.#options;
    const acceptSlowAfterMs = (health.sickness && ACCEPT_SLOW_MASTER_AFTER_MS[health.sickness]) ?? 0;
    const deadlineMs = Math.min(this.#healthChangedMs + acceptSlowAfterMs, unhealthySinceMs + ACCEPT_SLOW_MASTER_MS_MAX);
    return !this.#isAside && host.clock.monotonicMs() < deadlineMs;
  }

  #stepAside(why: Sickness): void {
    if (this.#isAside) return;
    this.#isAside = true;
    this.#options.host.log.warn("the API steps aside: another master is ready", { why });
    this.#options.stepAside(why);
  }
  #resumeServing(why: string): void {
    if (!this.#isAside) return;
    this.#isAside = false;
    this.#options.host.log.info("the API serves again", { why });
    this.#options.resumeServing();
  }
}
