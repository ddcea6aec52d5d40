import type { ClusterSpec } from "../../cluster/settings/index.js";
import { createNodeLog } from "../../lib/host/node/index.js";
import { loadTlsCredentials } from "./security.js";

/**
 * Validates the files that a cluster's settings refer to (TLS certificates, and the API server's configuration files),
 * without starting or writing anything. It rejects with the same error that startup would fail with.
 */
export async function checkSettingFiles(spec: ClusterSpec): Promise<void> {
  for (const { tls } of spec.masters)
    for (const side of [tls?.client, tls?.peer]) if (side?.kind === "files") await loadTlsCredentials(side, tls, createNodeLog({}));
  // Load the API's code lazily, because the store's thread does not otherwise need it.
  // `loops` (the controllers and scheduler to run) is set whenever the cluster has an API server.
  const hasApiServer = spec.loops !== undefined;
  if (hasApiServer) (await import("./api/api-settings.js")).readSettingFiles(spec);
}
