import { DelayedTask, type Host, type Timer } from "../../../lib/host/index.ts";
import type { MemberHealth, Sickness } from "../../../store/etcd/member/index.ts";

// Moves API clients away from an unhealthy master (control-plane process). A master contains an API server and a member of the
// etcd-compatible store. If the member is unhealthy, `health.sickness` gives the cause, such as "noLeader", "behind" or "diskStalled".
// The master then repeatedly probes /readyz of the other masters, and acts on the result.
//
// A leader that suspects that it is cut off probes them too. Their readiness needs a leader with a majority, so if one of them is ready while
// the suspicion lasts, this leader has been replaced.

/** The result of probing the other masters. */
export type OtherMastersState =
  /** Another master is ready. This API server steps aside: it stops serving, so that its clients reconnect to the other one. */
  | "ready"
  /** All others are unhealthy or down. This API server keeps serving, but periodically ends its watches, which may be stale. */
  | "noneReady"
  /**
   * None is known to be ready, but some did not respond. Clients may still be able to reach those. So this API server keeps serving, but
   * prompts its clients to reconnect, and ends its watches more often.
   */
  | "inconclusive"
  /** Clients have nowhere else to go, so the probing stops. */
  | "noOtherMasters";

/** Interval between rounds of readiness probes of the other masters. Only an unhealthy master sends them. */
export const PROBE_INTERVAL_MS = 250;
/**
 * The delay before the first probe if the disk has stalled. A single slow write is enough to report a stall, so without this delay
 * it would move all clients to another master.
 */
export const DISK_GRACE_MS = 1_000;
/** If the probes are still inconclusive after this time, clients are prompted to reconnect with an HTTP/2 GOAWAY. */
export const GOAWAY_DELAY_MS = 300;
/** How often watches are ended while the state of some other masters is unknown ("inconclusive"). */
export const OTHERS_UNKNOWN_WATCH_LIFETIME_MS = 5_000;
/** How often watches are ended while no master is ready. kube-apiserver ends them about this long after etcd loses its leader. */
export const NO_QUORUM_WATCH_LIFETIME_MS = 30_000;

// Overload needs a stricter probe. When all masters are overloaded, one of them often happens to be ready, but moving clients there would
// only add work. So if load may be the cause, this master first waits for a fast master: one whose latencies have recently been well
// within the health limits. When that wait is over, any ready master will do.

/** Only a fast master passes this probe. */
const READY_AND_FAST_PATH = "/readyz?unlessSlow";
/** The upper limit of the wait for a fast master. */
export const FAST_MASTER_WAIT_MS_MAX = 30_000;
/** How long to wait for a fast master, by cause. Only the causes that may result from load are listed. */
export const FAST_MASTER_WAIT_MS: Readonly<Partial<Record<Sickness, number>>> = {
  behind: FAST_MASTER_WAIT_MS_MAX,
  // A longer stall indicates a hanging write rather than load, and then even a slow master serves clients better.
  diskStalled: 4_000,
};

export interface StepAsideOptions {
  readonly health: MemberHealth;
  readonly host: Pick<Host, "clock" | "log">;
  /** Requests `path` from the other masters. It never rejects, and ends in a bounded time. */
  readonly probeOtherMasters: (path: string) => Promise<OtherMastersState>;
  readonly stepAside: (why: Sickness) => void;
  readonly comeBack: () => void;
  /** Sends GOAWAY to the clients and optionally ends their watches, but keeps serving. */
  readonly sendAway: (what: { readonly endsWatches: boolean }) => void;
}

/** An uninterrupted period in which the member is unhealthy. The cause may change during it. */
interface Outage {
  readonly beganMs: number;
  /** When the watches were last ended. Initially this is the beginning of the outage. */
  watchesEndedMs: number;
  goawayTimer: Timer | undefined;
}

export class StepAside {
  readonly #options: StepAsideOptions;
  readonly #probeTask: DelayedTask;
  readonly #observer: { stop(): void };
  #outage: Outage | undefined;
  #healthChangedMs = 0;
  #hasSteppedAside = false;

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

  get #cause(): Sickness | undefined {
    const { sickness, suspicion } = this.#options.health;
    return sickness ?? (suspicion?.isCutOff ? "noLeader" : undefined);
  }

  #onHealthChanged(): void {
    const { health, host } = this.#options;
    if (this.#cause === undefined) {
      this.#endOutage();
      this.#comeBack("this master is healthy");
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
    const { health, host, probeOtherMasters, sendAway } = this.#options;
    const outage = this.#outage;
    if (outage === undefined) return true;

    // The timer is set once per outage. That happens before the probe, so that the timer also fires while the probe hangs.
    if (health.sickness !== undefined) outage.goawayTimer ??= host.clock.after(GOAWAY_DELAY_MS, () => sendAway({ endsWatches: false }));
    const others = await probeOtherMasters(this.#needsFastMaster(outage) ? READY_AND_FAST_PATH : "/readyz");
    // The member may have recovered during the probe.
    const cause = this.#cause;
    if (outage !== this.#outage || cause === undefined) return true;
    if (others !== "inconclusive") outage.goawayTimer?.cancel();
    if (others === "noOtherMasters") return true;

    const nowMs = host.clock.monotonicMs();
    if (others === "ready") {
      // Stepping aside ends the watches too.
      outage.watchesEndedMs = nowMs;
      this.#stepAside(cause);
    } else {
      this.#comeBack("no other master is ready");
      this.#endWatchesIfDue(outage, others, nowMs);
    }
    return false;
  }

  #endWatchesIfDue(outage: Outage, others: OtherMastersState, nowMs: number): void {
    const watchLifetimeMs = others === "inconclusive" ? OTHERS_UNKNOWN_WATCH_LIFETIME_MS : NO_QUORUM_WATCH_LIFETIME_MS;
    if (nowMs - outage.watchesEndedMs < watchLifetimeMs) return;
    outage.watchesEndedMs = nowMs;
    this.#options.sendAway({ endsWatches: true });
  }

  #needsFastMaster(outage: Outage): boolean {
    const { health, host } = this.#options;
    if (this.#hasSteppedAside || health.sickness === undefined) return false;
    const waitMs = FAST_MASTER_WAIT_MS[health.sickness] ?? 0;
    const nowMs = host.clock.monotonicMs();
    // The wait starts again whenever the cause changes. The second limit keeps alternating causes from extending the wait forever.
    return nowMs < this.#healthChangedMs + waitMs && nowMs < outage.beganMs + FAST_MASTER_WAIT_MS_MAX;
  }

  #stepAside(why: Sickness): void {
    if (this.#hasSteppedAside) return;
    this.#hasSteppedAside = true;
    this.#options.host.log.warn("the API steps aside: another master is ready", { why });
    this.#options.stepAside(why);
  }
  #comeBack(why: string): void {
    if (!this.#hasSteppedAside) return;
    this.#hasSteppedAside = false;
    this.#options.host.log.info("the API serves again", { why });
    this.#options.comeBack();
  }
}
