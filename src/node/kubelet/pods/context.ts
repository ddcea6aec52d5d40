import type { Pod, Service } from "../../../kube/api/index.ts";
import { type EventRecorder, type RestClient, referenceTo } from "../../../kube/client/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { CriApi, SecurityProfile } from "../../cri/api/index.ts";
import type { DriverVolumes } from "../../csi/index.ts";
import type { NodeDevices } from "../../devices/index.ts";
import type { ClaimDevices } from "../../dra/index.ts";
import type { NodeCertificates } from "../certificates/index.ts";
import type { ClusterDns, LimitFacts } from "../config/index.ts";
import type { PressureType } from "../eviction/index.ts";
import type { LogFolders } from "../log-folders/index.ts";
import type { NodeLogins } from "../logins/index.ts";
import type { PodEvent } from "../plan/index.ts";
import type { PullRecords } from "../pulls/index.ts";
import type { NodeMetrics } from "../telemetry/index.ts";
import type { PodGroups } from "./pod-groups.ts";

/** What all pods of a node share. */
export interface NodeContext {
  readonly nodeName: string;
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  readonly cri: CriApi;
  /** As it stands before container ids. */
  readonly runtimeName: string;
  readonly events: EventRecorder;
  readonly metrics: NodeMetrics;
  readonly dns: ClusterDns;
  readonly hostIp: string;
  /** With that of the other family, where the node has both. */
  hostIps(): readonly string[];
  /** The kubelet's folder, with a folder for each pod. */
  readonly root: string;
  /** What containers write. */
  readonly logs: LogFolders;
  /** Where the volumes are that were made on this machine, if any are. */
  readonly claims: string | undefined;
  readonly limitFacts: LimitFacts;
  /** The runtime has control groups to hold containers to their limits. */
  readonly canLimit: boolean;
  /** The machine can hold containers to profiles of AppArmor. */
  readonly hasAppArmor: boolean;
  /** Profile of containers that name none. */
  readonly seccomp: SecurityProfile;
  /** What plugins offer. */
  readonly devices: Pick<NodeDevices, "allocate" | "partsFor" | "resourceStatuses">;
  /** What drivers prepare for claims. */
  readonly claimDevices: Pick<ClaimDevices, "prepare" | "release" | "cdiIdsFor" | "resourceStatuses">;
  readonly certificates: NodeCertificates;
  /** Control groups of whole pods. */
  readonly groups: PodGroups;
  /** Volumes that other programs mount. */
  readonly drivers: Pick<DriverVolumes, "publish" | "release" | "grow">;
  /** The node's endpoint tells logs of the machine's services. */
  readonly hasLogQuery: boolean;
  /** Logins of registries that all pods may use. */
  readonly logins: Pick<NodeLogins, "for">;
  /** How the node's images came to it. */
  readonly pulls: Pick<PullRecords, "mayUse" | "pull">;
  /** Conditions of what is short on the node. */
  pressures(): readonly PressureType[];
  allocatable(): Readonly<Record<string, string>>;
  services(): readonly Service[];
}

/** Tells about a pod, or about one of its containers. */
export function tell({ events }: NodeContext, pod: Pod, { type, reason, message, container }: PodEvent): void {
  const reference = referenceTo({ ...pod, apiVersion: "v1", kind: "Pod" });
  events.event(container === undefined ? reference : { ...reference, fieldPath: fieldPathOf(pod, container) }, type, reason, message);
}
function fieldPathOf({ spec }: Pod, name: string): string {
  const isNamed = (c: { readonly name: string }): boolean => c.name === name;
  const list = spec.initContainers?.some(isNamed) ? "initContainers" : spec.containers.some(isNamed) ? "containers" : "ephemeralContainers";
  return `spec.${list}{${name}}`;
}
