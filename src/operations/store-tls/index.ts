export { readTls, type TlsFlags, tlsFor } from "./client-tls.js";
export { clusterClientOptions, isServedByCluster, OTHER_SERVER } from "./cluster-client.js";
