import { type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, InformerFactory, type RestClient, timeText } from "../../../kube/client/index.ts";
import { encodeJson, type Random, utf8 } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { IncomingRequest } from "../../../lib/http/types.ts";
import { ApiReviewAuthorizer } from "../access/reviews.ts";
import type { Access } from "../access/types.ts";
import { listenForClients } from "../listener.ts";
import { buildMetricsResponse, type Document, isUsageRequest, parseMetricsRequest, refusal } from "./documents.ts";
import { Kubelets } from "./kubelets.ts";
import { Registration } from "./registration.ts";
import { Trust } from "./trust.ts";

export interface MetricsOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Pods of all nodes, where the caller watches them anyway. */
  readonly pods?: () => readonly Pod[];
  /** Returns the hollow nodes that have a fault, whose usage is unknown. */
  readonly listFailedNodes?: () => Promise<readonly string[]>;
  /** PEMs: its own, good for `METRICS_SERVER_NAME`, and the authority of users' certificates. */
  readonly tls: { readonly key: string; readonly cert: string; readonly ca: string };
  readonly host: string;
  /** Under which masters reach `host`. */
  readonly name: string;
}
export interface MetricsServer {
  /** Switches to another CA bundle for clients, and reloads the front proxy's CA. */
  trust(ca: string): Promise<void>;
  close(): Promise<void>;
}
/** Serves metrics.k8s.io for hollow nodes and for those that run containers, as long as no other server for the group is installed. */
export async function serveMetrics(options: MetricsOptions): Promise<MetricsServer> {
  const { client, clock, random, log } = options;
  const informers = new InformerFactory({ client, clock, random, log });
  const nodes = informers.of<ApiObject>(RESOURCES.nodes);
  const pods = options.pods ?? podsOf(informers);
  const kubelets = new Kubelets(options);
  const documentOf = async (url: string): Promise<Document> => {
    const facts = { nodes: () => nodes.lister.list().filter(isHollow), pods, now: () => timeText(clock.wallMs()) };
    if (!isUsageRequest(url)) return buildMetricsResponse(url, { ...facts, measured: [] });
    // Only one process gets requests, so the others need not watch every node.
    informers.start();
    await informers.syncedOrStopped();
    const real = nodes.lister.list().filter((node) => !isHollow(node));
    const failed = new Set(await options.listFailedNodes?.());
    const reporting = facts.nodes().filter(({ metadata }) => !failed.has(metadata.name));
    return buildMetricsResponse(url, { ...facts, nodes: () => reporting, measured: await kubelets.read(real) });
  };
  let { ca } = options.tls;
  const useAuthorities = (): void => listener.setTls({ ...options.tls, ca: [ca, ...trust.authorities] });
  const trust = new Trust(options, useAuthorities);
  const access = new ApiReviewAuthorizer({ client, clock, frontProxy: () => trust.proxy });
  const listener = await listenForClients({ host: options.host, port: 0, tls: options.tls }, async (request) => {
    const { code, body } = (await refuseCaller(access, request)) ?? (await documentOf(request.url));
    return { kind: "bytes", code, headers: new Map([["content-type", "application/json"]]), body: [utf8(encodeJson(body))] };
  });
  // Start before the apiserver finds this server, so that its first request can be authenticated.
  await trust.begin();
  const registration = new Registration(options, listener.port);
  registration.begin();
  return {
    trust: (next) => {
      ca = next;
      useAuthorities();
      return trust.read();
    },
    close: async () => {
      // The masters may be gone already.
      trust.stop();
      await registration.stop().catch(() => {});
      await Promise.all([informers.stop(), listener.close()]);
    },
  };
}
function podsOf(informers: InformerFactory): () => readonly Pod[] {
  const { lister } = informers.of<Pod>(RESOURCES.pods, { fieldSelector: "spec.nodeName!=" });
  return () => lister.list();
}
const isHollow = ({ metadata }: ApiObject): boolean => metadata.labels?.["trimast.dev/hollow"] === "true";

/** Undefined: the caller may have its answer. */
async function refuseCaller(access: Access, request: IncomingRequest): Promise<Document | undefined> {
  const caller = await access.identify(request).catch(() => undefined);
  if (caller === undefined) return refusal(401, "Unauthorized", "Unauthorized");
  const question = parseMetricsRequest(request.method, request.url);
  const isAllowed = await access.allows(caller, question).catch(() => undefined);
  if (isAllowed === undefined) return refusal(500, "InternalError", "the API does not say who may");
  if (isAllowed) return undefined;
  const what = "path" in question ? `path ${JSON.stringify(question.path)}` : `resource ${JSON.stringify(question.resource)}`;
  return refusal(403, "Forbidden", `forbidden: User ${JSON.stringify(caller.name)} cannot ${question.verb} ${what}`);
}
