import { CounterVec, type Family, HistogramVec } from "../../../../lib/base/index.ts";
import type { Outcome } from "./caller.ts";
import type { Hook, Which } from "./configurations.ts";
import { COUNTED_CODE_MAX, DURATION_BUCKETS_SECONDS, SERIES_MAX } from "./limits.ts";

const PREFIX = "apiserver_admission_webhook";
/** Kubernetes' names for both sorts. */
const TYPES = { mutating: "admit", validating: "validating" } as const;

/** Counts the calls of admission webhooks, under Kubernetes' names. */
export class WebhookMetrics {
  readonly #durations = new HistogramVec(DURATION_BUCKETS_SECONDS, SERIES_MAX);
  readonly #requests = new CounterVec(SERIES_MAX);
  readonly #rejections = new CounterVec(SERIES_MAX);
  readonly #ignored = new CounterVec(SERIES_MAX);

  observe(
    { name, ignoresFailures }: Hook,
    outcome: Outcome,
    { which, operation, ms }: { readonly which: Which; readonly operation: string; readonly ms: number },
  ): void {
    const type = TYPES[which];
    const rejected = String(outcome.kind === "refused" || (outcome.kind === "failed" && !ignoresFailures));
    const code = String(Math.min(codeOf(outcome), COUNTED_CODE_MAX));
    const about = { name, operation, type };
    const key = `${name} ${type} ${operation} ${rejected}`;
    this.#durations.observe(key, () => ({ ...about, rejected }), ms / 1_000);
    this.#requests.add(`${key} ${code}`, () => ({ ...about, rejected, code }));
    if (rejected === "true") {
      const labels = { ...about, error_type: errorTypeOf(outcome), rejection_code: code };
      this.#rejections.add(`${key} ${labels.error_type} ${code}`, () => labels);
    } else if (outcome.kind === "failed") this.#ignored.add(`${name} ${type}`, () => ({ name, type }));
  }

  families(): readonly Family[] {
    return [
      this.#durations.family(`${PREFIX}_admission_duration_seconds`, "How long admission webhooks took to answer, in seconds."),
      this.#requests.family(`${PREFIX}_request_total`, "Calls of admission webhooks."),
      this.#rejections.family(`${PREFIX}_rejection_count`, "Requests that admission webhooks refused, or that failed with them."),
      this.#ignored.family(`${PREFIX}_fail_open_count`, "Calls of admission webhooks that failed and were ignored."),
    ];
  }
}

function codeOf(outcome: Outcome): number {
  if (outcome.kind === "allowed") return 200;
  if (outcome.kind === "failed") return outcome.code;
  return outcome.isOwn ? outcome.error.status.code : 0;
}
function errorTypeOf(outcome: Outcome): string {
  if (outcome.kind === "failed") return "calling_webhook_error";
  return outcome.kind === "refused" && outcome.isOwn ? "no_error" : "apiserver_internal_error";
}
