import { caselessLongName, extendedResourceName, fullyQualifiedName, labelKey, longName, poolName, shortName, uuid } from "./formats.ts";
import {
  atMostOneCondition,
  enumerated,
  exactlyOneOf,
  format,
  immutable,
  immutableByHand,
  keyFormat,
  maxBytes,
  maxItems,
  maxLength,
  minimum,
  modes,
  nameFormat,
  noModify,
  required,
  unique,
} from "./rules.ts";
import type { TypeRules } from "./types.ts";

const DRIVER_NAME = [required, format(caselessLongName), maxLength(63)];
const REQUEST_NAMES = [maxItems(32), unique()];
const BINDING_CONDITIONS = { bindingConditions: [maxItems(4)], bindingFailureConditions: [maxItems(4)] };
const COUNTERS = [required, keyFormat(shortName)];

const DEVICES: Readonly<Record<string, TypeRules>> = {
  "resource.v1.AllocatedDeviceStatus": { fields: { shareID: [format(uuid)] } },
  "resource.v1.CounterSet": { fields: { name: [required, format(shortName)], counters: COUNTERS } },
  "resource.v1.Device": { fields: { consumesCounters: [maxItems(2), unique("counterSet")], ...BINDING_CONDITIONS } },
  "resource.v1.DeviceAllocationConfiguration": { fields: { source: [required, enumerated], requests: REQUEST_NAMES } },
  "resource.v1.DeviceAllocationResult": { fields: { results: [maxItems(32)], config: [maxItems(64)] } },
  "resource.v1.DeviceAttribute": { whole: exactlyOneOf("int", "bool", "string", "version", "ints", "bools", "strings", "versions") },
  "resource.v1.DeviceClaim": { fields: { requests: [maxItems(32), unique("name")], constraints: [maxItems(32)], config: [maxItems(32)] } },
  "resource.v1.DeviceClaimConfiguration": { fields: { requests: REQUEST_NAMES } },
  "resource.v1.DeviceClass": { fields: { metadata: [nameFormat(longName)] } },
  "resource.v1.DeviceClassSpec": {
    fields: { selectors: [maxItems(32)], config: [maxItems(32)], extendedResourceName: [format(extendedResourceName)] },
  },
  "resource.v1.DeviceConstraint": {
    fields: { requests: REQUEST_NAMES, matchAttribute: [format(fullyQualifiedName)], distinctAttribute: [format(fullyQualifiedName)] },
  },
  "resource.v1.DeviceCounterConsumption": { fields: { counterSet: [required, format(shortName)], counters: COUNTERS } },
  "resource.v1.DeviceRequest": { fields: { firstAvailable: [maxItems(8), unique("name")] } },
  "resource.v1.DeviceRequestAllocationResult": {
    fields: { driver: DRIVER_NAME, pool: [required, format(poolName)], ...BINDING_CONDITIONS, shareID: [format(uuid)] },
  },
  "resource.v1.DeviceSubRequest": {
    fields: { deviceClassName: [required, format(longName)], selectors: [maxItems(32)], allocationMode: [enumerated] },
  },
  "resource.v1.DeviceTaint": { fields: { effect: [required, enumerated] } },
  "resource.v1.DeviceToleration": { fields: { key: [format(labelKey)], operator: [enumerated], effect: [enumerated] } },
  "resource.v1.ExactDeviceRequest": { fields: { selectors: [maxItems(32)], allocationMode: [enumerated] } },
  "resource.v1.NetworkDeviceData": {
    fields: { interfaceName: [maxBytes(256)], ips: [maxItems(16), unique()], hardwareAddress: [maxBytes(128)] },
  },
  "resource.v1.OpaqueDeviceConfiguration": { fields: { driver: DRIVER_NAME } },
  "resource.v1.ResourceClaim": { fields: { spec: [immutable] } },
  "resource.v1.ResourceClaimStatus": {
    fields: {
      allocation: [noModify],
      reservedFor: [maxItems(256), unique("uid")],
      devices: [unique("driver", "device", "pool", "shareID")],
    },
  },
  "resource.v1.ResourceSliceSpec": { fields: { sharedCounters: [maxItems(8), unique("name")] } },
};

/** These are the rules that Kubernetes enforces (`+k8s:beta`, or no stage), by OpenAPI type name without "io.k8s.api.". */
export const DECLARATIVE_RULES: Readonly<Record<string, TypeRules>> = {
  "admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec": { fields: { policyName: [required], validationActions: [required] } },
  "autoscaling.v2.HorizontalPodAutoscalerSpec": {
    fields: { minReplicas: [minimum(({ release }) => (release.isOn("HPAScaleToZero") ? 0 : 1))], maxReplicas: [required, minimum(1)] },
  },
  "batch.v1.CronJobSpec": { fields: { schedule: [required] } },
  "certificates.v1.CertificateSigningRequestStatus": { fields: { conditions: [atMostOneCondition("Approved", "Denied")] } },
  "core.v1.ReplicationController": { fields: { metadata: [nameFormat(longName)] } },
  "core.v1.ReplicationControllerSpec": { fields: { replicas: [minimum(0)], minReadySeconds: [minimum(0)] } },
  "discovery.v1.Endpoint": { fields: { addresses: [required, maxItems(100)] } },
  "discovery.v1.EndpointSlice": { fields: { addressType: [required, immutable, enumerated] } },
  "flowcontrol.v1.LimitResponse": { whole: modes({ queuing: { mode: "Queue", isRequired: true } }), fields: { type: [required] } },
  "flowcontrol.v1.PriorityLevelConfigurationSpec": {
    whole: modes({ exempt: { mode: "Exempt" }, limited: { mode: "Limited", isRequired: true } }),
    fields: { type: [required] },
  },
  "networking.v1.IPAddressSpec": { fields: { parentRef: [required, immutable] } },
  "networking.v1.IPBlock": { fields: { cidr: [required] } },
  "networking.v1.IngressClassParametersReference": { fields: { kind: [required], name: [required] } },
  "networking.v1.ParentReference": { fields: { resource: [required], name: [required] } },
  "node.v1.RuntimeClass": { fields: { handler: [immutable, required, format(shortName)] } },
  "rbac.v1.ClusterRoleBinding": { fields: { roleRef: [immutableByHand] } },
  "rbac.v1.PolicyRule": { fields: { verbs: [required] } },
  "rbac.v1.RoleBinding": { fields: { roleRef: [immutableByHand] } },
  "rbac.v1.RoleRef": { fields: { name: [required] } },
  "rbac.v1.Subject": { fields: { name: [required] } },
  "storage.v1.StorageClass": {
    fields: { provisioner: [required, immutable], parameters: [immutable], reclaimPolicy: [immutable], volumeBindingMode: [immutable] },
  },
  "storage.v1.VolumeAttachment": { fields: { spec: [immutable] } },
  "storage.v1.VolumeAttachmentSpec": { fields: { attacher: DRIVER_NAME } },
  ...DEVICES,
};
