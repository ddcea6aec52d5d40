- kinds: ConfigMap Endpoints Event LimitRange Namespace Node PersistentVolumeClaim PersistentVolume Pod PodTemplate ReplicationController
    ResourceQuota Secret ServiceAccount Service APIService ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet EventsEvent
    HorizontalPodAutoscaler CronJob Job CertificateSigningRequest ClusterTrustBundle PodCertificateRequest IngressClass Ingress IPAddress
    NetworkPolicy ServiceCIDR PodDisruptionBudget ClusterRoleBinding ClusterRole RoleBinding Role CSIDriver CSINode CSIStorageCapacity
    StorageClass VolumeAttachment VolumeAttributesClass MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration
    ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration CustomResourceDefinition PriorityClass Lease
    RuntimeClass EndpointSlice DeviceClass DeviceTaintRule ResourceClaim ResourceClaimTemplate ResourceSlice FlowSchema
    PriorityLevelConfiguration StorageVersionMigration Widget
  outcomes:
    "200":
      - created again, JSON patch with neither
      - created again, apply with neither
      - created again, merge patch with neither
    404 RESOURCE not found:
      - deleted, DELETE with neither
      - deleted, DELETE with uid
      - deleted, DELETE with resourceVersion
      - deleted, DELETE with uid and resourceVersion
      - deleted, JSON patch with neither
      - deleted, JSON patch with uid
      - deleted, JSON patch with resourceVersion
      - deleted, JSON patch with uid and resourceVersion
      - deleted, merge patch with neither
      - deleted, merge patch with uid
      - deleted, merge patch with resourceVersion
      - deleted, merge patch with uid and resourceVersion
    201 creates it with a new UID:
      - deleted, POST with neither
      - deleted, POST with uid
      - deleted, apply with neither
      - deleted, apply with resourceVersion
    500 resourceVersion should not be set on objects to be created:
      - deleted, POST with resourceVersion
      - deleted, POST with uid and resourceVersion
      - created again, POST with resourceVersion
      - created again, POST with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: uid mismatch: the provided object specified uid UID, and no existing object was found":
      - deleted, apply with uid
      - deleted, apply with uid and resourceVersion
    200 deletes it:
      - created again, DELETE with neither
    422 metadata.uid:
      - created again, JSON patch with uid
      - created again, apply with uid
      - created again, merge patch with uid
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, JSON patch with resourceVersion
      - created again, JSON patch with uid and resourceVersion
      - created again, PUT with resourceVersion
      - created again, apply with resourceVersion
      - created again, apply with uid and resourceVersion
      - created again, dry PUT with resourceVersion
      - created again, merge patch with resourceVersion
      - created again, merge patch with uid and resourceVersion
    409 RESOURCE already exists:
      - created again, POST with neither
      - created again, POST with uid
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, PUT with uid
      - created again, PUT with uid and resourceVersion
      - created again, dry PUT with uid
      - created again, dry PUT with uid and resourceVersion
- kinds: ConfigMap Endpoints Event LimitRange Node PersistentVolumeClaim PersistentVolume Pod PodTemplate ReplicationController ResourceQuota
    Secret ServiceAccount Service APIService ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet EventsEvent
    HorizontalPodAutoscaler CronJob Job CertificateSigningRequest ClusterTrustBundle PodCertificateRequest IngressClass Ingress IPAddress
    NetworkPolicy ServiceCIDR PodDisruptionBudget ClusterRoleBinding ClusterRole RoleBinding Role CSIDriver CSINode CSIStorageCapacity
    StorageClass VolumeAttachment VolumeAttributesClass MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration
    ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration CustomResourceDefinition PriorityClass Lease
    RuntimeClass EndpointSlice DeviceClass DeviceTaintRule ResourceClaim ResourceClaimTemplate ResourceSlice FlowSchema
    PriorityLevelConfiguration StorageVersionMigration Widget
  outcomes:
    "200":
      - deleted, DELETE of all with neither
      - deleted, DELETE of all with uid
      - deleted, DELETE of all with resourceVersion
      - deleted, DELETE of all with uid and resourceVersion
    200 deletes it:
      - created again, DELETE of all with neither
