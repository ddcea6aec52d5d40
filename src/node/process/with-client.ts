import { componentTransport, type HttpsOptions, RestClient } from "../../kube/client/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";

/** Does `work` with a client of the API, whose connections end with it. */
export async function withClient<T>(access: HttpsOptions, userAgent: string, work: (client: RestClient) => Promise<T>): Promise<T> {
  const client = new RestClient({ transport: componentTransport(access), clock: createNodeClock(), userAgent });
  try {
    return await work(client);
  } finally {
    client.close();
  }
}
