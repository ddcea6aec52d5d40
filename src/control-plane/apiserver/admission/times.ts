import { type Family, type Histogram, HistogramVec } from "../../../lib/base/index.ts";
import type { Soon } from "../../../lib/host/index.ts";
import type { AdmissionRequest } from "./types.ts";

/** Upper bounds. Source: Kubernetes' apiserver_admission_controller_admission_duration_seconds. */
const BUCKETS_SECONDS = [0.005, 0.025, 0.1, 0.5, 1, 2.5];
/** Plugins are a few dozen, each with two steps, four operations and two results. */
const SERIES_MAX = 1_000;

type Step = (request: AdmissionRequest) => Soon<void>;

/** How long each plugin took. One that does not wait for anything counts as no time. */
export class AdmissionTimes {
  readonly #all = new HistogramVec(BUCKETS_SECONDS, SERIES_MAX);
  readonly #nowMs: () => number;
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The same step, with its times taken. */
  timed(name: string, type: "admit" | "validate", operation: AdmissionRequest["operation"], step: Step): Step {
    const times = (rejected: "true" | "false"): Histogram =>
      this.#all.of(`${name} ${type} ${operation} ${rejected}`, () => ({ name, operation, rejected, type }));
    const passed = times("false");
    const nowMs = this.#nowMs;
    const refused = (error: unknown, seconds: number): never => {
      times("true").observe(seconds);
      throw error;
    };
    return (request) => {
      let done: Soon<void>;
      try {
        done = step(request);
      } catch (error) {
        return refused(error, 0);
      }
      // Most are done at once, which is within the first bucket: two looks at the clock would take longer than many of them.
      if (done === undefined) return passed.observe(0);
      const beganMs = nowMs();
      const seconds = (): number => (nowMs() - beganMs) / 1_000;
      return done.then(
        () => passed.observe(seconds()),
        (error: unknown) => refused(error, seconds()),
      );
    };
  }
  family(): Family {
    return this.#all.family("apiserver_admission_controller_admission_duration_seconds", "How long admission plugins took, in seconds.");
  }
}
