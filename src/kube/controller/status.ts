import { isRecord } from "../../lib/base/index.ts";
import type { ApiObject } from "../api/index.ts";
import { timeText } from "../client/index.ts";
import { encodeJson, equalJson, type Json, parseJson } from "../meta/index.ts";
import { readCondition } from "./options.ts";
import type { ConditionInput } from "./types.ts";

type Fields = Readonly<Record<string, unknown>>;
const CONDITION_STATUSES = { true: "True", false: "False", Unknown: "Unknown" } as const;

/** Collects what one reconciliation sets in an object's status, so that it can be applied to a newer state of the object too. */
export class StatusDraft {
  readonly #generation: number | undefined;
  readonly #conditions = new Map<string, Fields>();
  #fields: Fields = {};

  constructor({ metadata }: ApiObject) {
    this.#generation = metadata.generation;
  }

  get isEmpty(): boolean {
    return this.#conditions.size === 0 && Object.keys(this.#fields).length === 0;
  }

  set(fields: Fields): void {
    this.#fields = { ...this.#fields, ...fields };
  }

  setCondition(input: ConditionInput, nowMs: number): void {
    const { status, ...rest } = readCondition(input, "setCondition: condition");
    const times = { observedGeneration: this.#generation, lastTransitionTime: timeText(nowMs) };
    this.#conditions.set(rest.type, { ...rest, status: CONDITION_STATUSES[`${status}`], ...times });
  }

  /** Returns the status to write, or undefined if the object has it already. */
  applyTo(object: ApiObject & { readonly status?: unknown }): Json | undefined {
    if (this.isEmpty) return undefined;
    const stored = isRecord(object.status) ? object.status : {};
    const changed: Record<string, unknown> = { ...stored, ...this.#fields };
    const existing: readonly Fields[] = Array.isArray(changed["conditions"]) ? changed["conditions"] : [];
    const conditions = new Map(existing.map((condition) => [condition["type"], condition]));
    for (const [type, condition] of this.#conditions) {
      const former = conditions.get(type);
      // As in Kubernetes, the time of the transition changes only with the condition's status.
      const time = former !== undefined && former["status"] === condition["status"] ? former : condition;
      conditions.set(type, { ...condition, lastTransitionTime: time["lastTransitionTime"] });
    }
    if (this.#conditions.size > 0) changed["conditions"] = [...conditions.values()];
    // The comparison is of what would be sent, in which dates are texts and undefined fields are absent.
    const status = parseJson(encodeJson(changed as Json)) as Json;
    return equalJson(status, stored as Json) ? undefined : status;
  }
}
