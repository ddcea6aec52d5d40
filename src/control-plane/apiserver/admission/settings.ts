import type { LimitedResource } from "./optional/covered.ts";
import type { EventLimit } from "./optional/event-rate-limit.ts";
import type { ImagePolicySettings } from "./optional/image-policy.ts";
import type { NodeSelectorSettings } from "./optional/pod-node-selector.ts";
import type { TolerationSettings } from "./optional/pod-tolerations.ts";
import type { ChosenPlugins } from "./order.ts";
import type { TolerationSeconds } from "./plugins/default-tolerations.ts";
import type { PodSecuritySettings } from "./plugins/pod-security.ts";

/** Which plugins run, and what an AdmissionConfiguration says to each. */
export interface AdmissionSettings extends ChosenPlugins {
  /** Admits pods even if the service account `default` does not exist. This is for clusters without the controller that creates it. */
  readonly assumesDefaultAccount?: boolean;
  /** Sets the durations of the tolerations that DefaultTolerationSeconds adds. */
  readonly tolerationSeconds?: TolerationSeconds;
  /** Rejects privileged containers, like kube-apiserver without --allow-privileged. */
  readonly refusesPrivileged?: boolean;
  readonly podSecurity?: PodSecuritySettings;
  readonly nodeSelectors?: NodeSelectorSettings;
  readonly tolerations?: TolerationSettings;
  readonly eventLimits?: readonly EventLimit[];
  readonly imagePolicy?: ImagePolicySettings;
  readonly limitedResources?: readonly LimitedResource[];
}
export const USUAL_SETTINGS: AdmissionSettings = { enabled: [], disabled: [] };