- kinds: ConfigMap Namespace Node PersistentVolumeClaim PersistentVolume Pod PodTemplate ReplicationController ResourceQuota Secret
    ServiceAccount APIService ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob Job
    CertificateSigningRequest ClusterTrustBundle PodCertificateRequest IngressClass Ingress IPAddress NetworkPolicy ServiceCIDR
    PodDisruptionBudget CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment VolumeAttributesClass MutatingAdmissionPolicy
    MutatingAdmissionPolicyBinding MutatingWebhookConfiguration ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding
    ValidatingWebhookConfiguration CustomResourceDefinition PriorityClass EndpointSlice DeviceClass DeviceTaintRule ResourceClaim
    ResourceClaimTemplate ResourceSlice FlowSchema PriorityLevelConfiguration StorageVersionMigration Widget
  outcomes:
    404 RESOURCE not found:
      - deleted, PUT with neither
      - deleted, PUT with uid
      - deleted, PUT with resourceVersion
      - deleted, PUT with uid and resourceVersion
      - deleted, dry PUT with neither
      - deleted, dry PUT with uid
      - deleted, dry PUT with resourceVersion
      - deleted, dry PUT with uid and resourceVersion
- kinds: ConfigMap Endpoints Event LimitRange Namespace Node PersistentVolumeClaim PersistentVolume Pod PodTemplate ReplicationController
    ResourceQuota Secret ServiceAccount Service APIService ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet EventsEvent
    HorizontalPodAutoscaler CronJob Job CertificateSigningRequest ClusterTrustBundle PodCertificateRequest IngressClass Ingress IPAddress
    NetworkPolicy ServiceCIDR PodDisruptionBudget ClusterRoleBinding ClusterRole RoleBinding Role CSIDriver CSINode CSIStorageCapacity
    StorageClass VolumeAttachment VolumeAttributesClass MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration
    ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration CustomResourceDefinition PriorityClass Lease
    RuntimeClass EndpointSlice DeviceClass DeviceTaintRule ResourceClaim ResourceClaimTemplate ResourceSlice FlowSchema
    PriorityLevelConfiguration StorageVersionMigration
  outcomes:
    "200":
      - created again, strategic patch with neither
    404 RESOURCE not found:
      - deleted, strategic patch with neither
      - deleted, strategic patch with uid
      - deleted, strategic patch with resourceVersion
      - deleted, strategic patch with uid and resourceVersion
    422 metadata.uid:
      - created again, strategic patch with uid
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, strategic patch with resourceVersion
      - created again, strategic patch with uid and resourceVersion
- kinds: ConfigMap Endpoints Event LimitRange Node PersistentVolumeClaim PersistentVolume Pod PodTemplate ReplicationController ResourceQuota
    Secret ServiceAccount Service APIService ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob
    Job CertificateSigningRequest ClusterTrustBundle PodCertificateRequest IngressClass Ingress IPAddress NetworkPolicy ServiceCIDR
    PodDisruptionBudget ClusterRoleBinding ClusterRole RoleBinding Role CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment
    VolumeAttributesClass MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration ValidatingAdmissionPolicy
    ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration PriorityClass Lease RuntimeClass EndpointSlice DeviceClass
    DeviceTaintRule ResourceClaim ResourceClaimTemplate ResourceSlice FlowSchema PriorityLevelConfiguration StorageVersionMigration Widget
  outcomes:
    "409 Operation cannot be fulfilled on KIND: the UID in the precondition (UID) does not match the UID in record (UID). The object might have been deleted and then recreated":
      - created again, DELETE with uid
      - created again, DELETE with uid and resourceVersion
    "409 Operation cannot be fulfilled on KIND: the ResourceVersion in the precondition (N) does not match the ResourceVersion in record (N). The object might have been modified":
      - created again, DELETE with resourceVersion
- kinds: ConfigMap Endpoints Event LimitRange Node PersistentVolumeClaim PersistentVolume Pod PodTemplate ReplicationController ResourceQuota
    Secret ServiceAccount Service APIService ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob
    Job CertificateSigningRequest ClusterTrustBundle PodCertificateRequest IngressClass Ingress IPAddress NetworkPolicy ServiceCIDR
    PodDisruptionBudget ClusterRoleBinding ClusterRole RoleBinding Role CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment
    VolumeAttributesClass MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration ValidatingAdmissionPolicy
    ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration CustomResourceDefinition PriorityClass Lease RuntimeClass EndpointSlice
    DeviceClass DeviceTaintRule ResourceClaim ResourceClaimTemplate ResourceSlice FlowSchema PriorityLevelConfiguration
    StorageVersionMigration Widget
  outcomes:
    "409 Operation cannot be fulfilled on KIND: the UID in the precondition (UID) does not match the UID in record (UID). The object might have been deleted and then recreated":
      - created again, DELETE of all with uid
      - created again, DELETE of all with uid and resourceVersion
    "409 Operation cannot be fulfilled on KIND: the ResourceVersion in the precondition (N) does not match the ResourceVersion in record (N). The object might have been modified":
      - created again, DELETE of all with resourceVersion
