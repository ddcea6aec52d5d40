import { SILENT } from "../../lib/host/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import type { BackupRecord, BackupRecords } from "../../master/backups/read/index.ts";
import { encodeRecord, recordRevision, StoredKeyValue } from "../../store/mvcc/index.ts";
import { OperationError } from "../base/index.ts";

/**
 * Yields the records with their values decrypted by the keys in the file `config`. A value whose key is missing stays as it is, so the
 * caller must have checked that only the history has such values.
 */
export async function* decryptRecords(records: BackupRecords, config: string): AsyncGenerator<BackupRecord> {
  const { Encryption, encryptedBy, KeysAway, parseEncryption } = await import("../../control-plane/apiserver/index.ts");
  const encryption = new Encryption({
    rules: parseEncryption(readText(config), config),
    apiServer: "",
    clock: createNodeClock(),
    log: SILENT,
  });
  const decrypt = async (record: Uint8Array): Promise<Uint8Array> => {
    const { key, value, createRevision, modRevision, version, lease } = new StoredKeyValue(record);
    if (encryptedBy(value) === undefined) return record;
    try {
      const plain = await encryption.decrypt(value, key);
      return plain === undefined ? record : encodeRecord({ key, value: plain.value, createRevision, modRevision, version, lease });
    } catch (error) {
      if (!(error instanceof KeysAway)) return record;
      throw new OperationError("backupKeyMissing", `the KMS plugin of ${config} cannot decrypt the backup: ${error.why}`, {
        fix: "start the plugin, with the keys that the saved cluster used",
        cause: error,
      });
    }
  };
  try {
    await encryption.start();
    for await (const record of records)
      yield record.kind === "pair" && recordRevision(record.key) !== undefined ? { ...record, value: await decrypt(record.value) } : record;
  } finally {
    encryption.stop();
  }
}
