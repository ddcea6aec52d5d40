import type { Condition, CustomResourceDefinition, StorageVersionMigration } from "../../../kube/api/index.ts";
import { conditionOf } from "../shared/pods.ts";

export type NewCondition = Omit<Condition, "lastTransitionTime">;
export interface Progress {
  readonly remaining: number;
  readonly total: number;
}

const isTrue = ({ status }: StorageVersionMigration, type: string): boolean => conditionOf(status?.conditions, type)?.status === "True";
const hasEnded = (migration: StorageVersionMigration): boolean => isTrue(migration, "Succeeded") || isTrue(migration, "Failed");
const sortKey = ({ metadata }: StorageVersionMigration): string => `${metadata.creationTimestamp} ${metadata.name}`;

interface Step {
  readonly kind: "start" | "rewrite" | "finish";
  readonly migration: StorageVersionMigration;
}
/** Returns the next step for the migrations of one resource. They run one after another, the oldest first. */
export function nextStep(migrations: readonly StorageVersionMigration[]): Step | undefined {
  const sorted = migrations.toSorted((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
  const active = sorted.find((migration) => isTrue(migration, "Running"));
  if (active !== undefined) return { kind: hasEnded(active) ? "finish" : "rewrite", migration: active };
  const waiting = sorted.find((migration) => !hasEnded(migration));
  return waiting && { kind: "start", migration: waiting };
}

export function running(progress?: Progress, transientError?: string): NewCondition {
  const { remaining = 0, total = 0 } = progress ?? {};
  const count = remaining > 0 ? `, ${remaining}/${total} objects not yet migrated` : `, ${total} objects verified migrated`;
  const error = transientError === undefined ? "" : `; transient error: ${transientError}`;
  return {
    type: "Running",
    status: "True",
    reason: "MigrationRunning",
    message: `The migration is running${total > 0 ? count : ""}${error}`,
  };
}
export const SUCCEEDED: NewCondition = {
  type: "Succeeded",
  status: "True",
  reason: "StorageVersionMigrationSucceeded",
  message: "Migration completed",
};
export const COMPLETED: NewCondition = { type: "Running", status: "False", reason: "MigrationCompleted", message: "Migration completed" };
export const failed = (message: string): NewCondition => ({
  type: "Failed",
  status: "True",
  reason: "StorageVersionMigrationFailed",
  message,
});

/** Adds or replaces a condition. It keeps its time while its status stays the same. */
export function withCondition<C extends { readonly type: string; readonly status: string; readonly lastTransitionTime?: string | null }>(
  conditions: readonly C[],
  condition: NewCondition,
  now: string,
): readonly (C | Condition)[] {
  const existing = conditionOf(conditions, condition.type);
  const next = { ...condition, lastTransitionTime: existing?.status === condition.status ? (existing.lastTransitionTime ?? now) : now };
  return existing === undefined ? [...conditions, next] : conditions.map((one) => (one === existing ? next : one));
}

const MIGRATING = "StorageMigrating";
const runningMessage = ({ metadata }: StorageVersionMigration): string => `Migration ${metadata.name} is running`;

/** Returns the fields of a CRD's status that say that a migration runs, and at which generation of the CRD it began. */
export function startedCrdStatus(crd: CustomResourceDefinition, migration: StorageVersionMigration, now: string): object {
  const observedGeneration = crd.metadata.generation ?? 0;
  const condition = { type: MIGRATING, status: "True", reason: "MigrationRunning", message: runningMessage(migration), observedGeneration };
  return { conditions: withCondition(crd.status?.conditions ?? [], condition, now) };
}

/**
 * Returns the fields of a CRD's status that change when a migration has ended, or undefined if the CRD does not wait for this one.
 * Users remove a version once it has left `storedVersions`, so that needs a success, and a CRD that did not change meanwhile.
 */
export function finishedCrdStatus(crd: CustomResourceDefinition, migration: StorageVersionMigration, now: string): object | undefined {
  const conditions = crd.status?.conditions ?? [];
  const started = conditionOf(conditions, MIGRATING);
  if (started?.status !== "True" || started.message !== runningMessage(migration)) return undefined;
  const observedGeneration = crd.metadata.generation ?? 0;
  const ended = (reason: string, message: string) => ({
    conditions: withCondition(conditions, { type: MIGRATING, status: "False", reason, message, observedGeneration }, now),
  });
  if (!isTrue(migration, "Succeeded")) return ended("MigrationFailed", "The migration has failed");
  if (started.observedGeneration !== observedGeneration)
    return ended(
      "MigrationSucceeded",
      "The migration has succeeded but the stored versions have not been updated due to a generation mismatch",
    );
  return {
    ...ended("MigrationSucceeded", "The migration has succeeded and the stored versions have been updated"),
    storedVersions: crd.spec.versions.filter(({ storage }) => storage).map(({ name }) => name),
  };
}
