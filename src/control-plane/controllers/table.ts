import { attachDetachRow } from "./attachdetach/reconcile.js";
import { certificateApprovingRow } from "./certificateapproving/reconcile.js";
import { certificateSigningRow } from "./certificatesigning/reconcile.js";
import { clusterRoleAggregationRow } from "./clusterroleaggregation/reconcile.js";
import { cronJobRow } from "./cronjob/reconcile.js";
import { daemonSetRow } from "./daemonset/reconcile.js";
import { deploymentRow } from "./deployment/reconcile.js";
import { deviceTaintEvictionRow } from "./devicetainteviction/reconcile.js";
import { disruptionRow } from "./disruption/reconcile.js";
import { endpointsRow } from "./endpoints/reconcile.js";
import { endpointSliceRow } from "./endpointslice/reconcile.js";
import { endpointSliceMirroringRow } from "./endpointslicemirroring/reconcile.js";
import { ephemeralVolumeRow } from "./ephemeralvolume/reconcile.js";
import type { ControllerDefinition } from "./framework/types.js";
import { garbageCollectorController } from "./gc/reconcile.js";
import { horizontalPodAutoscalerRow } from "./horizontalpodautoscaler/reconcile.js";
import { jobRow } from "./job/reconcile.js";
import { legacyTokenCleanerRow } from "./legacytokencleaner/reconcile.js";
import { namespaceController } from "./namespace/reconcile.js";
import { nodeLifecycleRow } from "./nodelifecycle/reconcile.js";
import { persistentVolumeRow } from "./persistentvolume/reconcile.js";
import { persistentVolumeExpanderRow } from "./persistentvolumeexpander/reconcile.js";
import { podGcRow } from "./podgc/reconcile.js";
import { replicaSetRow } from "./replicaset/reconcile.js";
import { replicationControllerRow } from "./replicationcontroller/reconcile.js";
import { resourceClaimRow } from "./resourceclaim/reconcile.js";
import { resourceQuotaRow } from "./resourcequota/reconcile.js";
import { rootCaRow } from "./rootca/reconcile.js";
import { serviceAccountRow } from "./serviceaccount/reconcile.js";
import { serviceAccountTokenRow } from "./serviceaccounttoken/reconcile.js";
import { serviceCidrRow } from "./servicecidr/reconcile.js";
import { statefulSetRow } from "./statefulset/reconcile.js";
import { taintEvictionRow } from "./tainteviction/reconcile.js";
import { tokenCleanerRow } from "./tokencleaner/reconcile.js";
import { ttlAfterFinishedRow } from "./ttlafterfinished/reconcile.js";
import { policyStatusRow } from "./validatingadmissionpolicystatus/reconcile.js";
import { pvcProtectionController } from "./volumeprotection/claims.js";
import { classProtectionRow, volumeProtectionRow } from "./volumeprotection/reconcile.js";

/** All controllers, in the order in which they start. */
export const CONTROLLERS: readonly ControllerDefinition[] = [
  serviceAccountRow,
  serviceAccountTokenRow,
  rootCaRow,
  deploymentRow,
  replicaSetRow,
  replicationControllerRow,
  endpointsRow,
  endpointSliceRow,
  endpointSliceMirroringRow,
  namespaceController,
  garbageCollectorController,
  jobRow,
  cronJobRow,
  daemonSetRow,
  statefulSetRow,
  ttlAfterFinishedRow,
  horizontalPodAutoscalerRow,
  disruptionRow,
  nodeLifecycleRow,
  podGcRow,
  taintEvictionRow,
  deviceTaintEvictionRow,
  resourceQuotaRow,
  policyStatusRow,
  persistentVolumeRow,
  persistentVolumeExpanderRow,
  attachDetachRow,
  ephemeralVolumeRow,
  resourceClaimRow,
  pvcProtectionController,
  volumeProtectionRow,
  classProtectionRow,
  clusterRoleAggregationRow,
  certificateApprovingRow,
  certificateSigningRow,
  tokenCleanerRow,
  legacyTokenCleanerRow,
  serviceCidrRow,
];
