// Decides how `trimast kube-apiserver` treats `--feature-gates`. Trimast behaves like Kubernetes 1.36 with the default
// gates, and cannot change them: enabling a gate that is off only logs a warning (except for `SECURITY_GATES`), and
// disabling a gate that is on is an error.

/**
 * These are the feature gates of Kubernetes 1.36, by their defaults. The source is kube_features.go of Kubernetes and
 * its libraries.
 */
const ON_BY_DEFAULT = `
  APIResponseCompression APIServerIdentity APIServerTracing AggregatedDiscoveryRemoveBetaType AllowParsingUserUIDFromCertAuth
  AllowServiceExternalIPs AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AuthorizeNodeWithSelectors
  AuthorizePodWebsocketUpgradeCreatePermission AuthorizeWithSelectors BtreeWatchCache CPUManagerPolicyBetaOptions CPUManagerPolicyOptions
  CRDObservedGenerationTracking CRDValidationRatcheting CSIServiceAccountTokenSecrets ClearingNominatedNodeNameAfterBinding ComponentFlagz
  ComponentStatusz ConsistentListFromCache ConstrainedImpersonation ContainerCheckpoint ContainerRestartRules ContextualLogging
  CustomCPUCFSQuotaPeriod CustomResourceFieldSelectors DRAAdminAccess DRAConsumableCapacity DRADeviceBindingConditions DRADeviceTaints
  DRAExtendedResource DRAPartitionableDevices DRAPrioritizedList DRAResourceClaimDeviceStatus DRAResourceClaimGranularStatusAuthorization
  DRASchedulerFilterTimeout DeclarativeValidation DeclarativeValidationBeta DeploymentReplicaSetTerminatingReplicas
  DetectCacheInconsistency DisableAllocatorDualWrite DisableCPUQuotaWithExclusiveCPUs DisableNodeKubeProxyVersion
  DynamicResourceAllocation EnvFiles ExecProbeTimeout ExtendWebSocketsToKubelet ExternalServiceAccountTokenSigner GracefulNodeShutdown
  GracefulNodeShutdownBasedOnPodPriority HPAConfigurableTolerance HostnameOverride ImageMaximumGCAge ImageVolume
  InPlacePodLevelResourcesVerticalScaling InPlacePodVerticalScaling InPlacePodVerticalScalingInitContainers JobBackoffLimitPerIndex
  JobManagedBy JobPodReplacementPolicy JobSuccessPolicy KubeletCgroupDriverFromCRI KubeletCrashLoopBackOffMax
  KubeletEnsureSecretPulledImages KubeletFineGrainedAuthz KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet
  KubeletPodResourcesListUseActivePods KubeletSeparateDiskGC KubeletServiceAccountTokenForCredentialProviders KubeletTracing
  ListFromCacheSnapshot LogarithmicScaleDown LoggingBetaOptions MatchLabelKeysInPodAffinity MatchLabelKeysInPodTopologySpread
  MatchLabelKeysInPodTopologySpreadSelectorMerge MultiCIDRServiceAllocator MutableCSINodeAllocatableCount
  MutablePodResourcesForSuspendedJobs MutableSchedulingDirectivesForSuspendedJobs MutatingAdmissionPolicy NFTablesProxyMode
  NodeDeclaredFeatures NodeInclusionPolicyInPodTopologySpread NodeLogQuery NodeSwap NominatedNodeNameForExpectation OpenAPIEnums
  OpportunisticBatching OrderedNamespaceDeletion PLEGOnDemandRelist PodDeletionCost PodLevelResources PodLifecycleSleepAction
  PodLifecycleSleepActionAllowZero PodObservedGenerationTracking PodReadyToStartContainersCondition PodSchedulingReadiness
  PodTopologyLabelsAdmission PortForwardWebsockets PreferSameTrafficDistribution PreventStaticPodAPIReferences ProcMountType
  RecoverVolumeExpansionFailure RecursiveReadOnlyMounts RelaxedDNSSearchValidation RelaxedEnvironmentVariableValidation
  RelaxedServiceNameValidation ReloadKubeletClientCAFile ReloadKubeletServerCertificateFile RemoteRequestHeaderUID
  ResilientWatchCacheInitialization ResourceHealthStatus ResourceHealthStatusMessage RestartAllContainersOnContainerExits
  RetryGenerateName RotateKubeletServerCertificate SELinuxChangePolicy SELinuxMountReadWriteOncePod SchedulerAsyncPreemption
  SchedulerPopFromBackoffQ SchedulerQueueingHints SeparateTaintEvictionController ServiceAccountNodeAudienceRestriction
  ServiceAccountTokenJTI ServiceAccountTokenNodeBinding ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo
  ServiceCIDRStatusFieldWiping SidecarContainers SizeBasedListCostEstimate StaleControllerConsistencyDaemonSet
  StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet
  StatefulSetSemanticRevisionComparison StorageNamespaceIndex StorageVersionHash StreamingCollectionEncodingToJSON
  StreamingCollectionEncodingToProtobuf StrictIPCIDRValidation StructuredAuthenticationConfiguration
  StructuredAuthenticationConfigurationEgressSelector StructuredAuthenticationConfigurationJWKSMetrics SupplementalGroupsPolicy
  SystemdWatchdog TokenRequestServiceAccountUIDValidation TopologyManagerPolicyBetaOptions TopologyManagerPolicyOptions
  TranslateStreamCloseWebsocketRequests UnauthenticatedHTTP2DOSMitigation UnknownVersionInteroperabilityProxy UserNamespacesSupport
  VolumeAttributesClass WatchCacheInitializationPostStartHook WatchList WinDSR WinOverlay WindowsGracefulNodeShutdown`;
