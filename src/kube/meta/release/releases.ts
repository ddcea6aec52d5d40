import { GATE_DEFAULTS, LATEST_MINOR } from "./gen/gates.ts";

export type FeatureGate = keyof typeof GATE_DEFAULTS;
export const isFeatureGate = (name: string): name is FeatureGate => Object.hasOwn(GATE_DEFAULTS, name);

/** A minor release of Kubernetes that a cluster can serve. The previous one is emulated through its feature gates. */
export interface KubernetesRelease {
  readonly minor: number;
  /** Users write it in this form, with the major and the minor number. */
  readonly name: string;
  /** Components report it in this form, with a "v" and a patch number. */
  readonly version: string;
  /** Returns whether the gate is on by default. A gate of a later release is off, and whatever has no gate is on. */
  isOn(gate: FeatureGate | undefined): boolean;
}

export const KUBERNETES_MAJOR = "1";

function createRelease(minor: number): KubernetesRelease {
  const name = `${KUBERNETES_MAJOR}.${minor}`;
  const isOn = (gate: FeatureGate | undefined): boolean =>
    gate === undefined || GATE_DEFAULTS[gate].findLast(([sinceMinor]) => sinceMinor <= minor)?.[1] === true;
  return { minor, name, version: `v${name}.0`, isOn };
}

/** Messages, columns and fixes always follow this release, whichever one a cluster serves. */
export const LATEST_RELEASE = createRelease(LATEST_MINOR);
export const PREVIOUS_RELEASE = createRelease(LATEST_MINOR - 1);
export const SERVED_RELEASES: readonly KubernetesRelease[] = [PREVIOUS_RELEASE, LATEST_RELEASE];

/** Returns the release with a name such as "1.37", or undefined if it cannot be served. */
export const findRelease = (name: string): KubernetesRelease | undefined => SERVED_RELEASES.find((release) => release.name === name);

export const KUBERNETES_MINOR = `${LATEST_MINOR}`;
export const KUBERNETES_RELEASE = LATEST_RELEASE.name;
export const KUBERNETES_VERSION = LATEST_RELEASE.version;
