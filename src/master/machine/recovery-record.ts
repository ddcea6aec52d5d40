import type { OldMaster, RecoveryInfo } from "../../cluster/directory/index.ts";
import { NO_BYTES, utf8, utf8Text } from "../../lib/base/index.ts";
import { type CallContext, type EtcdApi, EtcdError, putRequest, rangeRequest } from "../../store/etcd/api/index.ts";
import { ANCESTORS_MAX, OLD_MASTERS_MAX, RECORD_TRIES_MAX } from "./limits.ts";
import { hostOf } from "./settings.ts";

// `trimast recover` replaces a cluster that has lost its quorum with a new one. The new cluster keeps a record of the
// replaced cluster IDs (`ancestors`) and of the old masters' addresses. It uses them to tell an old master that comes back
// that its cluster was replaced, which prevents a split brain.

/** The record is kept in the store, so that every master has it and a recovery from a later backup inherits it. */
export const RECOVERY_KEY = "/trimast.dev/recovery";

export interface RecoveryRecord extends RecoveryInfo {
  /**
   * The ID of the cluster that `recover` created. A cluster restored from a backup of it has a different ID, and
   * ignores the record.
   */
  readonly clusterId: string;
}
type Store = Pick<EtcdApi, "range" | "txn">;

export function parseRecovery(value: Uint8Array): RecoveryRecord | undefined {
  try {
    const record = JSON.parse(utf8Text(value)) as RecoveryRecord;
    const areOldMastersValid = record.oldMasters.every(({ name, peerUrl }) => typeof name === "string" && URL.canParse(peerUrl));
    return areOldMastersValid && Array.isArray(record.ancestors) && Number.isFinite(record.beganWallMs) ? record : undefined;
  } catch {
    // Ignore a malformed value, because any store client can write this key.
    return undefined;
  }
}

/** Reads the member's local copy, so it needs no quorum. */
export async function readRecovery(store: Store, context: CallContext): Promise<RecoveryRecord | undefined> {
  const [keyValue] = (await store.range(context, rangeRequest({ key: utf8(RECOVERY_KEY), serializable: true }))).kvs;
  return keyValue && parseRecovery(keyValue.value);
}

/**
 * Updates the record by compare-and-swap, and resolves with whether it was written. Nothing is written if `change`
 * returns undefined or the same contents.
 */
export async function updateRecoveryRecord(
  store: Store,
  context: CallContext,
  change: (existing: RecoveryRecord | undefined) => RecoveryRecord | undefined,
): Promise<boolean> {
  const key = utf8(RECOVERY_KEY);
  for (let tries = 0; tries < RECORD_TRIES_MAX; tries++) {
    const [keyValue] = (await store.range(context, rangeRequest({ key }))).kvs;
    const existing = keyValue && parseRecovery(keyValue.value);
    const next = change(existing);
    if (next === undefined || JSON.stringify(next) === JSON.stringify(existing)) return false;
    const compare = [{ key, rangeEnd: NO_BYTES, result: "equal", target: { kind: "mod", number: keyValue?.modRevision ?? 0 } }] as const;
    const success = [putRequest({ key, value: utf8(JSON.stringify(next)) })];
    if ((await store.txn(context, { kind: "txn", compare, success, failure: [] })).succeeded) return true;
  }
  throw new EtcdError("unhealthy");
}

/** Stops notifying an old master, given its name or address. Resolves with false if there is no such master. */
export const forgetOldMaster = (store: Store, context: CallContext, nameOrHost: string): Promise<boolean> =>
  updateRecoveryRecord(
    store,
    context,
    (record) =>
      record && { ...record, oldMasters: record.oldMasters.filter((m) => m.name !== nameOrHost && hostOf(m.peerUrl) !== nameOrHost) },
  );

export const toOldMasters = (members: readonly { readonly name: string; readonly peerUrls: readonly string[] }[]): readonly OldMaster[] =>
  members.flatMap(({ name, peerUrls }) => peerUrls.map((peerUrl) => ({ name, peerUrl })));

/** Deduplicates the old masters by address, and drops those whose address belongs to a current member. */
export const excludeCurrentMembers = (masters: readonly OldMaster[], memberUrls: readonly string[]): readonly OldMaster[] =>
  masters
    .filter(({ peerUrl }, index) => !memberUrls.includes(peerUrl) && masters.findIndex((m) => m.peerUrl === peerUrl) === index)
    .slice(0, OLD_MASTERS_MAX);

/** Merges in the records of earlier recoveries: their clusters are replaced too, and their old masters may still return. */
export function inheritRecoveries(
  recovery: RecoveryInfo,
  earlier: readonly RecoveryRecord[],
  currentPeerUrls: readonly string[],
): RecoveryInfo {
  const ancestors = new Set([...recovery.ancestors, ...earlier.flatMap((record) => [record.clusterId, ...record.ancestors])]);
  const masters = [recovery, ...earlier].flatMap(({ oldMasters }) => oldMasters.map(({ name, peerUrl }) => ({ name, peerUrl })));
  return { ...recovery, ancestors: [...ancestors].slice(0, ANCESTORS_MAX), oldMasters: excludeCurrentMembers(masters, currentPeerUrls) };
}
