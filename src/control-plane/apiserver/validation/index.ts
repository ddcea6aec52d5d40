import { indexByKind } from "../../../kube/schema/index.ts";
import { ADMISSION } from "./admission/table.ts";
import { APIREGISTRATION } from "./apiregistration/table.ts";
import { AUTHORIZATION } from "./authorization/table.ts";
import { AUTOSCALING } from "./autoscaling/table.ts";
import { CERTIFICATES } from "./certificates/table.ts";
import { CORE } from "./core/table.ts";
import { DISCOVERY } from "./discovery/table.ts";
import { EVENTS } from "./events/table.ts";
import { FLOWCONTROL } from "./flowcontrol/table.ts";
import { NETWORKING } from "./networking/table.ts";
import { PODS } from "./pods/table.ts";
import { POLICY } from "./policy/table.ts";
import { RBAC } from "./rbac/table.ts";
import { RESOURCE } from "./resource/table.ts";
import { SMALL } from "./small/table.ts";
import { STORAGE } from "./storage/table.ts";
import { STORAGE_MIGRATION } from "./storagemigration/table.ts";
import type { KindRules } from "./types.ts";
import { WORKLOADS } from "./workloads/table.ts";

export { dnsSubdomainErrors, pathSegmentErrors } from "../../../kube/meta/index.ts";
export { serviceErrors as webhookServiceErrors, urlErrors as webhookUrlErrors } from "./admission/client-config.ts";
export { readStub, STUB_PATH } from "./certificates/pod-certificate-request.ts";
export { podCertificateStatusErrors } from "./certificates/pod-certificate-status.ts";
export { clusterIpErrors } from "./core/service-ips.ts";
export { enforceDeclarativeRules } from "./declarative/enforce.ts";
export { dns1035Label as dns1035LabelErrors } from "./formats/names.ts";
export { finalizerNameErrors, metaErrors, metaUpdateErrors, nameErrors } from "./meta.ts";
export { appArmorField, appArmorKey } from "./pods/annotations.ts";
export { boundMetadataErrors } from "./pods/parts.ts";
export { qosClass } from "./pods/qos.ts";
export { annotationErrors, labelErrors } from "./shared/labels.ts";
export type { KindRules } from "./types.ts";

const ALL = indexByKind<KindRules | undefined>({
  ...ADMISSION,
  ...APIREGISTRATION,
  ...AUTHORIZATION,
  ...AUTOSCALING,
  ...CERTIFICATES,
  ...CORE,
  ...DISCOVERY,
  ...EVENTS,
  ...FLOWCONTROL,
  ...NETWORKING,
  ...PODS,
  ...POLICY,
  ...RBAC,
  ...RESOURCE,
  ...SMALL,
  ...STORAGE,
  ...STORAGE_MIGRATION,
  ...WORKLOADS,
  // These are checked by the code that serves them, if at all.
  customResourceDefinitions: undefined,
  bindings: undefined,
  componentStatuses: undefined,
  selfSubjectReviews: undefined,
  tokenReviews: undefined,
  selfSubjectRulesReviews: undefined,
});

export const rulesOf = (group: string, kind: string): KindRules | undefined => ALL.get(`${group}/${kind}`);
export { REVIEW_RESOURCES, STATIC_SUFFIX } from "./admission/reserved.ts";