- kinds: ConfigMap Endpoints Event LimitRange Namespace Node PersistentVolumeClaim PersistentVolume Pod PodTemplate ReplicationController
    ResourceQuota Secret ServiceAccount Service ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet EventsEvent
    HorizontalPodAutoscaler CronJob Job CertificateSigningRequest IngressClass Ingress IPAddress NetworkPolicy ServiceCIDR
    ClusterRoleBinding ClusterRole RoleBinding Role StorageClass VolumeAttributesClass PriorityClass EndpointSlice DeviceClass ResourceClaim
    ResourceClaimTemplate ResourceSlice FlowSchema PriorityLevelConfiguration
  outcomes:
    "200":
      - created again, PUT with neither
      - created again, dry PUT with neither
- kinds: Endpoints Event LimitRange Service EventsEvent ClusterRoleBinding ClusterRole RoleBinding Role Lease RuntimeClass
  outcomes:
    "201":
      - deleted, dry PUT with neither
      - deleted, dry PUT with resourceVersion
    201 creates it with a new UID:
      - deleted, PUT with neither
      - deleted, PUT with resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: ":
      - deleted, PUT with uid
      - deleted, PUT with uid and resourceVersion
      - deleted, dry PUT with uid
      - deleted, dry PUT with uid and resourceVersion
- kinds: Namespace Node PersistentVolumeClaim PersistentVolume Pod ReplicationController ResourceQuota Service APIService DaemonSet Deployment
    ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob Job CertificateSigningRequest PodCertificateRequest Ingress ServiceCIDR
    PodDisruptionBudget CSINode VolumeAttachment ValidatingAdmissionPolicy CustomResourceDefinition DeviceTaintRule ResourceClaim FlowSchema
    PriorityLevelConfiguration StorageVersionMigration Widget
  outcomes:
    "200":
      - created again, JSON patch of status with neither
      - created again, apply of status with neither
      - created again, merge patch of status with neither
    404 RESOURCE not found:
      - deleted, JSON patch of status with neither
      - deleted, JSON patch of status with uid
      - deleted, JSON patch of status with resourceVersion
      - deleted, JSON patch of status with uid and resourceVersion
      - deleted, merge patch of status with neither
      - deleted, merge patch of status with uid
      - deleted, merge patch of status with resourceVersion
      - deleted, merge patch of status with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, JSON patch of status with resourceVersion
      - created again, JSON patch of status with uid and resourceVersion
      - created again, PUT of status with resourceVersion
      - created again, apply of status with resourceVersion
      - created again, apply of status with uid and resourceVersion
      - created again, dry PUT of status with resourceVersion
      - created again, merge patch of status with resourceVersion
      - created again, merge patch of status with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, PUT of status with uid
      - created again, PUT of status with uid and resourceVersion
      - created again, dry PUT of status with uid
      - created again, dry PUT of status with uid and resourceVersion
- kinds: Namespace
  outcomes:
    "200":
      - created again, PUT of finalize with neither
      - created again, dry PUT of finalize with neither
    404 RESOURCE not found:
      - deleted, PUT of finalize with neither
      - deleted, PUT of finalize with uid
      - deleted, PUT of finalize with resourceVersion
      - deleted, PUT of finalize with uid and resourceVersion
      - deleted, dry PUT of finalize with neither
      - deleted, dry PUT of finalize with uid
      - deleted, dry PUT of finalize with resourceVersion
      - deleted, dry PUT of finalize with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: Precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, DELETE with uid
      - created again, DELETE with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: Precondition failed: ResourceVersion in precondition: N, ResourceVersion in object meta: N":
      - created again, DELETE with resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, PUT of finalize with uid
      - created again, PUT of finalize with uid and resourceVersion
      - created again, dry PUT of finalize with uid
      - created again, dry PUT of finalize with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, PUT of finalize with resourceVersion
      - created again, dry PUT of finalize with resourceVersion
