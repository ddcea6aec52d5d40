import type { Encryption } from "../../control-plane/apiserver/index.ts";
import type { KubeObject } from "../../kube/meta/index.ts";
import { type Bytes, encodeJson, parseJson, utf8, utf8Text } from "../../lib/base/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import type { BackupRecord, BackupRecords } from "../../master/backups/read/index.ts";
import { encodeRecord, hasKeyPrefix, recordRevision, StoredKeyValue } from "../../store/mvcc/index.ts";
import { OperationError } from "../base/index.ts";

// Rewrites a backup's records for a copy, which is an independent cluster with the backup's data.

export interface CopySettings {
  /** This file has the keys of the backup's encrypted values. */
  readonly encryptionConfig: string | undefined;
  /** A cluster in memory has no encryption at rest, so it gets all values decrypted. */
  readonly isInMemory: boolean;
}

type StoredNode = KubeObject & { readonly status?: { readonly addresses?: unknown } };

const NODE_PREFIX = utf8("/registry/minions/");
const NODE_KIND = { group: "", version: "v1", kind: "Node" };

/**
 * Yields the records without the addresses of Nodes, through which the copy would reach the saved cluster's kubelets. A value whose key is
 * missing stays as it is, so the caller must have checked that only the history has such values.
 */
export async function* copyRecords(
  records: BackupRecords,
  { encryptionConfig: config, isInMemory }: CopySettings,
): AsyncGenerator<BackupRecord> {
  const [{ Encryption, encryptedBy, formatOf, KeysAway, parseEncryption }, { decodeProtobuf, encodeProtobuf, kindSchema }] =
    await Promise.all([import("../../control-plane/apiserver/index.ts"), import("../../kube/schema/index.ts")]);
  let encryption: Encryption | undefined;
  // A KMS plugin is contacted only if a value needs decrypting.
  const startEncryption = async (file: string): Promise<Encryption> => {
    encryption = new Encryption({ rules: parseEncryption(readText(file), file), apiServer: "", clock: createNodeClock(), log: SILENT });
    await encryption.start();
    return encryption;
  };
  const clearAddresses = (value: Bytes): Bytes => {
    const schema = formatOf(value) === "protobuf" ? kindSchema(NODE_KIND) : undefined;
    const node = (schema === undefined ? parseJson(utf8Text(value)) : decodeProtobuf(value, schema)) as StoredNode;
    if (node.status?.addresses === undefined) return value;
    const { addresses: _addresses, ...status } = node.status;
    return schema === undefined ? utf8(encodeJson({ ...node, status })) : encodeProtobuf({ ...node, status } as StoredNode, schema);
  };
  const rewrite = async (record: Bytes): Promise<Bytes> => {
    const isNode = hasKeyPrefix(record, NODE_PREFIX);
    if (!isNode && !isInMemory) return record;
    const { key, value: stored, createRevision, modRevision, version, lease } = new StoredKeyValue(record);
    const keys = config !== undefined && encryptedBy(stored) !== undefined ? (encryption ?? (await startEncryption(config))) : undefined;
    try {
      const plain = (await keys?.decrypt(stored, key))?.value ?? stored;
      const copied = isNode ? clearAddresses(plain) : plain;
      if (copied === stored) return record;
      const value = keys === undefined || isInMemory ? copied : keys.encrypt(copied, key);
      return encodeRecord({ key, value, createRevision, modRevision, version, lease });
    } catch (error) {
      // This is a deletion, or a value that the API server cannot decrypt or decode either.
      if (!(error instanceof KeysAway)) return record;
      throw new OperationError("backupKeyMissing", `the KMS plugin of ${config} cannot decrypt the backup: ${error.why}`, {
        fix: "start the plugin, with the keys that the saved cluster used",
        cause: error,
      });
    }
  };
  try {
    for await (const record of records)
      yield record.kind === "pair" && recordRevision(record.key) !== undefined ? { ...record, value: await rewrite(record.value) } : record;
  } finally {
    encryption?.stop();
  }
}
