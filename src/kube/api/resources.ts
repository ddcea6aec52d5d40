import type * as k from "./gen/types.ts";
import { type ApiObject, type Resource, resource, type TypedResource } from "./object.ts";

const rowsOf =
  (group: string, version: string, scope: { readonly namespaced: boolean }) =>
  <T extends ApiObject>(plural: string, kind: string): TypedResource<T> =>
    resource(group, version, plural, kind, scope.namespaced) as TypedResource<T>;
const namespaced = (group: string, version = "v1") => rowsOf(group, version, { namespaced: true });
const cluster = (group: string, version = "v1") => rowsOf(group, version, { namespaced: false });

const core = namespaced("");
const coreCluster = cluster("");
const apps = namespaced("apps");
const admission = cluster("admissionregistration.k8s.io");
const authentication = cluster("authentication.k8s.io");
const authorization = cluster("authorization.k8s.io");
const networking = namespaced("networking.k8s.io");
const networkingCluster = cluster("networking.k8s.io");
const rbac = namespaced("rbac.authorization.k8s.io");
const rbacCluster = cluster("rbac.authorization.k8s.io");
const storage = cluster("storage.k8s.io");
const devices = namespaced("resource.k8s.io");
const devicesCluster = cluster("resource.k8s.io");
const flowControl = cluster("flowcontrol.apiserver.k8s.io");

/**
 * Every built-in resource whose objects are stored, in the version in which they are read: each can be listed and watched. The apiserver's
 * rows and the generated types start from here.
 */
