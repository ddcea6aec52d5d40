import { parseHostAndPort } from "../../../lib/base/index.ts";
import { answerText, type HttpClient } from "../../../lib/http/index.ts";
import { ISSUER_BYTES_MAX, ISSUER_MS_MAX } from "./limits.ts";

interface Asked {
  readonly address: string;
  /** PEM; absent: the system's authorities. */
  readonly ca: string | undefined;
  readonly accept: string;
  readonly token?: string;
}
/** What an issuer answers, over https alone. Rejects without an answer of success in time. */
export async function readFromIssuer(client: HttpClient, { address, ca, accept, token }: Asked): Promise<string> {
  const { protocol, pathname, search } = new URL(address);
  if (protocol !== "https:") throw new Error(`${address} is not https`);
  const { response } = await client.send({
    target: { ...parseHostAndPort(address), tls: ca === undefined ? {} : { ca } },
    method: "GET",
    path: `${pathname}${search}`,
    headers: ["Accept", accept, ...(token === undefined ? [] : ["Authorization", `Bearer ${token}`])],
    signal: AbortSignal.timeout(ISSUER_MS_MAX),
  });
  if (response.statusCode !== 200) {
    response.destroy();
    throw new Error(`${address} answers ${response.statusCode}`);
  }
  return answerText(response, ISSUER_BYTES_MAX);
}