- kinds: Namespace Node PersistentVolumeClaim PersistentVolume Pod ReplicationController ResourceQuota APIService DaemonSet Deployment
    ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob Job CertificateSigningRequest PodCertificateRequest Ingress ServiceCIDR
    PodDisruptionBudget CSINode VolumeAttachment ValidatingAdmissionPolicy CustomResourceDefinition DeviceTaintRule ResourceClaim FlowSchema
    PriorityLevelConfiguration StorageVersionMigration Widget
  outcomes:
    404 RESOURCE not found:
      - deleted, PUT of status with neither
      - deleted, PUT of status with uid
      - deleted, PUT of status with resourceVersion
      - deleted, PUT of status with uid and resourceVersion
      - deleted, dry PUT of status with neither
      - deleted, dry PUT of status with uid
      - deleted, dry PUT of status with resourceVersion
      - deleted, dry PUT of status with uid and resourceVersion
- kinds: Namespace Node PersistentVolumeClaim PersistentVolume Pod ReplicationController ResourceQuota APIService DaemonSet Deployment
    ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob Job CertificateSigningRequest PodCertificateRequest Ingress ServiceCIDR
    PodDisruptionBudget CSINode VolumeAttachment CustomResourceDefinition DeviceTaintRule ResourceClaim FlowSchema
    PriorityLevelConfiguration StorageVersionMigration Widget
  outcomes:
    404 RESOURCE not found:
      - deleted, apply of status with neither
      - deleted, apply of status with uid
      - deleted, apply of status with resourceVersion
      - deleted, apply of status with uid and resourceVersion
- kinds: Namespace Node PersistentVolumeClaim PersistentVolume Pod ReplicationController ResourceQuota Service APIService DaemonSet Deployment
    ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob Job CertificateSigningRequest PodCertificateRequest Ingress ServiceCIDR
    PodDisruptionBudget CSINode VolumeAttachment ValidatingAdmissionPolicy CustomResourceDefinition DeviceTaintRule ResourceClaim FlowSchema
    PriorityLevelConfiguration StorageVersionMigration
  outcomes:
    "200":
      - created again, strategic patch of status with neither
    404 RESOURCE not found:
      - deleted, strategic patch of status with neither
      - deleted, strategic patch of status with uid
      - deleted, strategic patch of status with resourceVersion
      - deleted, strategic patch of status with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, strategic patch of status with resourceVersion
      - created again, strategic patch of status with uid and resourceVersion
- kinds: Namespace Node PersistentVolumeClaim PersistentVolume Pod ReplicationController ResourceQuota Service APIService DaemonSet Deployment
    ReplicaSet StatefulSet HorizontalPodAutoscaler CronJob Job CertificateSigningRequest PodCertificateRequest Ingress ServiceCIDR
    PodDisruptionBudget CSINode VolumeAttachment ValidatingAdmissionPolicy CustomResourceDefinition DeviceTaintRule ResourceClaim
    StorageVersionMigration
  outcomes:
    422 metadata.uid:
      - created again, JSON patch of status with uid
      - created again, apply of status with uid
      - created again, merge patch of status with uid
      - created again, strategic patch of status with uid
- kinds: Namespace Node PersistentVolumeClaim PersistentVolume Pod ReplicationController ResourceQuota Service DaemonSet Deployment ReplicaSet
    StatefulSet HorizontalPodAutoscaler CronJob Job CertificateSigningRequest Ingress ServiceCIDR ResourceClaim FlowSchema
    PriorityLevelConfiguration
  outcomes:
    "200":
      - created again, PUT of status with neither
      - created again, dry PUT of status with neither