export const RESOURCES = {
  configMaps: core<k.ConfigMap>("configmaps", "ConfigMap"),
  endpoints: core<k.Endpoints>("endpoints", "Endpoints"),
  events: core<k.Event>("events", "Event"),
  limitRanges: core<k.LimitRange>("limitranges", "LimitRange"),
  namespaces: coreCluster<k.Namespace>("namespaces", "Namespace"),
  nodes: coreCluster<k.Node>("nodes", "Node"),
  persistentVolumeClaims: core<k.PersistentVolumeClaim>("persistentvolumeclaims", "PersistentVolumeClaim"),
  persistentVolumes: coreCluster<k.PersistentVolume>("persistentvolumes", "PersistentVolume"),
  pods: core<k.Pod>("pods", "Pod"),
  podTemplates: core<k.PodTemplate>("podtemplates", "PodTemplate"),
  replicationControllers: core<k.ReplicationController>("replicationcontrollers", "ReplicationController"),
  resourceQuotas: core<k.ResourceQuota>("resourcequotas", "ResourceQuota"),
  secrets: core<k.Secret>("secrets", "Secret"),
  serviceAccounts: core<k.ServiceAccount>("serviceaccounts", "ServiceAccount"),
  services: core<k.Service>("services", "Service"),

  apiServices: cluster("apiregistration.k8s.io")<k.APIService>("apiservices", "APIService"),

  controllerRevisions: apps<k.ControllerRevision>("controllerrevisions", "ControllerRevision"),
  daemonSets: apps<k.DaemonSet>("daemonsets", "DaemonSet"),
  deployments: apps<k.Deployment>("deployments", "Deployment"),
  replicaSets: apps<k.ReplicaSet>("replicasets", "ReplicaSet"),
  statefulSets: apps<k.StatefulSet>("statefulsets", "StatefulSet"),

  /** The same objects as `events`, in another form. */
  groupEvents: namespaced("events.k8s.io")<k.EventsEvent>("events", "Event"),

  horizontalPodAutoscalers: namespaced("autoscaling", "v2")<k.HorizontalPodAutoscaler>(
    "horizontalpodautoscalers",
    "HorizontalPodAutoscaler",
  ),
  cronJobs: namespaced("batch")<k.CronJob>("cronjobs", "CronJob"),
  jobs: namespaced("batch")<k.Job>("jobs", "Job"),
  certificateSigningRequests: cluster("certificates.k8s.io")<k.CertificateSigningRequest>(
    "certificatesigningrequests",
    "CertificateSigningRequest",
  ),
  clusterTrustBundles: cluster("certificates.k8s.io")<k.ClusterTrustBundle>("clustertrustbundles", "ClusterTrustBundle"),
  podCertificateRequests: namespaced("certificates.k8s.io")<k.PodCertificateRequest>("podcertificaterequests", "PodCertificateRequest"),

  ingressClasses: networkingCluster<k.IngressClass>("ingressclasses", "IngressClass"),
  ingresses: networking<k.Ingress>("ingresses", "Ingress"),
  ipAddresses: networkingCluster<k.IPAddress>("ipaddresses", "IPAddress"),
  networkPolicies: networking<k.NetworkPolicy>("networkpolicies", "NetworkPolicy"),
  serviceCidrs: networkingCluster<k.ServiceCIDR>("servicecidrs", "ServiceCIDR"),
  podDisruptionBudgets: namespaced("policy")<k.PodDisruptionBudget>("poddisruptionbudgets", "PodDisruptionBudget"),

  clusterRoleBindings: rbacCluster<k.ClusterRoleBinding>("clusterrolebindings", "ClusterRoleBinding"),
  clusterRoles: rbacCluster<k.ClusterRole>("clusterroles", "ClusterRole"),
  roleBindings: rbac<k.RoleBinding>("rolebindings", "RoleBinding"),
  roles: rbac<k.Role>("roles", "Role"),

  csiDrivers: storage<k.CSIDriver>("csidrivers", "CSIDriver"),
  csiNodes: storage<k.CSINode>("csinodes", "CSINode"),
  csiStorageCapacities: namespaced("storage.k8s.io")<k.CSIStorageCapacity>("csistoragecapacities", "CSIStorageCapacity"),
  storageClasses: storage<k.StorageClass>("storageclasses", "StorageClass"),
  volumeAttachments: storage<k.VolumeAttachment>("volumeattachments", "VolumeAttachment"),
  volumeAttributesClasses: storage<k.VolumeAttributesClass>("volumeattributesclasses", "VolumeAttributesClass"),

  mutatingAdmissionPolicies: admission<k.MutatingAdmissionPolicy>("mutatingadmissionpolicies", "MutatingAdmissionPolicy"),
  mutatingAdmissionPolicyBindings: admission<k.MutatingAdmissionPolicyBinding>(
    "mutatingadmissionpolicybindings",
    "MutatingAdmissionPolicyBinding",
  ),
  mutatingWebhookConfigurations: admission<k.MutatingWebhookConfiguration>("mutatingwebhookconfigurations", "MutatingWebhookConfiguration"),
  validatingAdmissionPolicies: admission<k.ValidatingAdmissionPolicy>("validatingadmissionpolicies", "ValidatingAdmissionPolicy"),
  validatingAdmissionPolicyBindings: admission<k.ValidatingAdmissionPolicyBinding>(
    "validatingadmissionpolicybindings",
    "ValidatingAdmissionPolicyBinding",
  ),
  validatingWebhookConfigurations: admission<k.ValidatingWebhookConfiguration>(
    "validatingwebhookconfigurations",
    "ValidatingWebhookConfiguration",
  ),

  customResourceDefinitions: cluster("apiextensions.k8s.io")<k.CustomResourceDefinition>(
    "customresourcedefinitions",
    "CustomResourceDefinition",
  ),
  priorityClasses: cluster("scheduling.k8s.io")<k.PriorityClass>("priorityclasses", "PriorityClass"),
  leases: namespaced("coordination.k8s.io")<k.Lease>("leases", "Lease"),
  runtimeClasses: cluster("node.k8s.io")<k.RuntimeClass>("runtimeclasses", "RuntimeClass"),
  endpointSlices: namespaced("discovery.k8s.io")<k.EndpointSlice>("endpointslices", "EndpointSlice"),

  deviceClasses: devicesCluster<k.DeviceClass>("deviceclasses", "DeviceClass"),
  deviceTaintRules: devicesCluster<k.DeviceTaintRule>("devicetaintrules", "DeviceTaintRule"),
  resourceClaims: devices<k.ResourceClaim>("resourceclaims", "ResourceClaim"),
  resourceClaimTemplates: devices<k.ResourceClaimTemplate>("resourceclaimtemplates", "ResourceClaimTemplate"),
  resourceSlices: devicesCluster<k.ResourceSlice>("resourceslices", "ResourceSlice"),

  flowSchemas: flowControl<k.FlowSchema>("flowschemas", "FlowSchema"),
  priorityLevelConfigurations: flowControl<k.PriorityLevelConfiguration>("prioritylevelconfigurations", "PriorityLevelConfiguration"),

  storageVersionMigrations: cluster("storagemigration.k8s.io")<k.StorageVersionMigration>(
    "storageversionmigrations",
    "StorageVersionMigration",
  ),
} as const satisfies Record<string, Resource>;

/** Built-in resources that nothing stores: a request is answered, and that is all. */
export const UNSTORED = {
  bindings: core<k.Binding>("bindings", "Binding"),
  componentStatuses: coreCluster<k.ComponentStatus>("componentstatuses", "ComponentStatus"),
  selfSubjectReviews: authentication<k.SelfSubjectReview>("selfsubjectreviews", "SelfSubjectReview"),
  tokenReviews: authentication<k.TokenReview>("tokenreviews", "TokenReview"),
  localSubjectAccessReviews: namespaced("authorization.k8s.io")<k.LocalSubjectAccessReview>(
    "localsubjectaccessreviews",
    "LocalSubjectAccessReview",
  ),
  selfSubjectAccessReviews: authorization<k.SelfSubjectAccessReview>("selfsubjectaccessreviews", "SelfSubjectAccessReview"),
  selfSubjectRulesReviews: authorization<k.SelfSubjectRulesReview>("selfsubjectrulesreviews", "SelfSubjectRulesReview"),
  subjectAccessReviews: authorization<k.SubjectAccessReview>("subjectaccessreviews", "SubjectAccessReview"),
} as const satisfies Record<string, Resource>;