const OFF_BY_DEFAULT = `
  APIServingWithRoutine AllowDNSOnlyNodeCSR AllowInsecureKubeletCertificateSigningRequests AllowOverwriteTerminationGracePeriodSeconds
  AllowUnsafeMalformedObjectDeletion CBORServingAndStorage CPUManagerPolicyAlphaOptions CRIListStreaming CSIVolumeHealth
  ChangeContainerStatusOnKubeletRestart CloudControllerManagerWatchBasedRoutesReconciliation CloudControllerManagerWebhook
  ClusterTrustBundle ClusterTrustBundleProjection ConcurrentWatchObjectDecode ContainerStopSignals CoordinatedLeaderElection
  CrossNamespaceVolumeDataSource DRADeviceTaintRules DRAListTypeAttributes DRANodeAllocatableResources DRAResourcePoolStatus
  DRAWorkloadResourceClaims DeclarativeValidationTakeover EventedPLEG GangScheduling GenericWorkload GitRepoVolumeDriver HPAScaleToZero
  ImageVolumeWithDigest InPlacePodVerticalScalingExclusiveCPUs InPlacePodVerticalScalingExclusiveMemory KMSv1 KubeletInUserNamespace
  KubeletRegistrationGetOnExistsOnly LocalStorageCapacityIsolationFSQuotaMonitoring LoggingAlphaOptions
  ManifestBasedAdmissionControlConfig MaxUnavailableStatefulSet MemoryQoS MutablePVNodeAffinity NativeHistograms
  PersistentVolumeClaimUnusedSinceTime PodAndContainerStatsFromCRI PodCertificateRequest PodLevelResourceManagers PodLogsQuerySplitStreams
  PodsAPI QOSReserved ReduceDefaultCrashLoopBackOffDecay RuntimeClassInImageCriApi SELinuxMount SchedulerAsyncAPICalls
  SeparateCacheWatchRPC ShardedListAndWatch StorageCapacityScoring StorageVersionAPI StorageVersionMigrator
  TaintTolerationComparisonOperators TopologyAwareWorkloadScheduling TopologyManagerPolicyAlphaOptions UserNamespacesHostNetworkSupport
  VolumeLimitScaling WindowsCPUAndMemoryAffinity WindowsHostNetwork WorkloadAwarePreemption WorkloadWithJob`;

const splitNames = (text: string): readonly string[] =>
  text
    .replaceAll("\n", " ")
    .split(" ")
    .filter((name) => name !== "");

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
  const isOnByDefault = splitNames(ON_BY_DEFAULT).includes(name);
  const isKnown = isOnByDefault || GATE_GROUPS.has(name) || splitNames(OFF_BY_DEFAULT).includes(name);
  if (!isKnown) return reject(`unrecognized feature gate: ${name}`);
  if (isOn === undefined) return reject(`write ${name}=true or ${name}=false`);

  // An attempt to disable a gate cannot be ignored, because it may be meant to restrict access.
  if (name === "AllBeta" && !isOn) return reject("feature gates cannot be disabled, and most beta gates are on");
  if (isOn === isOnByDefault) return { kind: "unchanged" };
  if (!isOn) return reject(`${name} is enabled by default in Kubernetes 1.36, and feature gates cannot be disabled`);

  const securityConsequence = SECURITY_GATES.get(name);
  if (securityConsequence !== undefined) return reject(`${name} is not implemented, so ${securityConsequence}`);
  return { kind: "unimplemented", feature: GATE_GROUPS.get(name) ?? name };
}