- kinds: Pod
  outcomes:
    "200":
      - created again, JSON patch of ephemeralcontainers with neither
      - created again, JSON patch of resize with neither
      - created again, PUT of ephemeralcontainers with neither
      - created again, PUT of resize with neither
      - created again, apply of ephemeralcontainers with neither
      - created again, apply of resize with neither
      - created again, dry PUT of ephemeralcontainers with neither
      - created again, dry PUT of resize with neither
      - created again, merge patch of ephemeralcontainers with neither
      - created again, merge patch of resize with neither
      - created again, strategic patch of ephemeralcontainers with neither
      - created again, strategic patch of resize with neither
    "201":
      - created again, POST of binding with neither
    404 RESOURCE not found:
      - deleted, JSON patch of ephemeralcontainers with neither
      - deleted, JSON patch of ephemeralcontainers with uid
      - deleted, JSON patch of ephemeralcontainers with resourceVersion
      - deleted, JSON patch of ephemeralcontainers with uid and resourceVersion
      - deleted, JSON patch of resize with neither
      - deleted, JSON patch of resize with uid
      - deleted, JSON patch of resize with resourceVersion
      - deleted, JSON patch of resize with uid and resourceVersion
      - deleted, POST of binding with neither
      - deleted, POST of binding with uid
      - deleted, POST of binding with resourceVersion
      - deleted, POST of binding with uid and resourceVersion
      - deleted, POST of eviction with neither
      - deleted, POST of eviction with uid
      - deleted, POST of eviction with resourceVersion
      - deleted, POST of eviction with uid and resourceVersion
      - deleted, PUT of ephemeralcontainers with neither
      - deleted, PUT of ephemeralcontainers with uid
      - deleted, PUT of ephemeralcontainers with resourceVersion
      - deleted, PUT of ephemeralcontainers with uid and resourceVersion
      - deleted, PUT of resize with neither
      - deleted, PUT of resize with uid
      - deleted, PUT of resize with resourceVersion
      - deleted, PUT of resize with uid and resourceVersion
      - deleted, apply of ephemeralcontainers with neither
      - deleted, apply of ephemeralcontainers with uid
      - deleted, apply of ephemeralcontainers with resourceVersion
      - deleted, apply of ephemeralcontainers with uid and resourceVersion
      - deleted, apply of resize with neither
      - deleted, apply of resize with uid
      - deleted, apply of resize with resourceVersion
      - deleted, apply of resize with uid and resourceVersion
      - deleted, dry PUT of ephemeralcontainers with neither
      - deleted, dry PUT of ephemeralcontainers with uid
      - deleted, dry PUT of ephemeralcontainers with resourceVersion
      - deleted, dry PUT of ephemeralcontainers with uid and resourceVersion
      - deleted, dry PUT of resize with neither
      - deleted, dry PUT of resize with uid
      - deleted, dry PUT of resize with resourceVersion
      - deleted, dry PUT of resize with uid and resourceVersion
      - deleted, merge patch of ephemeralcontainers with neither
      - deleted, merge patch of ephemeralcontainers with uid
      - deleted, merge patch of ephemeralcontainers with resourceVersion
      - deleted, merge patch of ephemeralcontainers with uid and resourceVersion
      - deleted, merge patch of resize with neither
      - deleted, merge patch of resize with uid
      - deleted, merge patch of resize with resourceVersion
      - deleted, merge patch of resize with uid and resourceVersion
      - deleted, strategic patch of ephemeralcontainers with neither
      - deleted, strategic patch of ephemeralcontainers with uid
      - deleted, strategic patch of ephemeralcontainers with resourceVersion
      - deleted, strategic patch of ephemeralcontainers with uid and resourceVersion
      - deleted, strategic patch of resize with neither
      - deleted, strategic patch of resize with uid
      - deleted, strategic patch of resize with resourceVersion
      - deleted, strategic patch of resize with uid and resourceVersion
    422 metadata.uid:
      - created again, JSON patch of ephemeralcontainers with uid
      - created again, JSON patch of resize with uid
      - created again, apply of ephemeralcontainers with uid
      - created again, apply of resize with uid
      - created again, merge patch of ephemeralcontainers with uid
      - created again, merge patch of resize with uid
      - created again, strategic patch of ephemeralcontainers with uid
      - created again, strategic patch of resize with uid
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, JSON patch of ephemeralcontainers with resourceVersion
      - created again, JSON patch of ephemeralcontainers with uid and resourceVersion
      - created again, JSON patch of resize with resourceVersion
      - created again, JSON patch of resize with uid and resourceVersion
      - created again, PUT of ephemeralcontainers with resourceVersion
      - created again, PUT of resize with resourceVersion
      - created again, apply of ephemeralcontainers with resourceVersion
      - created again, apply of ephemeralcontainers with uid and resourceVersion
      - created again, apply of resize with resourceVersion
      - created again, apply of resize with uid and resourceVersion
      - created again, dry PUT of ephemeralcontainers with resourceVersion
      - created again, dry PUT of resize with resourceVersion
      - created again, merge patch of ephemeralcontainers with resourceVersion
      - created again, merge patch of ephemeralcontainers with uid and resourceVersion
      - created again, merge patch of resize with resourceVersion
      - created again, merge patch of resize with uid and resourceVersion
      - created again, strategic patch of ephemeralcontainers with resourceVersion
      - created again, strategic patch of ephemeralcontainers with uid and resourceVersion
      - created again, strategic patch of resize with resourceVersion
      - created again, strategic patch of resize with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, POST of binding with uid
      - created again, POST of binding with uid and resourceVersion
      - created again, PUT of ephemeralcontainers with uid
      - created again, PUT of ephemeralcontainers with uid and resourceVersion
      - created again, PUT of resize with uid
      - created again, PUT of resize with uid and resourceVersion
      - created again, dry PUT of ephemeralcontainers with uid
      - created again, dry PUT of ephemeralcontainers with uid and resourceVersion
      - created again, dry PUT of resize with uid
      - created again, dry PUT of resize with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: ResourceVersion in precondition: N, ResourceVersion in object meta: N":
      - created again, POST of binding with resourceVersion
    201 deletes it:
      - created again, POST of eviction with neither
    "409 Operation cannot be fulfilled on KIND: the UID in the precondition (UID) does not match the UID in record (UID). The object might have been deleted and then recreated":
      - created again, POST of eviction with uid
      - created again, POST of eviction with uid and resourceVersion
    "409 Operation cannot be fulfilled on KIND: the ResourceVersion in the precondition (N) does not match the ResourceVersion in record (N). The object might have been modified":
      - created again, POST of eviction with resourceVersion
