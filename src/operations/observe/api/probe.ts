import { isHealthy } from "../../../cluster/control/index.js";
import type { ApiState, ApiView, ClusterView } from "../../../cluster/members/index.js";
import { findReady, type HttpsOptions } from "../../../kube/client/index.js";
import { getApiUrl, readAdminClientOptions } from "./admin.js";

/** Adds the state of the API to the view. Without a leader the API cannot be ready, so it is not tried. */
export async function withApiState<View extends ClusterView>(dataDir: string, view: View): Promise<View> {
  return view.quorum.leader === null ? view : { ...view, api: await probeApi(dataDir, view) };
}

/** Tries the kubeconfig's address, and the API of each master on this machine. Resolves with undefined without a readable kubeconfig. */
async function probeApi(dataDir: string, { file, members }: ClusterView): Promise<ApiView | undefined> {
  let options: HttpsOptions;
  try {
    options = readAdminClientOptions(dataDir);
  } catch {
    return undefined;
  }
  // The problems of a sick master are reported with its store.
  const masters = members.filter(({ state, status }) => state === "running" && isHealthy(status));
  const [state, states] = await Promise.all([
    probeAddress(options.server, options),
    Promise.all(masters.map((master) => probeAddress(getApiUrl(file.spec, master) ?? options.server, options))),
  ]);
  return {
    url: options.server,
    state,
    unreadyMasters: masters.filter((_, i) => states[i] !== "ready").map(({ name }) => name),
    silentMasters: masters.filter((_, i) => states[i] === "silent").map(({ name }) => name),
  };
}

async function probeAddress(url: string, options: HttpsOptions): Promise<ApiState> {
  const { ready, unready, silent } = await findReady([url], options);
  if (ready !== undefined) return "ready";
  if (unready.length > 0) return "unready";
  return silent.length > 0 ? "silent" : "refused";
}
