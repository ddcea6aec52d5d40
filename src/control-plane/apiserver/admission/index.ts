import { type OptionalParts, optionalPlugins } from "./optional/index.js";
import { inOrder, isEnabled } from "./order.js";
import { claimResize } from "./plugins/claim-resize.js";
import { defaultIngressClass, defaultStorageClass } from "./plugins/default-classes.js";
import { defaultTolerations } from "./plugins/default-tolerations.js";
import { deviceAdminAccess } from "./plugins/device-admin-access.js";
import { limitRanger } from "./plugins/limit-ranger.js";
import { namespaceLifecycle } from "./plugins/namespace-lifecycle.js";
import { noPrivileged } from "./plugins/no-privileged.js";
import { nodeDeclaredFeatureValidator } from "./plugins/node-features.js";
import { taintNodesByCondition } from "./plugins/node-taint.js";
import { podResizeValidator } from "./plugins/pod-resize.js";
import { podSecurity } from "./plugins/pod-security.js";
import { podTopologyLabels } from "./plugins/pod-topology.js";
import { priority } from "./plugins/priority.js";
import { type ChargeQuota, resourceQuota } from "./plugins/resource-quota.js";
import { runtimeClass } from "./plugins/runtime-class.js";
import { serviceAccount } from "./plugins/service-account.js";
import { type AsksSigners, certificateApproval, certificateSigning, certificateSubject } from "./plugins/signers.js";
import { storageInUse } from "./plugins/storage-in-use.js";
import { type AdmissionSettings, USUAL_SETTINGS } from "./settings.js";
import type { AdmissionPlugin, AdmissionReader } from "./types.js";

export { AdmissionChain } from "./chain.js";
export type { LimitedResource } from "./optional/covered.js";
export { EVENT_LIMIT_TYPES, type EventLimit } from "./optional/event-rate-limit.js";
export type { AsksImages, ImagePolicySettings } from "./optional/image-policy.js";
export type { AsksRight } from "./optional/owner-references.js";
export { type Labels, type NodeSelectorSettings, readLabels } from "./optional/pod-node-selector.js";
export type { TolerationSettings } from "./optional/pod-tolerations.js";
export type { Toleration } from "./optional/tolerations.js";
export { isEnabled, PLUGIN_NAMES } from "./order.js";
export type { PodSecuritySettings } from "./plugins/pod-security.js";
export type { ChargeQuota } from "./plugins/resource-quota.js";
export type { AsksSigners } from "./plugins/signers.js";
export { secretsOfPod } from "./pod-secrets.js";
export { type Policy as PodSecurityPolicy, readLevel, readVersion } from "./pod-security/policy.js";
export { refuse } from "./requests.js";
export { type AdmissionSettings, USUAL_SETTINGS } from "./settings.js";
export type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./types.js";

interface PluginParts extends Omit<OptionalParts, "settings"> {
  readonly reader: AdmissionReader;
  readonly randomSuffix: () => string;
  readonly chargeQuota: ChargeQuota;
  readonly mayUseSigner: AsksSigners;
  readonly nodeRestriction: AdmissionPlugin;
  /** The cluster's policies and webhooks, in order. They run before quotas are charged. */
  readonly configured: readonly AdmissionPlugin[];
  /** Absent: Kubernetes' default set. */
  readonly settings?: AdmissionSettings | undefined;
}

/** Those that are enabled, in Kubernetes' order: all admit in this order, then all validate in it. */
export function admissionPlugins({ settings = USUAL_SETTINGS, ...parts }: PluginParts): readonly AdmissionPlugin[] {
  const all = [...defaultPlugins({ ...parts, settings }), ...optionalPlugins({ ...parts, settings })];
  // Kubernetes enforces these rules outside its admission plugins, so they cannot be enabled or disabled by name.
  const rules = [deviceAdminAccess(parts.reader), ...(settings.refusesPrivileged ? [noPrivileged] : [])];
  return [...rules, ...inOrder(all.filter(({ name }) => isEnabled(settings, name)))];
}
const defaultPlugins = ({
  reader,
  randomSuffix,
  chargeQuota,
  mayUseSigner,
  nodeRestriction,
  configured,
  settings,
}: PluginParts & { readonly settings: AdmissionSettings }): readonly AdmissionPlugin[] => [
  namespaceLifecycle(reader),
  limitRanger(reader),
  serviceAccount(reader, randomSuffix, settings.assumesDefaultAccount),
  nodeRestriction,
  taintNodesByCondition,
  podSecurity(reader, settings.podSecurity),
  priority(reader),
  defaultTolerations(settings.tolerationSeconds),
  defaultStorageClass(reader),
  storageInUse,
  claimResize(reader),
  runtimeClass(reader),
  certificateApproval(mayUseSigner),
  certificateSigning(mayUseSigner),
  certificateSubject,
  defaultIngressClass(reader),
  podTopologyLabels(reader),
  podResizeValidator(reader),
  nodeDeclaredFeatureValidator(reader),
  ...configured,
  resourceQuota(reader, chargeQuota, settings.limitedResources),
];
