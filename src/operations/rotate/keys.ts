import { KeyRing } from "../../cluster/pki/index.ts";
import { hexId } from "../../lib/base/index.ts";
import { KEYS_BY_ROTATION_KIND, type NewKeys, type PendingTarget, type Rotation, seal } from "../../master/rotation/index.ts";
import { memberLabel, type StoreSession } from "./session.ts";

// `trimast rotate` generates the new keys in one master's data directory, and sends them to the other masters through the store. A master
// requests them by putting a temporary public key in its status report, and receives them encrypted with that key.

/** Reads the rotation's new keys from this master's data directory. Returns undefined if any of them is missing. */
export function readNewKeys(dataDir: string, { kind, next: newKeyHashes }: Rotation): NewKeys | undefined {
  const names = KEYS_BY_ROTATION_KIND[kind].filter((name) => newKeyHashes[name] !== undefined);
  const keys = names.map((name) => [name, new KeyRing(dataDir, name).find(newKeyHashes[name] ?? "")] as const);
  return keys.every(([, key]) => key !== undefined) ? Object.fromEntries(keys) : undefined;
}

/** Sends the new keys to the masters that have requested them. Returns all masters that have not confirmed the current phase. */
export async function deliverKeys(
  dataDir: string,
  { rotationStore, state, members }: StoreSession,
  rotation: Rotation,
): Promise<readonly PendingTarget[]> {
  const pending: PendingTarget[] = [];
  for (const member of members) {
    const id = hexId(member.id);
    const lastReport = state.reports.get(id);
    const report = lastReport?.phase === rotation.phase ? lastReport : undefined;
    if (report?.kind === "confirmed") continue;
    pending.push({ name: memberLabel(member), problem: report?.kind === "failed" ? report.problem : undefined });

    if (report?.kind !== "needsKeys") continue;
    const lastRecipientPublicKey = state.encryptedKeys.get(id)?.to;
    const isAlreadyDelivered = lastRecipientPublicKey === report.publicKey;
    if (isAlreadyDelivered) continue;
    const keys = readNewKeys(dataDir, rotation);
    if (keys === undefined) throw new Error(`the new keys are no longer in ${dataDir}`);
    const encryptedKeys = seal(JSON.stringify(keys), report.publicKey);
    await rotationStore.deliver(state, id, encryptedKeys);
  }
  return pending;
}
