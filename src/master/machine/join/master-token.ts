import { createHash } from "node:crypto";
import { isConflict, type RestClient, retryOnUnknownOutcome } from "../../../kube/client/index.ts";
import { failure } from "../../../kube/meta/index.ts";
import type { MasterJoinRequest } from "./protocol.ts";
import { TOKEN_KEYS, TOKEN_SECRETS, type TokenSecret, tokenField, verifyMasterProof } from "./token.ts";

// A machine that joins as a master (control-plane member) presents a Kubernetes bootstrap token, and an HMAC that proves that an existing
// master issued it. Only one machine may use such a token. That machine claims the token with a random retry secret, and sends the same
// secret again if it has to repeat the join.

export const NEW_TOKEN_ADVICE = "run trimast token create on a master";

const secretPath = (name: string): string => `/api/v1/namespaces/${TOKEN_SECRETS.namespace}/secrets/${name}`;

/** Only a hash is stored, because users who can read the token's Secret must not be able to join. */
const hashRetrySecret = ({ claim, name }: MasterJoinRequest): string => createHash("sha256").update(`${name} ${claim}`).digest("hex");

/** Returns the Secret of the token with this ID. Throws unless the requesting machine may use it to join as a master. */
export async function verifyMasterToken(
  { client, dataDir }: { readonly client: RestClient; readonly dataDir: string },
  id: string,
  request: MasterJoinRequest,
): Promise<TokenSecret> {
  const secret = await client.json<TokenSecret>({ method: "GET", path: secretPath(`${TOKEN_SECRETS.prefix}${id}`) });
  const proofInput = { bearer: `${id}.${tokenField(secret, "token-secret")}`, expiration: tokenField(secret, "expiration") };
  if (!verifyMasterProof(dataDir, proofInput, request.proof))
    throw failure("Forbidden", `the token ${id} is not valid for masters: ${NEW_TOKEN_ADVICE}`);

  const storedHash = tokenField(secret, TOKEN_KEYS.retrySecretHash);
  const isUsedByOtherMachine = storedHash !== "" && storedHash !== hashRetrySecret(request);
  if (isUsedByOtherMachine)
    throw failure("Forbidden", `the token ${id} was used by ${tokenField(secret, TOKEN_KEYS.usedBy)}: ${NEW_TOKEN_ADVICE}`);
  return secret;
}

/** Marks the token as used by this machine. If two machines use the same token, the second gets a conflict here. */
export async function consumeToken(client: RestClient, secret: TokenSecret, request: MasterJoinRequest): Promise<void> {
  const { name, resourceVersion } = secret.metadata;
  const stringData = { [TOKEN_KEYS.usedBy]: request.name, [TOKEN_KEYS.retrySecretHash]: hashRetrySecret(request) };
  const body = { metadata: { resourceVersion }, stringData };
  await retryOnUnknownOutcome(async (isRetry) => {
    try {
      await client.json({ method: "PATCH", path: secretPath(name), contentType: "application/merge-patch+json", body });
    } catch (error) {
      if (!isRetry || !isConflict(error)) throw error;
      // The conflict may have been caused by this machine's own earlier attempt.
      const current = await client.json<TokenSecret>({ method: "GET", path: secretPath(name) });
      if (tokenField(current, TOKEN_KEYS.retrySecretHash) !== hashRetrySecret(request)) throw error;
    }
  });
}
