import { isHealthy } from "../../../cluster/control/index.ts";
import { type ApiView, type ClusterView, servesApi } from "../../../cluster/members/index.ts";
import { adminAccess } from "../../../cluster/pki/index.ts";
import { type HttpsOptions, http1Transport } from "../../../kube/client/index.ts";
import { getApiUrl } from "./admin.ts";

const PROBE_TIMEOUT_MS = 2_000;
const PROBE_TICK_MS = 100;

/** Adds the state of the API to the view. Without a leader the API cannot be ready, so it is not tried. */
export async function withApiState<View extends ClusterView>(dataDir: string, view: View): Promise<View> {
  if (view.quorum.leader === null) return view;
  const api = await probeApi(dataDir, view);
  return { ...view, api, isApiUnknown: api === undefined && servesApi(view) };
}

/**
 * Tries the address that Trimast writes into the kubeconfig, and the API of each master on this machine. The kubeconfig itself is not
 * read, because kubectl may have switched it to another cluster. Resolves with undefined without an API or the administrator's key.
 */
async function probeApi(dataDir: string, { file: { spec }, members }: ClusterView): Promise<ApiView | undefined> {
  const running = members.filter(({ state }) => state === "running");
  const local = spec.masters.filter(({ name }) => running.some((member) => member.name === name));
  const access = adminAccess(dataDir, { ...spec, masters: [...local, ...spec.masters] });
  if (access === undefined) return undefined;
  const probe = (server = access.server) => probeAddress({ server, ca: access.ca, cert: access.admin.certPem, key: access.admin.keyPem });
  // The problems of a sick master are reported with its store.
  const masters = running.filter(({ status }) => isHealthy(status));
  const [shared, own] = await Promise.all([probe(), Promise.all(masters.map((master) => probe(getApiUrl(spec, master))))]);
  return {
    url: access.server,
    ...shared,
    unreadyMasters: masters.filter((_, i) => own[i]?.state !== "ready").map(({ name }) => name),
    silentMasters: masters.filter((_, i) => own[i]?.state === "silent").map(({ name }) => name),
  };
}

async function probeAddress(options: HttpsOptions): Promise<Pick<ApiView, "state" | "error">> {
  const transport = http1Transport(options);
  const timeout = new AbortController();
  const { signal } = timeout;
  // The wait is counted in ticks, because the time in which this process is busy or gets no CPU is not the server's.
  let ticksLeft = PROBE_TIMEOUT_MS / PROBE_TICK_MS;
  const ticks = setInterval(() => --ticksLeft === 0 && timeout.abort(), PROBE_TICK_MS);
  try {
    const response = await transport.request({ method: "GET", path: "/readyz", headers: {}, body: undefined, signal, stream: false });
    await response.bytes();
    return { state: response.status === 200 ? "ready" : "unready" };
  } catch (error) {
    return signal.aborted ? { state: "silent" } : { state: "unreachable", error: (error as Error).message };
  } finally {
    clearInterval(ticks);
    transport.close();
  }
}
