/**
 * Kubernetes' admission plugins in their order. `byDefault`: those that run unless they are disabled. Some of them have no part here, since
 * what they check is behind a feature gate that is off.
 */
const PLUGINS: readonly { readonly name: string; readonly byDefault?: true }[] = [
  { name: "AlwaysAdmit" },
  { name: "NamespaceAutoProvision" },
  { name: "NamespaceLifecycle", byDefault: true },
  { name: "NamespaceExists" },
  { name: "LimitPodHardAntiAffinityTopology" },
  { name: "LimitRanger", byDefault: true },
  { name: "ServiceAccount", byDefault: true },
  // kubeadm turns it on, and so does this server.
  { name: "NodeRestriction", byDefault: true },
  { name: "TaintNodesByCondition", byDefault: true },
  { name: "AlwaysPullImages" },
  { name: "ImagePolicyWebhook" },
  { name: "PodSecurity", byDefault: true },
  { name: "PodNodeSelector" },
  { name: "Priority", byDefault: true },
  { name: "DefaultTolerationSeconds", byDefault: true },
  { name: "PodTolerationRestriction" },
  { name: "EventRateLimit" },
  { name: "ExtendedResourceToleration" },
  { name: "DefaultStorageClass", byDefault: true },
  { name: "StorageObjectInUseProtection", byDefault: true },
  { name: "PodGroupProtection", byDefault: true },
  { name: "OwnerReferencesPermissionEnforcement" },
  { name: "PersistentVolumeClaimResize", byDefault: true },
  { name: "RuntimeClass", byDefault: true },
  { name: "CertificateApproval", byDefault: true },
  { name: "CertificateSigning", byDefault: true },
  { name: "ClusterTrustBundleAttest", byDefault: true },
  { name: "CertificateSubjectRestriction", byDefault: true },
  { name: "DefaultIngressClass", byDefault: true },
  { name: "DenyServiceExternalIPs" },
  { name: "PodTopologyLabels", byDefault: true },
  { name: "NodeDeclaredFeatureValidator", byDefault: true },
  { name: "PodResizeValidator", byDefault: true },
  { name: "MutatingAdmissionPolicy", byDefault: true },
  { name: "MutatingAdmissionWebhook", byDefault: true },
  { name: "ValidatingAdmissionPolicy", byDefault: true },
  { name: "ValidatingAdmissionWebhook", byDefault: true },
  { name: "ResourceQuota", byDefault: true },
  { name: "AlwaysDeny" },
];
export const PLUGIN_NAMES: readonly string[] = PLUGINS.map(({ name }) => name);

/** As kube-apiserver's --enable-admission-plugins and --disable-admission-plugins. */
export interface ChosenPlugins {
  readonly enabled: readonly string[];
  readonly disabled: readonly string[];
}
export const isEnabled = ({ enabled, disabled }: ChosenPlugins, plugin: string): boolean =>
  enabled.includes(plugin) || (!disabled.includes(plugin) && PLUGINS.some(({ name, byDefault }) => name === plugin && byDefault === true));
export const inOrder = <T extends { readonly name: string }>(plugins: readonly T[]): readonly T[] =>
  [...plugins].sort((a, b) => PLUGIN_NAMES.indexOf(a.name) - PLUGIN_NAMES.indexOf(b.name));
