import { CounterVec, DURATION_SECONDS, type Family, HistogramVec } from "../../../lib/base/index.ts";
import { AnswerError } from "../webhooks/index.ts";
import { SERIES_MAX } from "./limits.ts";

/** What came of a question, by Kubernetes' names. */
type Outcome = "success" | "timeout" | "error";
const outcomeOf = (error: Error | undefined): Outcome => {
  if (error === undefined) return "success";
  return error.name === "TimeoutError" || (error instanceof AnswerError && error.code === 504) ? "timeout" : "error";
};

/** What is counted of authorization webhooks, by their names in the configuration. It outlives changes of that. */
export class WebhookMeasures {
  readonly #asked = new CounterVec(SERIES_MAX);
  readonly #seconds = new HistogramVec(DURATION_SECONDS, SERIES_MAX);
  readonly #open = new CounterVec(SERIES_MAX);
  readonly #excluded = new CounterVec(SERIES_MAX);
  readonly #faults = new CounterVec(SERIES_MAX);

  /** After each attempt. */
  asked(name: string, seconds: number, error: Error | undefined): void {
    const result = outcomeOf(error);
    const labels = () => ({ name, result });
    this.#asked.add(`${name} ${result}`, labels);
    this.#seconds.observe(`${name} ${result}`, labels, seconds);
  }
  /** A request went on to the next authorizer because this one did not answer. */
  passedOver(name: string, error: Error): void {
    const result = outcomeOf(error);
    this.#open.add(`${name} ${result}`, () => ({ name, result }));
  }
  excluded(name: string): void {
    this.#excluded.add(name, () => ({ type: "Webhook", name }));
  }
  conditionFailed(name: string): void {
    this.#faults.add(name, () => ({ type: "Webhook", name }));
  }

  families(): readonly Family[] {
    const prefix = "apiserver_authorization_";
    return [
      this.#asked.family(`${prefix}webhook_evaluations_total`, "Questions to authorization webhooks, by what came of them."),
      this.#seconds.family(`${prefix}webhook_duration_seconds`, "How long authorization webhooks take."),
      this.#open.family(`${prefix}webhook_evaluations_fail_open_total`, "Requests that went on because a webhook did not answer."),
      this.#excluded.family(`${prefix}match_condition_exclusions_total`, "Requests about which match conditions ask no webhook."),
      this.#faults.family(`${prefix}match_condition_evaluation_errors_total`, "Requests for which match conditions failed."),
    ];
  }
}
