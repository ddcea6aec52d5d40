import type { RunningApiServer } from "../../control-plane/apiserver/index.ts";
import { DelayedTask, type Host } from "../../lib/host/index.ts";
import { Catalog } from "../../node/registry/catalog/index.ts";
import type { Registry, RegistryOptions } from "../../node/registry/index.ts";
import { mayUseRoute, type RoutedApi, serveRoutes } from "../routes/index.ts";

export type RegistryPlace = Pick<RegistryOptions, "etcd" | "directory" | "mirrorOf" | "tls"> & {
  /** URL of this master's API. */
  readonly url: string;
};
const AGAIN_MS = 10_000;
interface StartRegistry {
  readonly api: RoutedApi & Pick<RunningApiServer, "ready">;
  readonly host: Pick<Host, "clock" | "log">;
  readonly name: string;
  readonly place: RegistryPlace;
}

/** Images of the cluster, below /v2/. Most clusters have none: the code is loaded, and files are made, with the first image or request. */
export function startRegistry({ api, host, name, place }: StartRegistry): { stop(): Promise<void> } {
  const { clock, log } = host;
  let isStopped = false;
  let opened: Promise<Registry> | undefined;
  const open = async (): Promise<Registry> => (await import("../../node/registry/index.ts")).Registry.open({ ...place, clock, log, name });
  const registry = (): Promise<Registry> => {
    opened ??= open().catch((error: unknown) => {
      opened = undefined;
      throw error;
    });
    return opened;
  };
  serveRoutes(api, "/v2", async (request, _info, user) =>
    (await registry()).handle(request, (method, path) => mayUseRoute(api, { user, method, path })),
  );
  const catalog = new Catalog(place.etcd, clock);
  const joining = new DelayedTask({
    clock,
    onError: (error) => log.warn("cannot join the cluster's registry yet", { why: error.message }),
    rerunDelayMs: AGAIN_MS,
    run: async () => {
      // Blobs are copied to masters that are known.
      await catalog.register(name, place.url);
      // Lost copies are replaced also without a request for the image.
      if ((await catalog.hasBlobs()) && !isStopped) await registry();
      return true;
    },
  });
  api.ready.then(
    () => joining.scheduleAfter(0),
    () => undefined,
  );
  return {
    stop: async () => {
      isStopped = true;
      joining.stop();
      (await opened?.catch(() => undefined))?.close();
    },
  };
}