- kinds: ReplicationController Deployment ReplicaSet StatefulSet Widget
  outcomes:
    "200":
      - created again, JSON patch of scale with neither
      - created again, PUT of scale with neither
      - created again, dry PUT of scale with neither
      - created again, merge patch of scale with neither
    404 RESOURCE not found:
      - deleted, JSON patch of scale with neither
      - deleted, JSON patch of scale with uid
      - deleted, JSON patch of scale with resourceVersion
      - deleted, JSON patch of scale with uid and resourceVersion
      - deleted, PUT of scale with neither
      - deleted, PUT of scale with uid
      - deleted, PUT of scale with resourceVersion
      - deleted, PUT of scale with uid and resourceVersion
      - deleted, apply of scale with neither
      - deleted, apply of scale with uid
      - deleted, apply of scale with resourceVersion
      - deleted, apply of scale with uid and resourceVersion
      - deleted, dry PUT of scale with neither
      - deleted, dry PUT of scale with uid
      - deleted, dry PUT of scale with resourceVersion
      - deleted, dry PUT of scale with uid and resourceVersion
      - deleted, merge patch of scale with neither
      - deleted, merge patch of scale with uid
      - deleted, merge patch of scale with resourceVersion
      - deleted, merge patch of scale with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, JSON patch of scale with resourceVersion
      - created again, PUT of scale with resourceVersion
      - created again, dry PUT of scale with resourceVersion
      - created again, merge patch of scale with resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, PUT of scale with uid
      - created again, PUT of scale with uid and resourceVersion
      - created again, dry PUT of scale with uid
      - created again, dry PUT of scale with uid and resourceVersion
- kinds: ReplicationController Deployment ReplicaSet StatefulSet
  outcomes:
    "200":
      - created again, apply of scale with neither
      - created again, strategic patch of scale with neither
    404 RESOURCE not found:
      - deleted, strategic patch of scale with neither
      - deleted, strategic patch of scale with uid
      - deleted, strategic patch of scale with resourceVersion
      - deleted, strategic patch of scale with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, apply of scale with resourceVersion
      - created again, strategic patch of scale with resourceVersion
- kinds: ReplicationController
  outcomes:
    '409 Operation cannot be fulfilled on replicationcontrollers/scale "stale-replicationcontroller": Precondition failed: UID in precondition: UID, UID in object meta: UID':
      - created again, JSON patch of scale with uid
      - created again, JSON patch of scale with uid and resourceVersion
      - created again, apply of scale with uid
      - created again, apply of scale with uid and resourceVersion
      - created again, merge patch of scale with uid
      - created again, merge patch of scale with uid and resourceVersion
      - created again, strategic patch of scale with uid
      - created again, strategic patch of scale with uid and resourceVersion
- kinds: ServiceAccount
  outcomes:
    "201":
      - created again, POST of token with neither
      - created again, POST of token with resourceVersion
    404 RESOURCE not found:
      - deleted, POST of token with neither
      - deleted, POST of token with uid
      - deleted, POST of token with resourceVersion
      - deleted, POST of token with uid and resourceVersion
    '409 Operation cannot be fulfilled on TokenRequest.authentication.k8s.io "stale-serviceaccount": the UID in the token request (UID) does not match the UID of the service account (UID)':
      - created again, POST of token with uid
      - created again, POST of token with uid and resourceVersion
