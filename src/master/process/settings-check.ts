import type { ClusterSpec } from "../../cluster/settings/index.js";
import { createNodeLog } from "../../lib/host/node/index.js";
import { credentialsOf } from "./security.js";

/** Rejects if these masters could not start with the certificates or the API's files that their settings name. It writes nothing. */
export async function checkSettingFiles(spec: ClusterSpec): Promise<void> {
  for (const { tls } of spec.masters)
    for (const side of [tls?.client, tls?.peer]) if (side?.kind === "files") await credentialsOf(side, tls, createNodeLog({}));
  // Load the API's code lazily, because the store's thread does not otherwise need it.
  if (spec.loops !== undefined) (await import("./api/api-settings.js")).readSettingFiles(spec);
}
