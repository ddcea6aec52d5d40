import { existsSync } from "node:fs";
import {
  DEFAULT_NAMESPACE_KEY,
  decideRelease,
  findRelease,
  type KubernetesRelease,
  LATEST_RELEASE,
  parseReleaseRecord,
  RELEASE_RECORD_KEY,
  ReleaseRefused,
} from "../../kube/meta/release/index.ts";
import { type Bytes, latin1, utf8Text } from "../../lib/base/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { forEachRecord, readBackup, verifyBackup } from "../../master/backups/read/index.ts";
import { recordRevision, StoredKeyValue } from "../../store/mvcc/index.ts";
import { OperationError } from "../base/index.ts";

// Checks that a cluster with given settings can serve a backup's objects, before anything is stopped or written for it.

/** The settings of the cluster that is to serve the backup. */
export interface ServingChoices {
  readonly encryptionConfig?: string | undefined;
  /** The minor release of Kubernetes that the user has selected. */
  readonly kubernetes?: string | undefined;
}

type StoredValues = ReadonlyMap<string, { readonly key: Bytes; readonly value: Bytes }>;
const loadApiServer = () => import("../../control-plane/apiserver/index.ts");
const ENCRYPTED = "k8s:enc:";

/**
 * Resolves with the release of Kubernetes that the cluster will serve. Rejects if the backup is damaged, if a key for its encrypted
 * objects is missing, or if the selected release is older than the backup's.
 */
export async function checkBackupCanBeServed(file: string, choices: ServingChoices): Promise<KubernetesRelease> {
  await verifyBackup(file);
  const values = await readDecisiveValues(file);
  if (values.size > 0) await throwIfKeysMissing(file, values, choices.encryptionConfig);
  const record = values.get(RELEASE_RECORD_KEY)?.value;
  const namespace = values.get(DEFAULT_NAMESPACE_KEY)?.value;
  try {
    return decideRelease({
      record: record && parseReleaseRecord(utf8Text(record)),
      hasOwnObjects: namespace !== undefined && (await loadApiServer()).formatOf(namespace) !== "protobuf",
      chosen: findRelease(choices.kubernetes ?? ""),
      newest: LATEST_RELEASE,
    }).release;
  } catch (error) {
    if (!(error instanceof ReleaseRefused)) throw error;
    throw new OperationError("wrongValue", `${file}: ${error.message}`, { fix: "keep the backup's release of Kubernetes", cause: error });
  }
}

/** Only the newest value of each key counts, because the history may use encryption keys that were retired properly. */
async function readDecisiveValues(file: string): Promise<StoredValues> {
  const values = new Map<string, { readonly key: Bytes; readonly value: Bytes }>();
  await forEachRecord(await readBackup(file), (record) => {
    if (record.kind !== "pair" || recordRevision(record.key) === undefined) return undefined;
    const { key, value } = new StoredKeyValue(record.value);
    const name = latin1(key);
    if (!name.startsWith("/registry/")) return undefined;
    const isDecisive =
      name === RELEASE_RECORD_KEY || name === DEFAULT_NAMESPACE_KEY || latin1(value.subarray(0, ENCRYPTED.length)) === ENCRYPTED;
    // A deletion has an empty value.
    if (isDecisive && value.length > 0) values.set(name, { key, value });
    else values.delete(name);
    return undefined;
  });
  return values;
}

async function throwIfKeysMissing(file: string, values: StoredValues, config: string | undefined): Promise<void> {
  const { findMissingKeys, parseEncryption } = await loadApiServer();
  const hasConfig = config !== undefined && existsSync(config);
  const missing = findMissingKeys(hasConfig ? parseEncryption(readText(config), config) : [], values.values(), createNodeClock());
  if (missing.length === 0) return;
  const encrypted = `${file} is encrypted with ${missing.length === 1 ? "the key" : "the keys"} ${missing.join(", ")}`;
  if (config === undefined) throw new OperationError("backupKeyMissing", `${encrypted}, and no encryptionConfig is set`);
  const message = hasConfig
    ? `${encrypted}, which ${config} does not have`
    : `${encrypted}, and its encryptionConfig ${config} does not exist`;
  throw new OperationError("backupKeyMissing", message, { fix: `put an EncryptionConfiguration with the backup's keys at ${config}` });
}
