import { internalError } from "../../../../kube/meta/index.ts";
import type { TimeSlicer } from "../../../../lib/host/index.ts";
import {
  conditionsMet,
  type Decisions,
  inVersion,
  type MatchParts,
  namespaceMatches,
  objectMatches,
  ruleFor,
  type Seen,
  subjectOf,
} from "../../policies/index.ts";
import type { ResourceTable } from "../../resources/index.ts";
import { type AdmissionRequest, refuse } from "../index.ts";
import type { Hook } from "./configurations.ts";

/** A webhook whose rules fit a request, and the form in which it wants to see it. */
export interface Fitting {
  readonly hook: Hook;
  readonly seen: Seen;
}
export interface Applying {
  readonly table: ResourceTable;
  readonly match: MatchParts;
  readonly decisions: Decisions;
  readonly turns: TimeSlicer;
}

/** The webhooks whose rules name the request. Rules come first, because they need nothing that has to be read. */
export function fitting(hooks: readonly Hook[], request: AdmissionRequest, match: Pick<MatchParts, "equivalents">): readonly Fitting[] {
  const found: Fitting[] = [];
  for (const hook of hooks) {
    const seen = ruleFor(request, hook.rules, []) ?? (hook.matchesEquivalents ? equivalentFor(hook, request, match) : undefined);
    if (seen !== undefined) found.push({ hook, seen });
  }
  return found;
}
const equivalentFor = ({ rules }: Hook, request: AdmissionRequest, match: Pick<MatchParts, "equivalents">): Seen | undefined =>
  rules.length === 0 ? undefined : ruleFor(request, rules, match.equivalents(request));

/** Whether selectors and conditions want the request, as it is now. Throws if that cannot be said. */
export async function applies({ hook, seen }: Fitting, request: AdmissionRequest, x: Applying): Promise<boolean> {
  const namespace = await namespaceMatches(request, hook.namespaceSelector, x.match);
  const object = objectMatches(request, hook.objectSelector);
  if (namespace === false || object === false) return false;
  if (namespace !== true) {
    // A namespace that is gone is answered as that.
    if (request.namespace !== "") await x.match.namespace(request.namespace);
    throw internalError(namespace);
  }
  if (object !== true) throw internalError(object);
  return hook.conditions.length === 0 || meets({ hook, seen }, request, x);
}

async function meets({ hook, seen }: Fitting, request: AdmissionRequest, { table, decisions, turns }: Applying): Promise<boolean> {
  const object = await inVersion(table, request, seen, request.object);
  const old = await inVersion(table, request, seen, request.old);
  const subject = subjectOf(request, seen, { object, old, params: undefined, namespaceObject: undefined });
  const how = { variables: [], authorize: decisions.authorize, ignoreErrors: hook.ignoresFailures, turns };
  const met = await decisions.settled(() => conditionsMet(hook.conditions, subject, how));
  if (met.kind !== "error") return met.kind === "met";
  throw refuse(request, met.why);
}
