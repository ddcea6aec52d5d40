// The entries export every name that a release promised, and their types grow only on purpose.
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { folderFor } from "../kit/folder.ts";
import { promisingVersions } from "./recorded.ts";
import { extractReport, REPORT_FILE } from "./report/extract.ts";
import { readExports } from "./surface.ts";
import { exportedNames, type ReleaseTypes, readTypes } from "./types.ts";

const ROOT = resolve(import.meta.dirname, "../..");
/** Exports since the last recorded release. Each is promised with the next one, so it is added here on purpose, never by accident. */
const ADDED: Readonly<Record<string, readonly string[]>> = {
  "./kv": [
    "KvCache",
    "KvCacheOptions",
    "KvNamespace",
    "KvPagesOptions",
    "Page",
    "Revision",
    "Transaction",
    "TransactionConflict",
    "Txn",
    "TxnCondition",
    "TxnOperation",
    "TxnOutcome",
  ],
  "./client": [
    "CSINodeStatus",
    "ClientClosed",
    "ClusterTrustBundle",
    "ClusterTrustBundleSpec",
    "ConditionInput",
    "Controller",
    "ControllerElection",
    "ControllerOptions",
    "DeviceDerivedAttribute",
    "DeviceTaintRule",
    "DeviceTaintRuleSpec",
    "DeviceTaintRuleStatus",
    "DeviceTaintSelector",
    "EvictionResponder",
    "GroupResource",
    "JobSchedulingConfiguration",
    "NodeAllocatableMappedResources",
    "NodeAllocatableMapping",
    "NodeAllocatableOverhead",
    "NodeAllocatableOverheadResources",
    "NodeAllocatableResource",
    "NodePodPreemptionPolicy",
    "ObservedStatus",
    "PodCertificateRequest",
    "PodCertificateRequestSpec",
    "PodCertificateRequestStatus",
    "PodVolumeHealth",
    "ReconcileContext",
    "ReconcileResult",
    "SchemaDefinition",
    "StandardJsonSchema",
    "StorageHealth",
    "StorageHealthCondition",
    "StorageVersionMigration",
    "StorageVersionMigrationSpec",
    "StorageVersionMigrationStatus",
    "SyncOptions",
    "TopologyConstraint",
    "VolumeHealthCondition",
    "VolumeHealthStatus",
    "Watched",
    "WorkloadPodGroupAllDisruptionMode",
    "WorkloadPodGroupBasicSchedulingPolicy",
    "WorkloadPodGroupDisruptionMode",
    "WorkloadPodGroupGangSchedulingPolicy",
    "WorkloadPodGroupResourceClaim",
    "WorkloadPodGroupSchedulingConstraints",
    "WorkloadPodGroupSchedulingPolicy",
    "WorkloadPodGroupSingleDisruptionMode",
    "startController",
  ],
  "./raft": ["Decision", "LeaderLossReason", "StepDownReason", "VoteRefusalReason"],
  "./testing": [
    "ClientClosed",
    "ConditionInput",
    "Controller",
    "ControllerElection",
    "ControllerOptions",
    "NodeGroupSettings",
    "ObservedStatus",
    "QuorumEvent",
    "RaftReport",
    "ReconcileContext",
    "ReconcileResult",
    "SchemaDefinition",
    "StandardJsonSchema",
    "SyncOptions",
    "Watched",
    "startController",
  ],
};
/** Kubernetes has removed these types of alpha fields, and the changelog gives the upgrade step. */
const REMOVED = ["NodeAllocatableResourceMapping"];
/** A program has no use for these classes, and each would freeze a large part of the source. */
const INTERNAL_CLASSES = /^class (StoreMember|ApiServer|Http2Connection|Peers|Cacher|Injector)\b/gm;

const promised = promisingVersions().map(
  (version): Readonly<Record<string, readonly string[]>> =>
    JSON.parse(readFileSync(join(import.meta.dirname, "releases", version, "exported-names.json"), "utf8")),
);
const missing = (names: readonly string[], found: readonly string[] = []) => names.filter((name) => !found.includes(name));

const work = folderFor("trimast-types-");
let types: ReleaseTypes;
beforeAll(async () => {
  types = await readTypes(ROOT, join(work, "types"));
});

test("an entry point exports what a release has promised, and the listed additions", async () => {
  const values = await readExports(ROOT);
  const now = exportedNames(types);
  for (const [entry, names] of promised.flatMap(Object.entries)) expect(missing(missing(names, now[entry]), REMOVED), entry).toEqual([]);
  const added = Object.entries(now).flatMap(([entry, names]) => {
    expect(missing(Object.keys(values[entry] ?? {}), names), `values of ${entry} without a declaration`).toEqual([]);
    const news = missing(
      names,
      promised.flatMap((earlier) => earlier[entry] ?? []),
    );
    return news.length === 0 ? [] : [[entry, news]];
  });
  expect(Object.fromEntries(added)).toEqual(ADDED);
});

test("the report lists the types that the entries reach", async () => {
  const fix = "run `npm run types`, and read the diff";
  expect(await extractReport(join(work, "types"), types), fix).toBe(readFileSync(REPORT_FILE, "utf8"));
});

test("the entries reach no server's internals", () => {
  expect(readFileSync(REPORT_FILE, "utf8").match(INTERNAL_CLASSES)).toBeNull();
});
