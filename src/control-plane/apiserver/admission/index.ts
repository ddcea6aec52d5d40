import { type OptionalParts, optionalPlugins } from "./optional/index.ts";
import { inOrder, isEnabled } from "./order.ts";
import { claimResize } from "./plugins/claim-resize.ts";
import { defaultIngressClass, defaultStorageClass } from "./plugins/default-classes.ts";
import { defaultTolerations } from "./plugins/default-tolerations.ts";
import { deviceAdminAccess } from "./plugins/device-admin-access.ts";
import { limitRanger } from "./plugins/limit-ranger.ts";
import { namespaceLifecycle } from "./plugins/namespace-lifecycle.ts";
import { noPrivileged } from "./plugins/no-privileged.ts";
import { nodeDeclaredFeatureValidator } from "./plugins/node-features.ts";
import { taintNodesByCondition } from "./plugins/node-taint.ts";
import { podResizeValidator } from "./plugins/pod-resize.ts";
import { podSecurity } from "./plugins/pod-security.ts";
import { podTopologyLabels } from "./plugins/pod-topology.ts";
import { priority } from "./plugins/priority.ts";
import { type ChargeQuota, resourceQuota } from "./plugins/resource-quota.ts";
import { runtimeClass } from "./plugins/runtime-class.ts";
import { serviceAccount } from "./plugins/service-account.ts";
import {
  type AsksSigners,
  certificateApproval,
  certificateSigning,
  certificateSubject,
  clusterTrustBundleAttest,
  podCertificateSigning,
} from "./plugins/signers.ts";
import { storageInUse } from "./plugins/storage-in-use.ts";
import { type AdmissionSettings, USUAL_SETTINGS } from "./settings.ts";
import type { AdmissionPlugin, AdmissionReader } from "./types.ts";

export { AdmissionChain } from "./chain.ts";
export type { LimitedResource } from "./optional/covered.ts";
export { EVENT_LIMIT_TYPES, type EventLimit } from "./optional/event-rate-limit.ts";
export type { AsksImages, ImagePolicySettings } from "./optional/image-policy.ts";
export type { AsksRight } from "./optional/owner-references.ts";
export { type Labels, type NodeSelectorSettings, readLabels } from "./optional/pod-node-selector.ts";
export type { TolerationSettings } from "./optional/pod-tolerations.ts";
export type { Toleration } from "./optional/tolerations.ts";
export { isEnabled, PLUGIN_NAMES } from "./order.ts";
export type { PodSecuritySettings } from "./plugins/pod-security.ts";
export type { ChargeQuota } from "./plugins/resource-quota.ts";
export type { AsksSigners } from "./plugins/signers.ts";
export { secretsOfPod } from "./pod-secrets.ts";
export { type Policy as PodSecurityPolicy, readLevel, readVersion } from "./pod-security/policy.ts";
export { changesOnlyGcFields, refuse } from "./requests.ts";
export { type AdmissionSettings, USUAL_SETTINGS } from "./settings.ts";
export type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./types.ts";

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
  const rules = [
    deviceAdminAccess(parts.reader),
    podCertificateSigning(parts.mayUseSigner),
    ...(settings.refusesPrivileged ? [noPrivileged] : []),
  ];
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
  clusterTrustBundleAttest(mayUseSigner),
  certificateSubject,
  defaultIngressClass(reader),
  podTopologyLabels(reader),
  podResizeValidator(reader),
  nodeDeclaredFeatureValidator(reader),
  ...configured,
  resourceQuota(reader, chargeQuota, settings.limitedResources),
];
