import type { Condition } from "./types.ts";

/** What a condition says, before it is compared with the one that is there. */
export type ConditionResult = Pick<Condition, "type" | "status" | "reason" | "message">;

export const trueCondition = (type: string, reason = type, message = ""): ConditionResult => ({ type, status: "True", reason, message });
export const falseCondition = (type: string, reason: string, message: string): ConditionResult => ({
  type,
  status: "False",
  reason,
  message,
});

/** A condition whose status stays keeps its time. Those of other types stay as they are. */
export function conditionsAfter(
  before: readonly Condition[] = [],
  said: readonly ConditionResult[],
  at: { readonly generation: number | undefined; readonly now: string },
): readonly Condition[] {
  const types = new Set(said.map(({ type }) => type));
  const fresh = said.map((one): Condition => {
    const existing = before.find(({ type }) => type === one.type);
    const lastTransitionTime = existing?.status === one.status ? (existing.lastTransitionTime ?? at.now) : at.now;
    return { ...one, lastTransitionTime, observedGeneration: at.generation ?? 0 };
  });
  return [...before.filter(({ type }) => !types.has(type)), ...fresh];
}
