import type { Bytes } from "../../../lib/base/index.ts";
import { type Clock, SILENT } from "../../../lib/host/index.ts";
import { encryptedBy } from "../storage/index.ts";
import type { Rule } from "./config.ts";
import { Unreadable } from "./errors.ts";
import { Keyring } from "./keyring.ts";
import { EncryptionMetrics } from "./metrics.ts";

/**
 * Returns the providers and keys, such as "aesgcm:v1:key1", of the stored values that `rules` cannot decrypt. No KMS plugin is contacted,
 * so a plugin counts as present if a rule has its name.
 */
export function findMissingKeys(
  rules: readonly Rule[],
  stored: Iterable<{ readonly key: Bytes; readonly value: Bytes }>,
  clock: Clock,
): readonly string[] {
  const keyring = new Keyring(rules, {
    clock,
    log: SILENT,
    metrics: new EncryptionMetrics({ apiServer: "", wallMs: () => clock.wallMs() }),
  });
  const plugins = rules.flatMap(({ providers }) => providers.flatMap((provider) => (provider.kind === "kms" ? [provider.name] : [])));
  const canDecrypt = (key: Bytes, value: Bytes, keyName: string): boolean => {
    if (keyName.startsWith("kms:")) return plugins.some((plugin) => keyName === `kms:v2:${plugin}`);
    try {
      void keyring.of(key)?.decrypt(value, key);
      return true;
    } catch (error) {
      if (error instanceof Unreadable) return false;
      throw error;
    }
  };
  const missing = new Set<string>();
  for (const { key, value } of stored) {
    const keyName = encryptedBy(value)?.slice("k8s:enc:".length, -1);
    if (keyName !== undefined && !missing.has(keyName) && !canDecrypt(key, value, keyName)) missing.add(keyName);
  }
  return [...missing];
}