- kinds: Service
  outcomes:
    "201":
      - deleted, dry PUT of status with neither
      - deleted, dry PUT of status with resourceVersion
    201 creates it with a new UID:
      - deleted, PUT of status with neither
      - deleted, PUT of status with resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: ":
      - deleted, PUT of status with uid
      - deleted, PUT of status with uid and resourceVersion
      - deleted, dry PUT of status with uid
      - deleted, dry PUT of status with uid and resourceVersion
- kinds: Service ValidatingAdmissionPolicy
  outcomes:
    201 creates it with a new UID:
      - deleted, apply of status with neither
      - deleted, apply of status with resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: uid mismatch: the provided object specified uid UID, and no existing object was found":
      - deleted, apply of status with uid
      - deleted, apply of status with uid and resourceVersion
- kinds: APIService ClusterTrustBundle PodCertificateRequest PodDisruptionBudget CSIDriver CSINode CSIStorageCapacity VolumeAttachment
    MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration ValidatingAdmissionPolicy
    ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration CustomResourceDefinition Lease RuntimeClass DeviceTaintRule
    StorageVersionMigration Widget
  outcomes:
    422 metadata.resourceVersion:
      - created again, PUT with neither
      - created again, dry PUT with neither
- kinds: APIService PodCertificateRequest PodDisruptionBudget CSINode VolumeAttachment ValidatingAdmissionPolicy CustomResourceDefinition
    DeviceTaintRule StorageVersionMigration Widget
  outcomes:
    422 metadata.resourceVersion:
      - created again, PUT of status with neither
      - created again, dry PUT of status with neither
- kinds: Deployment
  outcomes:
    '409 Operation cannot be fulfilled on deployments/scale.apps "stale-deployment": Precondition failed: UID in precondition: UID, UID in object meta: UID':
      - created again, JSON patch of scale with uid
      - created again, JSON patch of scale with uid and resourceVersion
      - created again, apply of scale with uid
      - created again, apply of scale with uid and resourceVersion
      - created again, merge patch of scale with uid
      - created again, merge patch of scale with uid and resourceVersion
      - created again, strategic patch of scale with uid
      - created again, strategic patch of scale with uid and resourceVersion
- kinds: ReplicaSet
  outcomes:
    '409 Operation cannot be fulfilled on replicasets/scale.apps "stale-replicaset": Precondition failed: UID in precondition: UID, UID in object meta: UID':
      - created again, JSON patch of scale with uid
      - created again, JSON patch of scale with uid and resourceVersion
      - created again, apply of scale with uid
      - created again, apply of scale with uid and resourceVersion
      - created again, merge patch of scale with uid
      - created again, merge patch of scale with uid and resourceVersion
      - created again, strategic patch of scale with uid
      - created again, strategic patch of scale with uid and resourceVersion
- kinds: StatefulSet
  outcomes:
    '409 Operation cannot be fulfilled on statefulsets/scale.apps "stale-statefulset": Precondition failed: UID in precondition: UID, UID in object meta: UID':
      - created again, JSON patch of scale with uid
      - created again, JSON patch of scale with uid and resourceVersion
      - created again, apply of scale with uid
      - created again, apply of scale with uid and resourceVersion
      - created again, merge patch of scale with uid
      - created again, merge patch of scale with uid and resourceVersion
      - created again, strategic patch of scale with uid
      - created again, strategic patch of scale with uid and resourceVersion
- kinds: EventsEvent
  outcomes:
    '409 Operation cannot be fulfilled on Event "stale-eventsevent": the UID in the precondition (UID) does not match the UID in record (UID). The object might have been deleted and then recreated':
      - created again, DELETE with uid
      - created again, DELETE with uid and resourceVersion
      - created again, DELETE of all with uid
      - created again, DELETE of all with uid and resourceVersion
    '409 Operation cannot be fulfilled on Event "stale-eventsevent": the ResourceVersion in the precondition (N) does not match the ResourceVersion in record (N). The object might have been modified':
      - created again, DELETE with resourceVersion
      - created again, DELETE of all with resourceVersion
