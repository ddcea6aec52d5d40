export { readTls, type TlsFlags, tlsFor } from "./client-tls.ts";
export { clusterClientOptions, isServedByCluster, OTHER_SERVER } from "./cluster-client.ts";
