import { GATE_DEFAULTS } from "./gen/gates.ts";
import { KUBERNETES_MINOR } from "./release.ts";

/** Returns whether a feature gate is on by default in the served release, or undefined if that release has no such gate. */
export function isGateOn(name: string): boolean | undefined {
  if (!Object.hasOwn(GATE_DEFAULTS, name)) return undefined;
  return GATE_DEFAULTS[name]?.findLast(([sinceMinor]) => sinceMinor <= Number(KUBERNETES_MINOR))?.[1];
}
