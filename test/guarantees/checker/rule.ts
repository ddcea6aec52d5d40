import type { ApiObject } from "../../../src/kube/api/index.ts";
import type { Exception } from "./exceptions.ts";
import { isKind, type Kind, type Kinds } from "./history.ts";
import type { Life, Past } from "./past.ts";

export type Verdict =
  { readonly kind: "kept" } | { readonly kind: "broken"; readonly text: string; readonly exception: Exception | undefined };
/** Judges the latest change of an object. Returns undefined if the rule does not apply to it. */
export type Rule<T extends ApiObject = ApiObject> = (life: Life<T>, past: Past) => Verdict | undefined;

/** `exceptions` says which of the situations apply in which Kubernetes breaks the rule too. */
export function demand(holds: boolean, text: string, exceptions: Partial<Record<Exception, boolean>> = {}): Verdict {
  if (holds) return { kind: "kept" };
  return { kind: "broken", text, exception: (Object.keys(exceptions) as Exception[]).find((name) => exceptions[name]) };
}

const isBound = (object: ApiObject): boolean => isKind(object, "Pod") && object.spec.nodeName !== undefined;
export const ACTIONS = {
  create: (life: Life) => life.before === undefined,
  write: (life: Life) => !life.isGone,
  bind: ({ before, now }: Life) => before !== undefined && !isBound(before) && isBound(now),
  /** The deletion begins. Finalizers or a grace period may keep the object. */
  delete: (life: Life) => life.deletion === life.changes.at(-1),
  remove: (life: Life) => life.isGone,
};

export const on =
  <K extends Kind>(action: keyof typeof ACTIONS, kind: K, rule: Rule<Kinds[K]>): Rule =>
  (life, past) =>
    life.now.kind === kind && ACTIONS[action](life) ? rule(life as Life<Kinds[K]>, past) : undefined;
