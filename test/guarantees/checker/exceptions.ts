/** The situations in which Kubernetes itself breaks a rule. A history in `../kubernetes` shows each. */
export const EXCEPTIONS = {
  scaledMidway: "Scaling during a rollout resizes the ReplicaSets in proportion, whichever of them has the available pods.",
  rolledMidway: "After a second change of the template, the status of a ReplicaSet that is still shrinking counts as available pods.",
  unseenGrowth: "After a second change of the template, the cache may lack the last growth of the previous ReplicaSet.",
  justAvailable: "A pod that was chosen for deletion while it was unavailable can become available before the deletion is stored.",
  recreatedMidway: "A ReplicaSet that is scaled to zero while it creates its first pods looks empty, so the next one starts.",
  grownMidway: "A Recreate Deployment that is scaled or paused grows its latest ReplicaSet without waiting for the pods of the others.",
  retainedLate: "A claim keeps the owner that an earlier retention policy gave it, until the controller reaches its pod.",
  succeededLate: "A pod that succeeds while its Job is already stopping it is not counted, so its work runs again.",
  unseenStatus: "A Job whose cached status lacks a pod that it has just counted and released runs that work again.",
  quotaRecounted: "The quota controller lowers the usage to what it sees, and so drops the charges of creations that are under way.",
  newDependent: "The collector releases an owner if its watch has not shown a new dependent yet.",
} as const;
export type Exception = keyof typeof EXCEPTIONS;
/** Trimast excludes these situations, so they excuse only a history of Kubernetes. */
export const ONLY_OF_KUBERNETES: readonly Exception[] = ["retainedLate", "unseenStatus"];
