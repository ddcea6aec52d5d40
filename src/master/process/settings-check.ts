import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { createNodeLog } from "../../lib/host/node/index.ts";
import { loadTlsCredentials } from "./security.ts";

/**
 * Validates the files that a cluster's settings refer to (TLS certificates, and the API server's configuration files),
 * without starting or writing anything. It rejects with the same error that startup would fail with.
 */
export async function checkSettingFiles(spec: ClusterSpec): Promise<void> {
  for (const { tls } of spec.masters)
    for (const listenerTls of [tls?.client, tls?.peer])
      if (listenerTls?.kind === "files") await loadTlsCredentials(listenerTls, tls, createNodeLog({}));
  // `loops` lists the control loops (controllers and scheduler) to run. It is set whenever the cluster has an API server.
  const hasApiServer = spec.loops !== undefined;
  // Import lazily, because a master runs the API server in a worker thread, and its main thread does not otherwise need that
  // code.
  if (hasApiServer) (await import("./api/api-settings.ts")).readSettingFiles(spec);
}