- kinds: CertificateSigningRequest
  outcomes:
    "200":
      - created again, JSON patch of approval with neither
      - created again, PUT of approval with neither
      - created again, apply of approval with neither
      - created again, dry PUT of approval with neither
      - created again, merge patch of approval with neither
      - created again, strategic patch of approval with neither
    404 RESOURCE not found:
      - deleted, JSON patch of approval with neither
      - deleted, JSON patch of approval with uid
      - deleted, JSON patch of approval with resourceVersion
      - deleted, JSON patch of approval with uid and resourceVersion
      - deleted, PUT of approval with neither
      - deleted, PUT of approval with uid
      - deleted, PUT of approval with resourceVersion
      - deleted, PUT of approval with uid and resourceVersion
      - deleted, apply of approval with neither
      - deleted, apply of approval with uid
      - deleted, apply of approval with resourceVersion
      - deleted, apply of approval with uid and resourceVersion
      - deleted, dry PUT of approval with neither
      - deleted, dry PUT of approval with uid
      - deleted, dry PUT of approval with resourceVersion
      - deleted, dry PUT of approval with uid and resourceVersion
      - deleted, merge patch of approval with neither
      - deleted, merge patch of approval with uid
      - deleted, merge patch of approval with resourceVersion
      - deleted, merge patch of approval with uid and resourceVersion
      - deleted, strategic patch of approval with neither
      - deleted, strategic patch of approval with uid
      - deleted, strategic patch of approval with resourceVersion
      - deleted, strategic patch of approval with uid and resourceVersion
    422 metadata.uid:
      - created again, JSON patch of approval with uid
      - created again, apply of approval with uid
      - created again, merge patch of approval with uid
      - created again, strategic patch of approval with uid
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, JSON patch of approval with resourceVersion
      - created again, JSON patch of approval with uid and resourceVersion
      - created again, PUT of approval with resourceVersion
      - created again, apply of approval with resourceVersion
      - created again, apply of approval with uid and resourceVersion
      - created again, dry PUT of approval with resourceVersion
      - created again, merge patch of approval with resourceVersion
      - created again, merge patch of approval with uid and resourceVersion
      - created again, strategic patch of approval with resourceVersion
      - created again, strategic patch of approval with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: StorageError: invalid object, Code: N, Key: KEY, ResourceVersion: N, AdditionalErrorMsg: Precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, PUT of approval with uid
      - created again, PUT of approval with uid and resourceVersion
      - created again, dry PUT of approval with uid
      - created again, dry PUT of approval with uid and resourceVersion
- kinds: CustomResourceDefinition
  outcomes:
    "409 Operation cannot be fulfilled on RESOURCE: precondition failed: UID in precondition: UID, UID in object meta: UID":
      - created again, DELETE with uid
      - created again, DELETE with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: precondition failed: ResourceVersion in precondition: N, ResourceVersion in object meta: N":
      - created again, DELETE with resourceVersion
- kinds: FlowSchema PriorityLevelConfiguration Widget
  outcomes:
    "200":
      - created again, JSON patch of status with uid
      - created again, apply of status with uid
      - created again, merge patch of status with uid
- kinds: FlowSchema PriorityLevelConfiguration
  outcomes:
    "200":
      - created again, strategic patch of status with uid
- kinds: Widget
  outcomes:
    "200":
      - created again, JSON patch of scale with uid
      - created again, merge patch of scale with uid
    "415 the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml":
      - deleted, strategic patch with neither
      - deleted, strategic patch with uid
      - deleted, strategic patch with resourceVersion
      - deleted, strategic patch with uid and resourceVersion
      - deleted, strategic patch of scale with neither
      - deleted, strategic patch of scale with uid
      - deleted, strategic patch of scale with resourceVersion
      - deleted, strategic patch of scale with uid and resourceVersion
      - deleted, strategic patch of status with neither
      - deleted, strategic patch of status with uid
      - deleted, strategic patch of status with resourceVersion
      - deleted, strategic patch of status with uid and resourceVersion
      - created again, strategic patch with neither
      - created again, strategic patch with uid
      - created again, strategic patch with resourceVersion
      - created again, strategic patch with uid and resourceVersion
      - created again, strategic patch of scale with neither
      - created again, strategic patch of scale with uid
      - created again, strategic patch of scale with resourceVersion
      - created again, strategic patch of scale with uid and resourceVersion
      - created again, strategic patch of status with neither
      - created again, strategic patch of status with uid
      - created again, strategic patch of status with resourceVersion
      - created again, strategic patch of status with uid and resourceVersion
    "409 Operation cannot be fulfilled on RESOURCE: the object has been modified; please apply your changes to the latest version and try again":
      - created again, JSON patch of scale with uid and resourceVersion
      - created again, merge patch of scale with uid and resourceVersion
    "500 failed to convert new object (/stale-widget; autoscaling/v1, Kind=Scale) to proper version: request to convert CR to an invalid group/version: autoscaling/v1":
      - created again, apply of scale with neither
      - created again, apply of scale with uid
      - created again, apply of scale with resourceVersion
      - created again, apply of scale with uid and resourceVersion
