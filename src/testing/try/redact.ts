import { ABSENT, type Difference, type Race } from "../../faults/search/index.ts";
import { HIDDEN, isSecretField, type SecretValues } from "../../kube/secrets/index.ts";
import type { PlanResult } from "./types.ts";

// Removes secrets from the results of `trimast try` before they are reported. The search itself compares the real values.

const ANOTHER_HIDDEN = "(another hidden value)";

const isInSecret = ({ object, path }: Pick<Difference, "object" | "path">): boolean => object.startsWith("secrets/") && isSecretField(path);

export function redactDifference(difference: Difference, secrets: SecretValues): Difference {
  // A broken rule is described in words, without the values.
  const hidesValues = isInSecret(difference) && !difference.breaksRule;
  const redact = (value: string): string => (hidesValues && value !== ABSENT ? HIDDEN : secrets.redact(value));
  const [expected, actual] = [redact(difference.expected), redact(difference.actual)];
  return { ...difference, expected, actual: actual === HIDDEN && expected === HIDDEN ? ANOTHER_HIDDEN : actual };
}

export function redactRace(race: Race, secrets: SecretValues): Race {
  const hide = (value: string, index: number): string => (value === ABSENT ? value : index === 0 ? HIDDEN : ANOTHER_HIDDEN);
  return { ...race, values: race.values.map(isInSecret(race) ? hide : (value) => secrets.redact(value)) };
}

/** The text of a finding needs no change here, because `Run` has redacted it. */
export function redactResult(result: PlanResult, secrets: SecretValues): PlanResult {
  const { outcome } = result;
  if (!("finding" in outcome)) return result;
  const differences = outcome.finding.differences.map((difference) => redactDifference(difference, secrets));
  return { ...result, outcome: { ...outcome, finding: { ...outcome.finding, differences } } };
}
