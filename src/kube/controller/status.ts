import { isRecord } from "../../lib/base/index.ts";
import type { ApiObject } from "../api/index.ts";
import { timeText } from "../client/index.ts";
import { encodeJson, equalJson, type Json, parseJson } from "../meta/index.ts";
import { readCondition } from "./options.ts";
import type { ConditionInput } from "./types.ts";

type Fields = Readonly<Record<string, unknown>>;
const CONDITION_STATUSES = { true: "True", false: "False", Unknown: "Unknown" } as const;

/** Collects what one reconciliation sets in an object's status. */
export class StatusDraft {
  readonly #generation: number | undefined;
  readonly #stored: Fields;
  #status: Fields;

  constructor(object: ApiObject & { readonly status?: unknown }) {
    this.#generation = object.metadata.generation;
    this.#stored = isRecord(object.status) ? object.status : {};
    this.#status = this.#stored;
  }

  set(fields: Fields): void {
    this.#status = { ...this.#status, ...fields };
  }

  /** As in Kubernetes, the time of the transition changes only with the condition's status. */
  setCondition(input: ConditionInput, nowMs: number): void {
    const { type, reason, message, status: given } = readCondition(input, "setCondition: condition");
    const status = CONDITION_STATUSES[`${given}`];
    const listConditions = ({ conditions }: Fields): readonly Fields[] => (Array.isArray(conditions) ? conditions : []);
    const stored = listConditions(this.#stored).find((other) => other["type"] === type);
    const lastTransitionTime = stored?.["status"] === status ? stored["lastTransitionTime"] : timeText(nowMs);
    const condition = { type, status, reason, message, observedGeneration: this.#generation, lastTransitionTime };
    const conditions = listConditions(this.#status);
    const index = conditions.findIndex((other) => other["type"] === type);
    this.set({ conditions: index < 0 ? [...conditions, condition] : conditions.with(index, condition) });
  }

  /** Returns the status to write, or undefined if it is unchanged. Only a call that has succeeded has observed its generation. */
  finish(hasSucceeded: boolean): Json | undefined {
    if (this.#status === this.#stored) return undefined;
    if (hasSucceeded) this.set({ observedGeneration: this.#generation });
    // The comparison is of what would be sent, in which dates are texts and undefined fields are absent.
    const status = parseJson(encodeJson(this.#status as Json)) as Json;
    return equalJson(status, this.#stored as Json) ? undefined : status;
  }
}
