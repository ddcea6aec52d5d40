import { attachDetachRow } from "./attachdetach/reconcile.ts";
import { certificateApprovingRow } from "./certificateapproving/reconcile.ts";
import { certificateSigningRow } from "./certificatesigning/reconcile.ts";
import { clusterRoleAggregationRow } from "./clusterroleaggregation/reconcile.ts";
import { clusterTrustBundlePublisher } from "./clustertrustbundle/reconcile.ts";
import { cronJobRow } from "./cronjob/reconcile.ts";
import { daemonSetRow } from "./daemonset/reconcile.ts";
import { deploymentRow } from "./deployment/reconcile.ts";
import { deviceTaintEvictionRow } from "./devicetainteviction/reconcile.ts";
import { disruptionRow } from "./disruption/reconcile.ts";
import { endpointsRow } from "./endpoints/reconcile.ts";
import { endpointSliceRow } from "./endpointslice/reconcile.ts";
import { endpointSliceMirroringRow } from "./endpointslicemirroring/reconcile.ts";
import { ephemeralVolumeRow } from "./ephemeralvolume/reconcile.ts";
import type { ControllerDefinition } from "./framework/types.ts";
import { garbageCollectorController } from "./gc/reconcile.ts";
import { horizontalPodAutoscalerRow } from "./horizontalpodautoscaler/reconcile.ts";
import { jobRow } from "./job/reconcile.ts";
import { legacyTokenCleanerRow } from "./legacytokencleaner/reconcile.ts";
import { namespaceController } from "./namespace/reconcile.ts";
import { nodeLifecycleRow } from "./nodelifecycle/reconcile.ts";
import { persistentVolumeRow } from "./persistentvolume/reconcile.ts";
import { persistentVolumeExpanderRow } from "./persistentvolumeexpander/reconcile.ts";
import { podCertificateRequestCleaner } from "./podcertificatecleaner/reconcile.ts";
import { podGcRow } from "./podgc/reconcile.ts";
import { replicaSetRow } from "./replicaset/reconcile.ts";
import { replicationControllerRow } from "./replicationcontroller/reconcile.ts";
import { resourceClaimRow } from "./resourceclaim/reconcile.ts";
import { resourceQuotaRow } from "./resourcequota/reconcile.ts";
import { rootCaRow } from "./rootca/reconcile.ts";
import { serviceAccountRow } from "./serviceaccount/reconcile.ts";
import { serviceAccountTokenRow } from "./serviceaccounttoken/reconcile.ts";
import { serviceCidrRow } from "./servicecidr/reconcile.ts";
import { statefulSetRow } from "./statefulset/reconcile.ts";
import { storageVersionMigrator } from "./storageversionmigration/reconcile.ts";
import { taintEvictionRow } from "./tainteviction/reconcile.ts";
import { tokenCleanerRow } from "./tokencleaner/reconcile.ts";
import { ttlAfterFinishedRow } from "./ttlafterfinished/reconcile.ts";
import { policyStatusRow } from "./validatingadmissionpolicystatus/reconcile.ts";
import { pvcProtectionController } from "./volumeprotection/claims.ts";
import { classProtectionRow, volumeProtectionRow } from "./volumeprotection/reconcile.ts";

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
  clusterTrustBundlePublisher,
  podCertificateRequestCleaner,
  storageVersionMigrator,
];
