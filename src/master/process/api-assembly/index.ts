import { type ApiServerOptions, type Auditor, type RunningApiServer, startApiServer } from "../../../control-plane/apiserver/index.ts";
import type { Disposers } from "../../../lib/host/index.ts";
import { logExceededLimits } from "../../../lib/wire/socket/index.ts";
import { type Files, followFiles, followManifests } from "../api/api-files.ts";

export interface ApiConfig extends ApiServerOptions {
  readonly audit?: Auditor | undefined;
  /** These files are reloaded when they change. An option of the same name overrides a file's initial value. */
  readonly files?: Files;
  readonly followsEncryption?: boolean;
}

/** Creates the API for every kind of start. The result's `stop` unwinds all of `disposers`, including those that are registered later. */
export async function assembleApi(
  { files, followsEncryption = false, ...options }: ApiConfig,
  disposers: Disposers,
): Promise<RunningApiServer> {
  const { audit, identity, clock, log } = options;
  disposers.use(logExceededLimits(log));
  disposers.defer(() => audit?.close());
  const api = await startApiServer({
    authentication: files?.authentication?.value,
    authorization: files?.authorization?.value,
    encryption: files?.encryption?.value,
    ...options,
  });
  disposers.use(api);
  if (audit !== undefined) api.measure(() => audit.families());
  if (files !== undefined && identity !== undefined) {
    const following = { api, identity, host: { clock, log }, followsEncryption };
    for (const file of [...followFiles(files, following), ...followManifests(options.admission?.manifests ?? [], following)])
      disposers.use(file);
  }
  return { ...api, stop: disposers.dispose };
}
