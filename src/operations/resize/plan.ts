import { applyChange, hasHealthyMajority, keepsQuorum, listUnhealthyVoters, type MemberHealth } from "../../cluster/membership/index.ts";

/** Describes the state of one master, which is either part of the cluster or a spare. */
export interface MasterFacts {
  readonly name: string;
  /** True if the master is in the cluster's settings, so that `up` starts it. */
  readonly isListed: boolean;
  readonly membership: "none" | "learner" | "voter";
  /** A master is `left` if it votes but has sent its clients away, and `unhealthy` if its process exists but cannot be counted on. */
  readonly state: "down" | "unhealthy" | "left" | "healthy";
  readonly hasData: boolean;
  /** True if the master is a member that has never run. */
  readonly isNew?: boolean;
}

export interface Step {
  readonly kind: "add" | "start" | "restart" | "promote" | "remove" | "retire";
  readonly name: string;
}

export type Plan =
  | { readonly kind: "steps"; readonly steps: readonly Step[] }
  /** After `step`, too few voters would be healthy. `unhealthy` names the others. */
  | { readonly kind: "losesQuorum"; readonly step: Step; readonly unhealthy: readonly string[] }
  /** With its strict check of reconfigurations, the store adds a member only while it reaches all voters. */
  | { readonly kind: "needsAllVoters"; readonly step: Step; readonly unhealthy: readonly string[] };

const REMOVAL_ORDER: readonly MasterFacts["state"][] = ["down", "unhealthy", "left", "healthy"];

/**
 * Returns the steps after which the first `count` of `masters` are the cluster's voters. Masters are added before any is removed, and
 * healthy ones are removed last. If any step would lose the quorum, the whole plan is refused, so that a resize does not stop halfway.
 */
export function planResize(masters: readonly MasterFacts[], count: number, isStrict = true): Plan {
  const surplus = masters.slice(count).toReversed();
  const departing = REMOVAL_ORDER.flatMap((state) => surplus.filter((m) => m.state === state));
  const steps = [...masters.slice(0, count).flatMap(planArrival), ...departing.flatMap(planDeparture)];
  let members: readonly MemberHealth[] = masters
    .filter(({ membership }) => membership !== "none")
    .map(({ name, membership, state }) => ({
      name,
      isLearner: membership === "learner",
      isHealthy: state === "healthy" || state === "left",
    }));
  for (const step of steps) {
    const { kind, name } = step;
    if (kind === "promote" || kind === "remove") members = applyChange(members, { kind, name });
    const unhealthy = listUnhealthyVoters(members);
    if (!hasHealthyMajority(members)) return { kind: "losesQuorum", step, unhealthy };
    if (unhealthy.length === 0) continue;
    // Two voters cannot avoid a short outage in a restart, so it is refused only if a repair would avoid it.
    if (kind === "restart" && !keepsQuorum(members, { kind: "stop", name })) return { kind: "losesQuorum", step, unhealthy };
    if (kind === "add" && isStrict) return { kind: "needsAllVoters", step, unhealthy };
  }
  return { kind: "steps", steps };
}

/** A voter that has run before stays down, because the user may have stopped it on purpose. */
function planArrival({ name, isListed, membership, state, isNew }: MasterFacts): readonly Step[] {
  const toSteps = (...kinds: readonly Step["kind"][]): readonly Step[] => kinds.map((kind) => ({ kind, name }));
  if (membership === "none" || !isListed) return toSteps("add", "start", "promote");
  const revival = state === "left" ? toSteps("restart") : [];
  if (membership === "voter" && !(isNew && state === "down")) return revival;
  return [...(state === "down" ? toSteps("start") : revival), ...toSteps("promote")];
}

function planDeparture({ name, isListed, membership, hasData }: MasterFacts): readonly Step[] {
  const retire: Step = { kind: "retire", name };
  if (membership !== "none") return [{ kind: "remove", name }, retire];
  return isListed || hasData ? [retire] : [];
}
