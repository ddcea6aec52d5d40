// Says what Trimast does about each feature gate that is on by default, and about each field that a release has added.
// test/kube/release/decisions.test.ts fails while one of them has no row, and `npm run docs` writes the rows into docs/compatibility.md.
import type { FeatureGate } from "../../src/kube/meta/index.ts";

interface Subjects {
  readonly gates?: readonly FeatureGate[];
  /** A field is named by its type and its own name, in whichever group and version it is. */
  readonly fields?: readonly string[];
}
export type Decision = Subjects &
  (
    | { readonly verdict: "served" }
    | { readonly verdict: "without effect" | "a known difference"; readonly why: string }
    /** The gates of these fields are off, so a write loses them as it does in Kubernetes. The test checks that it does. */
    | { readonly verdict: "without effect"; readonly why: string; readonly isDropped: true }
  );

const served = (...gates: readonly FeatureGate[]): Decision => ({ verdict: "served", gates });
const withoutEffect = (why: string, ...gates: readonly FeatureGate[]): Decision => ({ verdict: "without effect", why, gates });
const differs = (why: string, ...gates: readonly FeatureGate[]): Decision => ({ verdict: "a known difference", why, gates });

export const DECISIONS: readonly Decision[] = [
  // Requests, authentication and admission.
  served("APIResponseCompression", "APIServerIdentity", "AggregatedDiscoveryRemoveBetaType", "AllowUnsafeMalformedObjectDeletion"),
  served("ComponentFlagz", "ComponentStatusz", "DetectCacheInconsistency", "ListFromCacheSnapshot", "OpenAPIEnums"),
  served("SizeBasedListCostEstimate", "StorageVersionHash", "StorageVersionMigrator", "WatchList", "WatchListCompression"),
  served("AuthorizePodWebsocketUpgradeCreatePermission", "ExtendWebSocketsToKubelet", "PortForwardWebsockets"),
  served("TranslateStreamCloseWebsocketRequests", "ConstrainedImpersonation", "RemoteRequestHeaderUID"),
  served("ServiceAccountNodeAudienceRestriction", "ServiceAccountTokenJTI", "ServiceAccountTokenNodeBinding"),
  served("ServiceAccountTokenNodeBindingValidation", "ServiceAccountTokenPodNodeInfo", "TokenRequestServiceAccountUIDValidation"),
  served("ClusterTrustBundle", "ClusterTrustBundleProjection", "PodCertificateRequest", "PodTopologyLabelsAdmission"),
  served("ExcludeAdmissionWebhookVirtualResources", "ManifestBasedAdmissionControlConfig", "MutatingAdmissionPolicy"),
  served("CRDObservedGenerationTracking", "CRDValidationRatcheting", "CustomResourceFieldSelectors"),
  served("DeclarativeValidation", "DeclarativeValidationBeta", "RelaxedEnvironmentVariableValidation", "RelaxedServiceNameValidation"),
  served("StrictIPCIDRValidation", "EtcdRangeStream"),
  // Workloads and autoscaling.
  served(
    "DeploymentReplicaSetTerminatingReplicas",
    "MaxUnavailableStatefulSet",
    "StatefulSetSemanticRevisionComparison",
    "PodDeletionCost",
  ),
  served("JobManagedBy", "MutablePodResourcesForSuspendedJobs", "MutableSchedulingDirectivesForSuspendedJobs"),
  served(
    "HPAConfigurableTolerance",
    "HPAGeneration",
    "HPAScaleToZero",
    "NodeControllerLeaseCircuitBreaker",
    "SeparateTaintEvictionController",
  ),
  // Scheduling and devices.
  served("ClearingNominatedNodeNameAfterBinding", "NominatedNodeNameForExpectation", "PodSchedulingReadiness", "NodeDeclaredFeatures"),
  served("MatchLabelKeysInPodAffinity", "MatchLabelKeysInPodTopologySpread", "MatchLabelKeysInPodTopologySpreadSelectorMerge"),
  served("NodeInclusionPolicyInPodTopologySpread", "StorageCapacityScoring", "VolumeLimitScaling"),
  served("DynamicResourceAllocation", "DRAAdminAccess", "DRAConsumableCapacity", "DRADeviceBindingConditions", "DRADeviceTaintRules"),
  served("DRADeviceTaints", "DRAExtendedResource", "DRAPartitionableDevices", "DRAPrioritizedList"),
  served("DRAResourceClaimDeviceStatus", "DRAResourceClaimGranularStatusAuthorization", "DRASchedulerFilterTimeout"),
  // Pods and nodes.
  served(
    "ContainerRestartRules",
    "RestartAllContainersOnContainerExits",
    "EnvFiles",
    "ExecProbeTimeout",
    "HostnameOverride",
    "ImageVolume",
  ),
  served("InPlacePodVerticalScaling", "InPlacePodVerticalScalingInitContainers", "InPlacePodLevelResourcesVerticalScaling"),
  served("PodLevelResources", "PodLevelResourcesFixDefaulting", "PodLevelResourcesFixKubeletQOSClass", "PodObservedGenerationTracking"),
  served(
    "PodReadyToStartContainersCondition",
    "ProcMountType",
    "RecursiveReadOnlyMounts",
    "SupplementalGroupsPolicy",
    "UserNamespacesSupport",
  ),
  served(
    "ContainerCheckpoint",
    "DisableNodeKubeProxyVersion",
    "HugepageAwareEviction",
    "KubeletCgroupDriverFromCRI",
    "KubeletFineGrainedAuthz",
  ),
  served("KubeletEnsureSecretPulledImages", "KubeletInUserNamespace", "KubeletPSI", "NodeLogQuery", "RotateKubeletServerCertificate"),
  served("KubeletPodResourcesDynamicResources", "KubeletPodResourcesGet", "KubeletPodResourcesListUseActivePods"),
  served("ResourceHealthStatus", "ResourceHealthStatusMessage"),
  // Volumes and Services.
  served("CSIServiceAccountTokenSecrets", "MutableCSINodeAllocatableCount", "PersistentVolumeClaimUnusedSinceTime"),
  served("RecoverVolumeExpansionFailure", "VolumeAttributesClass"),
  served("AllowServiceExternalIPs", "DisableAllocatorDualWrite", "MultiCIDRServiceAllocator", "ServiceCIDRStatusFieldWiping"),
  served("NFTablesProxyMode", "PreferSameTrafficDistribution"),
  {
    verdict: "served",
    fields: ["HorizontalPodAutoscalerCondition.observedGeneration", "NodeSystemInfo.runningInUserNamespace", "CSINode.status"],
  },

  withoutEffect(
    "They change the inner workings or the speed of Kubernetes' own programs.",
    "ConcurrentWatchObjectDecode",
    "HPAOptimizedSelectorStore",
    "NFTablesNetlink",
    "OpportunisticBatching",
    "PLEGOnDemandRelist",
    "SchedulerAsyncPreemption",
    "SchedulerPopFromBackoffQ",
    "StorageNamespaceIndex",
    "WatchCacheInitializationPostStartHook",
    "StaleControllerConsistencyDaemonSet",
    "StaleControllerConsistencyHPA",
    "StaleControllerConsistencyJob",
    "StaleControllerConsistencyReplicaSet",
    "StaleControllerConsistencyStatefulSet",
  ),
  withoutEffect("Logs have Trimast's own fields and options.", "ContextualLogging", "LoggingBetaOptions"),
  withoutEffect("Kubernetes sets nothing for it by default.", "MemoryQoS"),
  withoutEffect("A webhook's Service is always reached through its endpoints.", "WebhookRoundTripLoadBalancing"),
  withoutEffect(
    "It acts only with `--peer-ca-file`, and all masters of a cluster serve one release.",
    "UnknownVersionInteroperabilityProxy",
  ),
  withoutEffect("Windows has no container nodes.", "WinDSR", "WinOverlay", "WindowsGracefulNodeShutdown"),
  {
    verdict: "without effect",
    why: "Their gates are off, so these fields pass strict validation and are dropped, as in Kubernetes.",
    isDropped: true,
    fields: [
      "ClusterTrustBundleProjection.user",
      "PodCertificateProjection.user",
      "ServiceAccountTokenProjection.user",
      "KeyToPath.user",
      "DownwardAPIVolumeFile.user",
      "ConfigMapVolumeSource.defaultUser",
      "DownwardAPIVolumeSource.defaultUser",
      "ProjectedVolumeSource.defaultUser",
      "SecretVolumeSource.defaultUser",
      "EmptyDirVolumeSource.mode",
      "VolumeMount.bindMountOptions",
      "GRPCAction.mode",
      "HTTPGetAction.protocol",
      "JobSpec.scheduling",
      "NodeSpec.podPreemptionPolicy",
      "PodSpec.evictionResponders",
      "PersistentVolumeClaimStatus.healthStatus",
      "PodStatus.volumeHealth",
      "Device.nodeAllocatableResources",
      "DeviceCounterConsumption.compatibilityGroups",
      "DeviceRequestAllocationResult.skipNodeOperations",
      "DeviceSubRequest.derivedAttributes",
      "ExactDeviceRequest.derivedAttributes",
      "ResourceSliceSpec.partitionTypeAttribute",
      "ResourceSliceSpec.skipNodeOperations",
    ],
  },
  {
    verdict: "without effect",
    why: "They lie inside a field that is dropped.",
    fields: ["NodeAllocatableResourceClaimStatus.mapping", "NodeAllocatableResourceClaimStatus.overhead"],
  },
  { verdict: "without effect", why: "Its gate is off, so no token carries it.", fields: ["TokenRequestSpec.attestations"] },

  differs("The kubelet serves no `pods-api` socket.", "PodsAPI"),
  differs(
    "Volumes are relabelled by the runtime, and never mounted with an SELinux context.",
    "SELinuxChangePolicy",
    "SELinuxMount",
    "SELinuxMountReadWriteOncePod",
  ),
  differs("Histograms have only their classic buckets.", "NativeHistograms"),
  differs(
    "Trimast's kubelet takes no KubeletConfiguration, so it has only the default behaviour. [Kubernetes' kubelet can join](nodes/joining.md) for the rest.",
    "CPUManagerPolicyBetaOptions",
    "CPUManagerPolicyOptions",
    "DisableCPUQuotaWithExclusiveCPUs",
    "CustomCPUCFSQuotaPeriod",
    "TopologyManagerPolicyBetaOptions",
    "TopologyManagerPolicyOptions",
    "GracefulNodeShutdown",
    "GracefulNodeShutdownBasedOnPodPriority",
    "ImageMaximumGCAge",
    "KubeletCrashLoopBackOffMax",
    "KubeletSeparateDiskGC",
    "KubeletTracing",
    "NodeSwap",
    "ReloadKubeletClientCAFile",
    "ReloadKubeletServerCertificateFile",
    "SystemdWatchdog",
  ),
  differs("Services use nftables only.", "KubeProxyIPVS"),
  differs("`tokenAttributes` of an image credential provider is refused.", "KubeletServiceAccountTokenForCredentialProviders"),
  differs("`egressSelectorType` is refused.", "StructuredAuthenticationConfigurationEgressSelector"),
  differs("There are no metrics of fetched JWKS.", "StructuredAuthenticationConfigurationJWKSMetrics"),
  differs("`--service-account-signing-endpoint` is refused.", "ExternalServiceAccountTokenSigner"),
  differs("A user of a client certificate has no UID.", "AllowParsingUserUIDFromCertAuth"),
  differs(
    "An HTTP/2 connection without credentials stays open, within the [limits](security/limits.md) of all connections.",
    "UnauthenticatedHTTP2DOSMitigation",
  ),
];
