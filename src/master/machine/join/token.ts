import { createHmac, timingSafeEqual } from "node:crypto";
import { sharedKeys } from "../../../cluster/pki/index.js";

/**
 * A token for `trimast join` has the form `ID.SECRET:PIN`: a Kubernetes bootstrap token, and the SHA-256 pin of the
 * cluster's CA. A token for masters also ends in `:PROOF`, an HMAC made with a key that only masters have. So
 * permission to create or read bootstrap tokens is not enough to add a master.
 */
export interface JoinToken {
  readonly id: string;
  /** The bootstrap token with the pin of the CA, as `trimast node --token` takes it. */
  readonly forNode: string;
  readonly proof: string | undefined;
}

const TOKEN = /^(([a-z0-9]{6})\.[a-z0-9]{16}:[0-9a-f]{64})(?::([0-9a-f]{32}))?$/;
const PROOF_CHARS = 32;

export function parseJoinToken(text: string): JoinToken | undefined {
  const [, forNode, id, proof] = TOKEN.exec(text) ?? [];
  return forNode === undefined || id === undefined ? undefined : { id, forNode, proof };
}

/** Keys that Trimast adds to the Secret of a bootstrap token. */
export const TOKEN_KEYS = { role: "trimast-role", usedBy: "trimast-used-by", claim: "trimast-claim" } as const;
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

/** Computes the PROOF part of a token. Returns undefined if this machine lacks the key, which only masters have. */
export function masterProof(dataDir: string, { bearer, expiration }: MasterProofInput): string | undefined {
  const key = sharedKeys(dataDir)["etcd-ca.key"];
  return key && createHmac("sha256", key).update(`join a master\n${bearer}\n${expiration}`).digest("hex").slice(0, PROOF_CHARS);
}

export function isMasterProof(dataDir: string, input: MasterProofInput, proof: string): boolean {
  const [expected, given] = [Buffer.from(masterProof(dataDir, input) ?? ""), Buffer.from(proof)];
  return expected.length > 0 && expected.length === given.length && timingSafeEqual(expected, given);
}
