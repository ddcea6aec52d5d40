import { createHmac, timingSafeEqual } from "node:crypto";
import { sharedKeys } from "../../../cluster/pki/index.ts";

/**
 * A token for `trimast join` has the form `ID.SECRET:PIN`: a Kubernetes bootstrap token, and the SHA-256 pin of the
 * cluster's CA. A token for masters also ends in `:PROOF`, an HMAC made with a key that only masters have. So
 * permission to create or read bootstrap tokens is not enough to add a master.
 */
export interface JoinToken {
  readonly id: string;
  /** The `ID.SECRET:PIN` prefix, which is the format that `trimast node --token` accepts. */
  readonly nodeToken: string;
  readonly proof: string | undefined;
}

const TOKEN_PATTERN = /^(([a-z0-9]{6})\.[a-z0-9]{16}:[0-9a-f]{64})(?::([0-9a-f]{32}))?$/;
const PROOF_CHARS = 32;

export function parseJoinToken(text: string): JoinToken | undefined {
  const [, nodeToken, id, proof] = TOKEN_PATTERN.exec(text) ?? [];
  return nodeToken === undefined || id === undefined ? undefined : { id, nodeToken, proof };
}

/**
 * Data keys that Trimast adds to the Secret of a bootstrap token. A joining machine generates a random retry secret, whose hash is
 * stored here, so that only that machine can use the token again to retry its join.
 */
export const TOKEN_KEYS = { role: "trimast-role", usedBy: "trimast-used-by", retrySecretHash: "trimast-claim" } as const;
/** The namespace, name prefix and type of the Secrets in which Kubernetes stores bootstrap tokens. */
export const TOKEN_SECRETS = { namespace: "kube-system", prefix: "bootstrap-token-", type: "bootstrap.kubernetes.io/token" } as const;

export interface TokenSecret {
  readonly metadata: { readonly name: string; readonly resourceVersion?: string };
  readonly data?: Readonly<Record<string, string>>;
}
export const tokenField = ({ data = {} }: TokenSecret, key: string): string => Buffer.from(data[key] ?? "", "base64").toString("utf8");

export interface MasterProofInput {
  /** The bootstrap token, as `ID.SECRET`. */
  readonly bearer: string;
  readonly expiration: string;
}

/**
 * Computes the PROOF part of a token. Returns undefined if the store's CA key, which only masters have, is not on this
 * machine.
 */
export function computeMasterProof(dataDir: string, { bearer, expiration }: MasterProofInput): string | undefined {
  const key = sharedKeys(dataDir)["etcd-ca.key"];
  return key && createHmac("sha256", key).update(`join a master\n${bearer}\n${expiration}`).digest("hex").slice(0, PROOF_CHARS);
}

export function verifyMasterProof(dataDir: string, input: MasterProofInput, proof: string): boolean {
  const [expected, actual] = [Buffer.from(computeMasterProof(dataDir, input) ?? ""), Buffer.from(proof)];
  return expected.length > 0 && expected.length === actual.length && timingSafeEqual(expected, actual);
}
