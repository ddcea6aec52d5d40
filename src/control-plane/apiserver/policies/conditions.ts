import type { Authorize } from "../../../kube/cel/index.ts";
import type { TimeSlicer } from "../../../lib/host/index.ts";
import type { Condition } from "./compiled.ts";
import { Evaluation, type Subject, type Variable } from "./evaluation.ts";
import { CONDITIONS_COST_MAX } from "./limits.ts";

type ConditionsMet = { readonly kind: "met" | "not met" } | { readonly kind: "error"; readonly why: string };

/** A condition that is false decides, even if others fail. Conditions cannot use the namespace. */
export async function conditionsMet(
  conditions: readonly Condition[],
  subject: Subject,
  how: {
    readonly variables: readonly Variable[];
    readonly authorize: Authorize;
    readonly ignoreErrors: boolean;
    readonly turns: TimeSlicer;
  },
): Promise<ConditionsMet> {
  if (conditions.length === 0) return { kind: "met" };
  const failed = (why: string): ConditionsMet => (how.ignoreErrors ? { kind: "not met" } : { kind: "error", why });
  const run = new Evaluation(
    { ...subject, namespaceObject: undefined },
    { variables: how.variables, budget: CONDITIONS_COST_MAX, authorize: how.authorize },
  );
  const outcomes = [];
  for (const { expression } of conditions) {
    await how.turns.next();
    const outcome = run.evaluate(expression);
    if (outcome.kind === "spent") return failed(outcome.why);
    outcomes.push(outcome);
  }
  if (outcomes.some((o) => o.kind === "value" && o.value === false)) return { kind: "not met" };
  const errors = [...new Set(outcomes.flatMap((o) => (o.kind === "error" ? [o.why] : [])))];
  if (errors.length === 0) return { kind: "met" };
  return failed(errors.length === 1 ? (errors[0] as string) : `[${errors.join(", ")}]`);
}
