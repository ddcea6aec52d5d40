import { RESOURCES } from "../../../kube/api/index.ts";
import { parseJson } from "../../../lib/base/index.ts";
import type { StartedCluster } from "../../cluster/inside/index.ts";
import type { Account, Workload } from "./installed.ts";

/** The tokens' lifetime, which is longer than any test run. */
const TOKEN_SECONDS = 86_400;
const CREDENTIAL_ID = "authentication.kubernetes.io/credential-id";
/** The empty audience stands for the API server's default audience. */
export const API_AUDIENCE = "";

type User = { readonly extra?: ReadonlyMap<string, readonly string[]> };

/**
 * Issues service account tokens for the controller that `trimast try --for` runs locally in place of its pod. Each
 * replica gets its own tokens, so that an injected fault can target one replica although all share the account.
 */
export class PodTokens {
  readonly #client: StartedCluster["cluster"]["client"];
  readonly #replicaByCredentialId = new Map<string, string>();

  constructor(client: StartedCluster["cluster"]["client"]) {
    this.#client = client;
  }

  /** Returns the name of the replica whose token authenticated this user. */
  findReplica({ extra }: User): string | undefined {
    return this.#replicaByCredentialId.get(extra?.get(CREDENTIAL_ID)?.[0] ?? "");
  }

  /**
   * Returns the tokens by audience. There are none if the account does not exist, as with `default` when the built-in controllers
   * are off.
   */
  async issue(replica: string, { pod }: Workload, { namespace, name }: Account): Promise<ReadonlyMap<string, string>> {
    const projections = (pod.spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
    const audiences = new Set([
      API_AUDIENCE,
      ...projections.map(({ serviceAccountToken }) => serviceAccountToken?.audience ?? API_AUDIENCE),
    ]);
    const { items: matchingAccounts } = await this.#client
      .resource(RESOURCES.serviceAccounts, namespace)
      .list({ fieldSelector: `metadata.name=${name}` });
    const tokens = new Map<string, string>();
    if (matchingAccounts.length === 0) return tokens;

    for (const audience of audiences) {
      const { status } = await this.#client.json<{ readonly status: { readonly token: string } }>({
        method: "POST",
        path: `/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`,
        body: { spec: { audiences: audience === API_AUDIENCE ? [] : [audience], expirationSeconds: TOKEN_SECONDS } },
      });
      // The API server reports a token's JWT ID (`jti`) as the credential ID of each request that uses the token.
      const { jti } = parseJson(Buffer.from(status.token.split(".")[1] ?? "", "base64url").toString()) as { readonly jti: string };
      this.#replicaByCredentialId.set(`JTI=${jti}`, replica);
      tokens.set(audience, status.token);
    }
    return tokens;
  }
}
