import { type CustomResourceDefinition, RESOURCES, type StorageVersionMigration } from "../../../kube/api/index.ts";
import { type Informer, msOf, type Resource, timeText } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, type Watch, watching } from "../framework/types.ts";
import { type Discovered, discover } from "../shared/discovery.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { CACHE_CHECK_MS } from "../shared/own-writes.ts";
import { isJsonEqual } from "../shared/same.ts";
import { DISCOVERY_GRACE_MS, DISCOVERY_RETRY_MS, WORKERS } from "./limits.ts";
import {
  COMPLETED,
  failed,
  finishedCrdStatus,
  type NewCondition,
  nextStep,
  running,
  SUCCEEDED,
  startedCrdStatus,
  withCondition,
} from "./plan.ts";
import { MIGRATOR, Rewriter } from "./rewriter.ts";

/** Carries out StorageVersionMigrations: it writes each object of a resource again, in the current storage version and encryption key. */
export const storageVersionMigrator: ControllerDefinition = {
  name: MIGRATOR,
  account: MIGRATOR,
  workers: WORKERS,
  gate: "StorageVersionMigrator",
  reads: [RESOURCES.storageVersionMigrations],
  create: (context) => new Migrator(context),
};

const REQUIRED_VERBS = ["update", "patch", "list"];
const UNHANDLED = "migration encountered unhandled error";
/** The queue's key is the resource, in the form of a CRD's name. */
const resourceKey = ({ spec: { resource } }: StorageVersionMigration): string => `${resource.resource}.${resource.group ?? ""}`;
const isRevision = (text: string): boolean => /^[1-9]\d*$/.test(text);
const describe = ({ group, version, resource }: Resource): string => `${group}/${version}, Resource=${resource}`;

class Migrator implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #migrations: Informer<StorageVersionMigration>;
  readonly #rewriters = new Map<string, Rewriter>();
  /** Until the cache shows the last status write for a resource, a second migration of it could be started. */
  readonly #written = new Map<string, bigint>();

  constructor(context: ControllerContext) {
    this.#x = context;
    this.#migrations = context.informers.of<StorageVersionMigration>(RESOURCES.storageVersionMigrations);
    this.#migrations.addIndex("resource", (migration) => [resourceKey(migration)]);
    this.watches = [watching(this.#migrations, (migration) => [resourceKey(migration)])];
  }

  async reconcile(key: string): Promise<number | undefined> {
    if (BigInt(this.#migrations.revision) < (this.#written.get(key) ?? 0n)) return CACHE_CHECK_MS;
    this.#written.delete(key);
    const step = nextStep(this.#migrations.lister.by("resource", key));
    if (step?.kind === "rewrite") return this.#rewrite(step.migration);
    this.#rewriters.delete(key);
    if (step === undefined) return undefined;
    const { kind, migration } = step;
    await this.#updateCrd(migration, kind === "start" ? startedCrdStatus : finishedCrdStatus);
    await this.#writeStatus(migration, [kind === "start" ? running() : COMPLETED]);
    return undefined;
  }

  async #rewrite(migration: StorageVersionMigration): Promise<number | undefined> {
    const { uid, creationTimestamp } = migration.metadata;
    const { resourceVersion = "" } = migration.status;
    const resource = await this.#findResource(migration);
    if (resource === undefined) {
      if (this.#x.clock.wallMs() < (msOf(creationTimestamp) ?? 0) + DISCOVERY_GRACE_MS) return DISCOVERY_RETRY_MS;
      const message = resourceVersion === "" ? "resource does not exist in discovery" : `${UNHANDLED}: unable to obtain GVR from discovery`;
      return this.#writeStatus(migration, [failed(message)]);
    }
    if (resourceVersion === "") return this.#recordResourceVersion(migration, resource);
    const key = resourceKey(migration);
    const existing = this.#rewriters.get(key);
    const rewriter = existing?.uid === uid ? existing : new Rewriter(this.#x.client, { uid, resourceVersion });
    this.#rewriters.set(key, rewriter);
    const result = await rewriter.rewritePage(resource);
    const { progress } = rewriter;
    switch (result.kind) {
      case "more":
        await this.#writeStatus(migration, [running(progress)]);
        return 0;
      case "done":
        return this.#writeStatus(migration, [running(progress), SUCCEEDED]);
      case "refused": {
        const message = `${progress.remaining}/${progress.total} not yet migrated. ${UNHANDLED}: ${result.error.message}`;
        return this.#writeStatus(migration, [running(progress), failed(message)]);
      }
      case "transient":
        await this.#writeStatus(migration, [running(progress, result.error.message)]);
        throw result.error;
    }
  }

  /** Rejects if the resource's group does not answer, because the resource may then exist. */
  async #findResource({ spec }: StorageVersionMigration): Promise<Discovered | undefined> {
    const { group = "", resource } = spec.resource;
    const { resources, failures } = await discover(this.#x.client);
    const match = resources.find((one) => one.group === group && one.resource === resource);
    if (match === undefined && failures.some((failure) => failure.startsWith(`${group}/`))) throw new Error(`discovery of ${group} failed`);
    return match;
  }

  /** Objects that are written after this resource version need no rewrite. */
  async #recordResourceVersion(migration: StorageVersionMigration, resource: Discovered): Promise<undefined> {
    if (!REQUIRED_VERBS.every((verb) => resource.verbs.has(verb))) {
      const message = `resource "${describe(resource)}" does not support discovery operations: [${REQUIRED_VERBS.join(" ")}]`;
      return this.#writeStatus(migration, [failed(message)]);
    }
    const { resourceVersion } = await this.#x.client.metadata(resource).list({ limit: 1 });
    if (isRevision(resourceVersion)) return this.#writeStatus(migration, [], resourceVersion);
    const message = `latest resourceVersion for ${describe(resource)} is not valid: resource version is not well formed: ${resourceVersion}`;
    return this.#writeStatus(migration, [failed(message)]);
  }

  async #updateCrd(migration: StorageVersionMigration, plan: typeof finishedCrdStatus): Promise<void> {
    if (!migration.spec.resource.group) return;
    const crds = this.#x.client.resource<CustomResourceDefinition>(RESOURCES.customResourceDefinitions);
    const crd = await crds.get(resourceKey(migration)).catch(ignoreNotFoundError);
    const status = crd && plan(crd, migration, timeText(this.#x.clock.wallMs()));
    if (crd === undefined || status === undefined) return;
    // The resource version makes the write fail if the CRD's storage version has changed since it was read.
    const { name, resourceVersion } = crd.metadata;
    await crds.unread.patch(name, "merge", { metadata: { resourceVersion }, status }, { subresource: "status" });
  }

  async #writeStatus(migration: StorageVersionMigration, changes: readonly NewCondition[], resourceVersion?: string): Promise<undefined> {
    let conditions = migration.status?.conditions ?? [];
    for (const change of changes) conditions = withCondition(conditions, change, timeText(this.#x.clock.wallMs()));
    const status = { ...migration.status, conditions, ...(resourceVersion !== undefined && { resourceVersion }) };
    if (isJsonEqual(status, migration.status ?? {})) return undefined;
    const written = await this.#x.client
      .resource<StorageVersionMigration>(RESOURCES.storageVersionMigrations)
      .updateStatus({ ...migration, status })
      .catch(ignoreNotFoundError);
    if (written !== undefined) this.#written.set(resourceKey(migration), BigInt(written.metadata.resourceVersion));
    return undefined;
  }
}
