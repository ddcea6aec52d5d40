import { ALLOCATION_RULES } from "./allocations.ts";
import { COUNT_RULES } from "./counts.ts";
import { EVICTION_RULES } from "./evictions.ts";
import { type Exception, ONLY_OF_KUBERNETES } from "./exceptions.ts";
import { type Change, type History, revisionOf, scopeOf } from "./history.ts";
import { OWNERSHIP_RULES } from "./ownership.ts";
import { Past } from "./past.ts";
import { PLACEMENT_RULES } from "./placement.ts";
import { ROLLOUT_RULES } from "./rollouts.ts";
import { STATEFUL_RULES } from "./stateful.ts";

const RULES = {
  ...ROLLOUT_RULES,
  ...COUNT_RULES,
  ...STATEFUL_RULES,
  ...EVICTION_RULES,
  ...PLACEMENT_RULES,
  ...OWNERSHIP_RULES,
  ...ALLOCATION_RULES,
};
export type RuleName = keyof typeof RULES;
export const RULE_NAMES = Object.keys(RULES) as readonly RuleName[];

export interface Finding {
  readonly rule: RuleName;
  readonly scope: string;
  readonly revision: number;
  readonly text: string;
  readonly exception: Exception | undefined;
}
export interface Judgment {
  readonly alarms: readonly Finding[];
  /** The rules that were broken in a situation in which Kubernetes breaks them too. */
  readonly excepted: readonly Finding[];
  /** How many actions each rule has judged, and how often each exception applied. */
  readonly counts: ReadonlyMap<string, number>;
}

/** Replays a history in the order of its revisions, and judges each change by each rule. */
export function judge(history: History): Judgment {
  const past = new Past(history);
  const denied = history.isOfKubernetes ? [] : ONLY_OF_KUBERNETES;
  const findings: Finding[] = [];
  const counts = new Map<string, number>(RULE_NAMES.map((rule) => [rule, 0]));
  const count = (name: string): unknown => counts.set(name, (counts.get(name) ?? 0) + 1);
  for (const change of inOrder(history.changes)) {
    const life = past.apply(change);
    for (const rule of RULE_NAMES) {
      const verdict = RULES[rule](life, past);
      if (verdict !== undefined) count(rule);
      if (verdict?.kind !== "broken") continue;
      const [scope, revision] = [scopeOf(life.now), revisionOf(life.now)];
      const exception = denied.some((name) => name === verdict.exception) ? undefined : verdict.exception;
      const text = `${rule}: ${life.now.kind} ${life.now.metadata.name} of ${scope} at revision ${revision}: ${verdict.text}`;
      findings.push({ rule, scope, revision, text, exception });
      if (exception !== undefined) count(`${rule}, except ${exception}`);
    }
  }
  return { alarms: findings.filter(({ exception }) => !exception), excepted: findings.filter(({ exception }) => exception), counts };
}

/** Sorts by revision. A write happened before any later one arrived, which corrects the times of a slow watch. */
export function inOrder(changes: readonly Change[]): readonly Change[] {
  let atMs = Number.POSITIVE_INFINITY;
  const newestFirst = [...changes].sort((a, b) => revisionOf(b.object) - revisionOf(a.object));
  return newestFirst
    .map((change) => {
      atMs = Math.min(atMs, change.atMs);
      return { ...change, atMs };
    })
    .reverse();
}
