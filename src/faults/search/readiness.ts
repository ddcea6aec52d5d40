import { flattenFields } from "./fields.ts";
import type { Item } from "./types.ts";

// Recognizes whether an API object of any kind reports that it is ready.

/** Objects commonly report readiness with these fields and values. */
const READY_VALUES: Readonly<Record<string, readonly string[]>> = {
  "status.conditions[Ready].status": ["True"],
  "status.conditions[Available].status": ["True"],
  "status.ready": ["true"],
  "status.phase": ["Ready", "Running"],
  "status.state": ["Ready", "ready", "Running"],
};

export const isReadinessField = (path: string): boolean => Object.hasOwn(READY_VALUES, path);

/** Returns the path and value of the first field that reports the object as ready, if there is one. */
export const findReadyField = (item: Item): readonly [path: string, value: string] | undefined =>
  [...flattenFields(item)].find(([path, value]) => path.startsWith("status.") && READY_VALUES[path]?.includes(value));

export const isReady = (item: Item | undefined): boolean => item !== undefined && findReadyField(item) !== undefined;

/**
 * Returns whether the object's status claims that all its pods are ready. `Available` and `Running` do not count,
 * because they also hold with fewer pods, as for a Deployment during a rollout.
 */
export const reportsAllPodsReady = (item: Item | undefined): boolean =>
  item !== undefined &&
  [...flattenFields(item)].some(
    ([path, value]) => READY_VALUES[path]?.includes(value) && value !== "Running" && !path.includes("Available"),
  );
