// Decides how `trimast kube-apiserver` treats `--feature-gates`. Trimast behaves like Kubernetes with the default
// gates, and cannot change them: enabling a gate that is off only logs a warning, and
// disabling a gate that is on is an error.
import { isFeatureGate, type KubernetesRelease } from "../../kube/meta/index.ts";

/** The outcome of one entry of `--feature-gates`, or of `--runtime-config`, which enables and disables API versions. */
export type ToggleResult =
  | { readonly kind: "unchanged" }
  /** The entry enables a feature that Trimast lacks. Requests that use it fail, and everything else works. */
  | { readonly kind: "unimplemented"; readonly feature: string }
  | { readonly kind: "rejected"; readonly why: string };

/** Each of these names enables many gates. */
const GATE_GROUPS: ReadonlyMap<string, string> = new Map([
  ["AllAlpha", "alpha gates"],
  ["AllBeta", "beta gates that are off by default"],
]);

/** Evaluates one entry of `--feature-gates`. `isOn` is undefined if the entry's value is not a boolean. */
export function evaluateGate(gate: string, isOn: boolean | undefined, release: KubernetesRelease): ToggleResult {
  const name = gate.startsWith("kube:") ? gate.slice("kube:".length) : gate;
  const reject = (why: string): ToggleResult => ({ kind: "rejected", why });
  const isOnByDefault = isFeatureGate(name) && release.isOn(name);
  if (!isFeatureGate(name) && !GATE_GROUPS.has(name)) return reject(`unrecognized feature gate: ${name}`);
  if (isOn === undefined) return reject(`write ${name}=true or ${name}=false`);

  // An attempt to disable a gate cannot be ignored, because it may be meant to restrict access.
  if (name === "AllBeta" && !isOn) return reject("feature gates cannot be disabled, and most beta gates are on");
  if (isOn === isOnByDefault) return { kind: "unchanged" };
  if (!isOn) return reject(`${name} is enabled by default in Kubernetes ${release.name}, and feature gates cannot be disabled`);

  return { kind: "unimplemented", feature: GATE_GROUPS.get(name) ?? name };
}
