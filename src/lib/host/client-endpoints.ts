// Reads endpoints as etcd's Go client does (client/v3/internal/endpoint), for etcdctl and kube-apiserver.

const UNIX_PREFIX = /^unix(s?):(?:\/\/)?/i;
const SCHEME = /^([a-z]+):\/\//i;

/** Returns the endpoint in the form that `endpointOf` reads, or undefined if it is malformed. `hasTls` is true if the client has certificates. */
function normalizeEndpoint(endpoint: string, hasTls: boolean): string | undefined {
  const unix = UNIX_PREFIX.exec(endpoint);
  if (unix !== null) {
    const path = endpoint.slice(unix[0].length);
    return path === "" ? undefined : `${unix[1] || hasTls ? "unixs" : "unix"}://${path}`;
  }
  const [prefix = "", scheme] = SCHEME.exec(endpoint) ?? [];
  // A misspelt "https" must not become plain text.
  if (scheme !== undefined && !/^https?$/i.test(scheme)) return undefined;
  const address = endpoint
    .slice(prefix.length)
    // Go dials this machine if the host is empty, and allows brackets around any host.
    .replace(/^:(?=\d)/, "localhost:")
    .replace(/^\[([^:\]]+)\]/, "$1");
  if (!URL.canParse(`http://${address}`)) return undefined;
  return scheme === undefined ? address : `${scheme.toLowerCase()}://${address}`;
}

/** Passes over malformed entries, such as the empty one after a final comma. Throws if no other entry is left. */
export function selectUsableEndpoints(endpoints: readonly string[], hasTls: boolean): readonly string[] {
  const usable = endpoints.flatMap((endpoint) => normalizeEndpoint(endpoint, hasTls) ?? []);
  if (usable.length > 0) return usable;
  const entries = endpoints.map((endpoint) => JSON.stringify(endpoint)).join(", ");
  throw new Error(`no endpoint in ${entries}: expected HOST:PORT, an http or https URL, or unix://PATH`);
}
