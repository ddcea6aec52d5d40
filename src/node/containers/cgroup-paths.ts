import { join } from "node:path";
import { cgroups } from "../../lib/host/cgroups/index.ts";
import type { PodRecord } from "./records.ts";

const OWN = `${cgroups.base}/trimast/`;

/** Where the containers of a pod are that names no place. */
export const cgroupOf = (podId: string): string => `${OWN}${podId}`;
export const isOwnCgroup = (path: string): boolean => path.startsWith(OWN);
export const cgroupPathOf = (pod: PodRecord, containerId: string): string => join(pod.config.cgroupParent || cgroupOf(pod.id), containerId);
/**
 * Supervisors leave the group of this process for one in their pod's: a service manager that restarts this process ends all that is in its group,
 * and containers end with their supervisors.
 */
export const supervisorsPathOf = (pod: PodRecord): string => cgroupPathOf(pod, "supervisors");
