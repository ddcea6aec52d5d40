// Decides how `trimast kube-apiserver` treats `--feature-gates`. Trimast behaves like Kubernetes with the default
// gates, and cannot change them: enabling a gate that is off only logs a warning (except for `SECURITY_GATES`), and
// disabling a gate that is on is an error.
import { isFeatureGate, KUBERNETES_RELEASE, LATEST_RELEASE } from "../../kube/meta/index.ts";

/** The outcome of one entry of `--feature-gates`, or of `--runtime-config`, which enables and disables API versions. */
export type ToggleResult =
  | { readonly kind: "unchanged" }
  /** The entry enables a feature that Trimast lacks. Requests that use it fail, and everything else works. */
  | { readonly kind: "unimplemented"; readonly feature: string }
  | { readonly kind: "rejected"; readonly why: string };

/**
 * These gates restrict access, and Trimast does not implement them. Enabling such a gate is an error, because ignoring it would allow
 * more than the operator intended. Each value describes what would happen if the gate were ignored.
 */
export const SECURITY_GATES: ReadonlyMap<string, string> = new Map([
  ["ManifestBasedAdmissionControlConfig", "policies and webhooks from files would not be enforced"],
]);

/**
 * Each of these names enables many gates. A group only causes a warning, even though it may include one of `SECURITY_GATES`. That is
 * safe because such a gate has no effect without further configuration (`staticManifestsDir`), and Trimast rejects that configuration.
 */
const GATE_GROUPS: ReadonlyMap<string, string> = new Map([
  ["AllAlpha", "alpha gates"],
  ["AllBeta", "beta gates that are off by default"],
]);

/** Evaluates one entry of `--feature-gates`. `isOn` is undefined if the entry's value is not a boolean. */
export function evaluateGate(gate: string, isOn: boolean | undefined): ToggleResult {
  const name = gate.startsWith("kube:") ? gate.slice("kube:".length) : gate;
  const reject = (why: string): ToggleResult => ({ kind: "rejected", why });
  const isOnByDefault = isFeatureGate(name) && LATEST_RELEASE.isOn(name);
  if (!isFeatureGate(name) && !GATE_GROUPS.has(name)) return reject(`unrecognized feature gate: ${name}`);
  if (isOn === undefined) return reject(`write ${name}=true or ${name}=false`);

  // An attempt to disable a gate cannot be ignored, because it may be meant to restrict access.
  if (name === "AllBeta" && !isOn) return reject("feature gates cannot be disabled, and most beta gates are on");
  if (isOn === isOnByDefault) return { kind: "unchanged" };
  if (!isOn) return reject(`${name} is enabled by default in Kubernetes ${KUBERNETES_RELEASE}, and feature gates cannot be disabled`);

  const securityConsequence = SECURITY_GATES.get(name);
  if (securityConsequence !== undefined) return reject(`${name} is not implemented, so ${securityConsequence}`);
  return { kind: "unimplemented", feature: GATE_GROUPS.get(name) ?? name };
}
