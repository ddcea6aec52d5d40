import { DelayedTask, type Host, type Timer } from "../../../lib/host/index.js";
import type { MemberHealth, Sickness } from "../../../store/etcd/member/index.js";

// A master (control-plane process) contains an API server and a member of the etcd-compatible store. While the member is sick (it has
// no leader, lags behind, or its disk has stalled), the master probes /readyz of the other masters, and acts on the result:
//
// - If another master is ready, this API server steps aside: it stops serving, so that its clients reconnect to the other one.
// - Otherwise it keeps serving, but ends its watches periodically, so that clients can look for a healthier server.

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

/**
 * When all masters are overloaded, one of them often happens to be ready, but moving clients to it would only add work. So a master
 * whose sickness may be due to load at first steps aside only for a fast master. That is one that passes `/readyz?unlessSlow`, because
 * its latencies have recently been well within the health limits. After this time at the latest, any ready master will do.
 */
export const FAST_MASTER_WAIT_MS_MAX = 30_000;

/** How long to wait for a fast master, for each sickness that may be due to load. */
export const FAST_MASTER_WAIT_MS: Readonly<Partial<Record<Sickness, number>>> = {
  behind: FAST_MASTER_WAIT_MS_MAX,
  // A longer stall indicates a hanging write rather than load, and then even a slow master serves clients better.
  diskStalled: 4_000,
};

/** The result of probing the other masters. It is inconclusive if none reported that it is ready, but some did not respond. */
export type OtherMastersState = "ready" | "noneReady" | "inconclusive" | "noOtherMasters";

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

/** An uninterrupted period in which the member is sick, possibly for changing reasons. */
interface Outage {
  readonly beganMs: number;
  watchesEndedMs: number;
  goawayTimer: Timer | undefined;
}

export class StepAside {
  readonly #options: StepAsideOptions;
  readonly #probeTask: DelayedTask;
  readonly #observer: { stop(): void };
  #outage: Outage | undefined;
  #healthChangedMs = 0;
  #isAside = false;

  constructor(options: StepAsideOptions) {
    this.#options = options;
    const { clock, log } = options.host;
    const onError = ({ message }: Error): void => log.error("cannot step aside", { why: message });
    this.#probeTask = new DelayedTask({ clock, onError, rerunDelayMs: PROBE_INTERVAL_MS, run: () => this.#probeOthers() });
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

  /** Resolves with true if probing is finished, and with false if the task must repeat it. */
  async #probeOthers(): Promise<boolean> {
    const { health, host, probeOtherMasters, promptReconnect } = this.#options;
    const outage = this.#outage;
    if (outage === undefined) return true;

    // The timer is set before the probe, so that it also fires while a probe hangs. A conclusive result cancels it.
    outage.goawayTimer ??= host.clock.after(GOAWAY_DELAY_MS, () => promptReconnect({ endsWatches: false }));
    const others = await probeOtherMasters(this.#needsFastMaster(outage) ? "/readyz?unlessSlow" : "/readyz");
    // The member may have recovered during the probe.
    if (outage !== this.#outage || health.sickness === undefined) return true;
    if (others !== "inconclusive") outage.goawayTimer.cancel();
    if (others === "noOtherMasters") return true;

    const nowMs = host.clock.monotonicMs();
    if (others === "ready") {
      // Stepping aside ends the watches too.
      outage.watchesEndedMs = nowMs;
      this.#stepAside(health.sickness);
    } else {
      this.#resumeServing("no other master is ready");
      this.#endWatchesIfDue(outage, others, nowMs);
    }
    return false;
  }

  #endWatchesIfDue(outage: Outage, others: OtherMastersState, nowMs: number): void {
    const watchLifetimeMs = others === "inconclusive" ? OTHERS_UNKNOWN_WATCH_LIFETIME_MS : NO_QUORUM_WATCH_LIFETIME_MS;
    if (nowMs - outage.watchesEndedMs < watchLifetimeMs) return;
    outage.watchesEndedMs = nowMs;
    this.#options.promptReconnect({ endsWatches: true });
  }

  #needsFastMaster(outage: Outage): boolean {
    const { health, host } = this.#options;
    if (this.#isAside || health.sickness === undefined) return false;
    const waitMs = FAST_MASTER_WAIT_MS[health.sickness] ?? 0;
    const nowMs = host.clock.monotonicMs();
    // `waitMs` starts again whenever the sickness changes. The second limit keeps alternating sicknesses from extending it forever.
    return nowMs < this.#healthChangedMs + waitMs && nowMs < outage.beganMs + FAST_MASTER_WAIT_MS_MAX;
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
