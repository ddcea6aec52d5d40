import type { Container, Probe } from "../../../kube/api/index.ts";
import { backoffMs } from "../../../lib/base/index.ts";
import type { Clock, Timer } from "../../../lib/host/index.ts";
import { expand } from "../config/index.ts";
import type { ProbeResults } from "../plan/index.ts";
import { runHandler, type Target } from "./handlers.ts";
import { RETRY_SECONDS } from "./limits.ts";
import type { Outcome } from "./outcome.ts";

type Kind = "startup" | "readiness" | "liveness";
const TITLES = { startup: "Startup", readiness: "Readiness", liveness: "Liveness" } as const;

export interface ProberOptions {
  readonly target: Target;
  readonly clock: Clock;
  /** What an earlier kubelet knew about the same container. */
  readonly initial: Pick<ProbeResults, "isStarted" | "isReady">;
  /** After each answer, and each that did not come. */
  probed?(probe: { readonly kind: Kind; readonly isFine: boolean; readonly seconds: number }): void;
  /** The results have changed. */
  changed(): void;
  tell(reason: "Unhealthy" | "ProbeWarning", message: string): void;
}

/** Runs the probes of one running container: the start-up probe first, then the others. */
export class Prober {
  readonly #o: ProberOptions;
  readonly #timers = new Map<Kind, Timer>();
  readonly #streaks = new Map<Kind, { isFine: boolean; count: number }>();
  readonly #beganMs: number;
  #results: ProbeResults;
  /** Holds the kinds of probe that no longer run. */
  readonly #stopped = new Set<Kind>();

  constructor(options: ProberOptions) {
    this.#o = options;
    this.#beganMs = options.clock.monotonicMs();
    const { startupProbe, readinessProbe } = options.target.container;
    const isStarted = startupProbe === undefined || options.initial.isStarted;
    this.#results = { isStarted, isReady: isStarted && (readinessProbe === undefined || options.initial.isReady), failed: undefined };
    if (isStarted) this.#begin();
    else this.#schedule("startup", startupProbe, startupProbe.initialDelaySeconds ?? 0);
  }
  get results(): ProbeResults {
    return this.#results;
  }
  stop(kinds: readonly Kind[] = ["startup", "liveness", "readiness"]): void {
    for (const kind of kinds) {
      this.#stopped.add(kind);
      this.#timers.get(kind)?.cancel();
    }
  }

  #begin(): void {
    const { readinessProbe, livenessProbe } = this.#o.target.container;
    // A kubelet counts each delay from the container's start, not from the end of the startup probe.
    const passedSeconds = (this.#o.clock.monotonicMs() - this.#beganMs) / 1_000;
    const restOf = ({ initialDelaySeconds = 0 }: Probe): number => Math.max(0, initialDelaySeconds - passedSeconds);
    if (readinessProbe !== undefined) this.#schedule("readiness", readinessProbe, restOf(readinessProbe));
    if (livenessProbe !== undefined) this.#schedule("liveness", livenessProbe, restOf(livenessProbe));
  }
  #schedule(kind: Kind, probe: Probe, delaySeconds: number): void {
    if (this.#stopped.has(kind)) return;
    this.#timers.set(
      kind,
      this.#o.clock.after(delaySeconds * 1_000, () => void this.#probe(kind, probe)),
    );
  }
  async #probe(kind: Kind, probe: Probe): Promise<void> {
    const beganMs = this.#o.clock.monotonicMs();
    const outcome = await runHandler(withVariables(probe, this.#o.target.container), this.#o.target, probe.timeoutSeconds);
    if (this.#stopped.has(kind)) return;
    const tookSeconds = (this.#o.clock.monotonicMs() - beganMs) / 1_000;
    if (!outcome.isFine && outcome.isUnknown) {
      this.#o.tell("Unhealthy", `${TITLES[kind]} probe errored and resulted in unknown state: ${outcome.output}`);
      return this.#schedule(kind, probe, Math.max(0, probe.periodSeconds - tookSeconds));
    }
    this.#o.probed?.({ kind, isFine: outcome.isFine, seconds: tookSeconds });
    const isOver = this.#count(kind, probe, outcome);
    if (!isOver) this.#schedule(kind, probe, Math.max(0, this.#pauseSeconds(kind, probe) - tookSeconds));
  }
  /**
   * Servers listen a moment after their container starts, and a whole period more would delay the pod. A kubelet, too, probes again each time that
   * it syncs a pod that is not ready.
   */
  #pauseSeconds(kind: Kind, { periodSeconds }: Probe): number {
    const { isFine = true, count = 0 } = this.#streaks.get(kind) ?? {};
    const isAwaited = kind === "readiness" && !this.#results.isReady && !isFine;
    return isAwaited ? backoffMs(count - 1, RETRY_SECONDS * 1_000, periodSeconds * 1_000) / 1_000 : periodSeconds;
  }
  /** Returns whether this probe has nothing more to find out. */
  #count(kind: Kind, probe: Probe, outcome: Outcome): boolean {
    const { isFine } = outcome;
    if (!outcome.isFine) this.#o.tell("Unhealthy", `${TITLES[kind]} probe failed: ${outcome.output}`);
    else if (outcome.warning !== undefined) this.#o.tell("ProbeWarning", `${TITLES[kind]} probe warning: ${outcome.warning}`);
    const before = this.#streaks.get(kind);
    const count = before?.isFine === isFine ? before.count + 1 : 1;
    this.#streaks.set(kind, { isFine, count });
    if (count < (isFine ? probe.successThreshold : probe.failureThreshold)) return false;
    if (kind === "readiness") this.#set({ ...this.#results, isReady: isFine });
    else if (!isFine) this.#set({ ...this.#results, failed: kind });
    else if (kind === "startup") {
      this.#set({ ...this.#results, isStarted: true, isReady: this.#o.target.container.readinessProbe === undefined });
      this.#begin();
    }
    return kind === "startup" || (kind === "liveness" && !isFine);
  }
  #set(results: ProbeResults): void {
    const before = this.#results;
    this.#results = results;
    const isSame = before.isReady === results.isReady && before.isStarted === results.isStarted && before.failed === results.failed;
    if (!isSame) this.#o.changed();
  }
}

/** Variables with a text of their own can be named in a command. Those that come from elsewhere are empty there, as in a kubelet. */
function withVariables(probe: Probe, { env = [] }: Container): Probe {
  if (probe.exec === undefined) return probe;
  const values = new Map(env.map(({ name, value = "" }) => [name, value]));
  return { ...probe, exec: { command: (probe.exec.command ?? []).map((word) => expand(word, (name) => values.get(name))) } };
}
