import { type KubernetesRelease, LATEST_RELEASE } from "../../kube/meta/index.ts";
import type { Family } from "../../lib/base/index.ts";
import { type Identifiers, pause, resolvesWithin } from "../../lib/host/index.ts";
import { HttpClient } from "../../lib/http/index.ts";
import { isUnavailable } from "../../store/etcd/api/index.ts";
import { actionFor } from "./actions/index.ts";
import { AdmissionChain, admissionPlugins } from "./admission/index.ts";
import { admissionParts } from "./admission-parts.ts";
import { Aggregator, aggregatorParts, Registrar, TrustKeeper, trustData } from "./aggregation/index.ts";
import { authenticating } from "./authenticators.ts";
import { orderedAuthorizers } from "./authorizers.ts";
import { type Advertised, ApiAddresses, bootstrap, builtInApiServices, ObjectKeeper, ServedRelease } from "./bootstrap/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  type Authorizer,
  attributesOf,
  decide,
  healthPaths as healthAuthorizer,
  type RequestInfo,
  refusal,
} from "./chain/index.ts";
import { configuredAdmission } from "./configured.ts";
import { CRD_RESOURCE, CrdTracker, createTerminatingCrdPlugin, customRules, definitionRow, webhookConverters } from "./custom/index.ts";
import { Encryption, encryptedStore, KeysAway, WAITS } from "./encryption/index.ts";
import { FaultInterceptor, mapKeyPrefixesToResources, resolveResourceName } from "./faults/index.ts";
import { Fairness, FlowSchemaStatuses } from "./flowcontrol/index.ts";
import { IdentityLease, leaseNameOf } from "./identity/index.ts";
import { type Listener, type ListenerOptions, listen } from "./listener/index.ts";
import { withMasterNames } from "./master-names.ts";
import { RecentAnswers, RequestMetrics } from "./metrics/index.ts";
import { nodeAccess } from "./node-access.ts";
import type { ApiServerOptions, RunningApiServer } from "./options.ts";
import { pathHandlers } from "./path-handlers.ts";
import { claimRights, escalationCheck, RbacAuthorizer } from "./rbac/index.ts";
import { cachedReader, quotaCharger, Registry, randomSuffix, SYSTEM_IDENTIFIERS, unknownVersion } from "./registry/index.ts";
import { withPasswords } from "./registry-clients.ts";
import { builtinRows, listBuiltinRows, type ResourceRow, ResourceTable } from "./resources/index.ts";
import { ApiServer, type PathHandler } from "./server.ts";
import { AddressKeeper, Claims, clusterRanges, serviceHooks } from "./services/index.ts";
import { StartGate } from "./start-gate.ts";
import { createStepAsideControl, registerListener } from "./step-aside-control.ts";
import { StepAsideGate } from "./step-aside-gate.ts";
import { Cacher, Compactor, ConsistencyChecker, isDeadlineExceeded, ObjectStore, RevisionCompacted } from "./storage/index.ts";
import { Outgoings, streamAction } from "./streams/index.ts";
import { ISSUER, TokenTracking } from "./tokens/index.ts";
import { Tracer } from "./tracing/index.ts";
import { type Api, fieldOwnership } from "./verbs/index.ts";
import { WebhookClient } from "./webhooks/index.ts";

/** What else this process serves and measures. */
interface More {
  readonly paths: PathHandler[];
  readonly families: (() => readonly Family[])[];
}
/** Groups of other servers, and what is measured beside the server's own requests. */
const othersIn = (remote: Aggregator, { families }: More, configured: () => readonly Family[]) => ({
  remote,
  measured: () => [...remote.families(), ...configured(), ...families.flatMap((read) => read())],
});
/** Work that an apiserver does beside its requests, from when its cache is filled. */
interface Follower {
  /** Loads the data that requests depend on from the cache. It must not send requests, because the gate is still closed. */
  load?(): Promise<void>;
  /** May return a promise for the startup repairs. The server is not ready until they are done. */
  start(): void | Promise<void>;
  stop(): void | Promise<void>;
}
/** What the server's life is made of. */
interface Life {
  /** The cache is, for the first time. */
  isFilled: boolean;
  isReady: boolean;
  isStopping: boolean;
  isDraining: boolean;
  readonly startGate: StartGate;
}

const RBAC = ["roles", "rolebindings", "clusterroles", "clusterrolebindings"];
/** Returns a number that changes with every change of objects of these resources. */
function versionOf(cacher: Cacher, life: Life, resources: readonly string[]): () => number {
  let version = 0;
  const grow = (): void => {
    version++;
  };
  for (const resource of resources) cacher.subscribe(`/registry/${resource}/`, { change: grow, broken: grow });
  // The first fill reports no changes, and results derived from a partial cache must not outlast it.
  return () => (life.isFilled ? version : -1);
}

const authorizing =
  (authorizers: readonly Authorizer[]): NonNullable<Api["authorize"]> =>
  async ({ info, user, work }, verb) => {
    const attributes = attributesOf({ ...info, verb }, user, work);
    const decision = await decide(authorizers, attributes);
    if (decision.kind !== "allow") throw refusal(attributes, decision.reason);
  };

const verbHooks = ({ injector }: ApiServerOptions, authorizers: readonly Authorizer[], aggregator: () => Aggregator) => ({
  ownership: fieldOwnership,
  onTakenOver: (group: string, version: string, taken: () => void) => aggregator().onTakenOver(group, version, taken),
  authorize: authorizing(authorizers),
  interceptor: injector && new FaultInterceptor(injector),
});

const serviceRanges = async (reader: ReturnType<typeof cachedReader>, { serviceCidrs }: ApiServerOptions) =>
  clusterRanges(await reader.list("networking.k8s.io", "servicecidrs", ""), serviceCidrs);

/** All requests to nodes, pods and services leave through one client, those to webhooks through another that keeps its connections. */
function outgoingOf({ dial, localWebhook, webhooks: given }: ApiServerOptions, reader: ReturnType<typeof cachedReader>, ids: Identifiers) {
  const pick = (n: number): number => (n <= 1 ? 0 : ids.below(n));
  const client = new HttpClient(dial === undefined ? {} : { dial });
  const overHttps = new WebhookClient({ dial, localWebhook, reader, pick });
  const webhooks = given ?? overHttps;
  return { pick, client, webhooks, converterOf: webhookConverters(webhooks), elsewhere: () => client.open + overHttps.open };
}

type Following = ConstructorParameters<typeof FlowSchemaStatuses>[0] &
  Pick<ConstructorParameters<typeof ApiAddresses>[0], "store" | "reader"> &
  Pick<ConstructorParameters<typeof AddressKeeper>[0], "claims"> &
  Pick<ConstructorParameters<typeof ObjectKeeper>[0], "api"> & { readonly definitions: CrdTracker; readonly release: ServedRelease };
const followersOf = (following: Following, options: ApiServerOptions): readonly Follower[] => [
  new ObjectKeeper({ ...following, facts: factsOf(options) }),
  new AddressKeeper(following),
  new Registrar({ ...following, builtIn: () => builtInApiServices(following.table), custom: () => following.definitions.groupVersions() }),
  new FlowSchemaStatuses(following),
  new TokenTracking(following),
  new IdentityLease({ ...following, identity: options.identity }),
];

const factsOf = (options: ApiServerOptions) => ({ ...options, trust: trustData({}, options, options.clock.wallMs()) });

const tracerOf = ({ tracing, clock, log, identity }: ApiServerOptions): Tracer | undefined =>
  tracing && new Tracer({ config: tracing, clock, log, instance: identity === undefined ? "" : leaseNameOf(identity) });

function observing(options: ApiServerOptions, table: ResourceTable, cacher: Cacher) {
  const { clock } = options;
  const tracer = tracerOf(options);
  const stored = ({ group, resource }: RequestInfo) => cacher.amount(table.row(group, resource)?.stored?.prefix ?? "");
  const fairness = new Fairness({ clock, stored });
  const requests = new RequestMetrics(clock, table);
  const recent = new RecentAnswers(() => clock.wallMs());
  const observers: Pick<ConstructorParameters<typeof ApiServer>[0], "begin" | "terminated" | "answered" | "fairness"> = {
    fairness,
    begin: (request, info) => requests.begin(request, info),
    terminated: (...of) => requests.terminated(...of),
    answered: (answered) => {
      recent.add(answered);
      tracer?.answered(answered);
    },
  };
  return { requests, recent: () => recent.read(), observers, fairness, tracer };
}

const healthOf = ({ isSick, isSlow }: ApiServerOptions, life: Life, encryption: Encryption | undefined) => ({
  isSick,
  isSlow,
  isReady: () => life.isReady,
  isStopping: () => life.isStopping || life.isDraining,
  keysAreThere: encryption && (() => encryption.isWell()),
});

/** The store with plain values, whatever it keeps. */
function storeOf({ encryption: rules, etcd, clock, log, identity, electionMs }: ApiServerOptions, life: Life) {
  if (rules === undefined) return { store: new ObjectStore(etcd, clock, electionMs), encryption: undefined };
  const encryption = new Encryption({ rules, apiServer: identity === undefined ? "" : leaseNameOf(identity), clock, log });
  const encrypted = encryptedStore({ etcd, encryption, clock, log, isStarting: () => !life.isFilled });
  return { store: new ObjectStore(encrypted, clock, electionMs), encryption };
}

const usingKeys =
  (encryption: Encryption | undefined, cacher: Cacher): RunningApiServer["use"]["encryption"] =>
  async (rules) => {
    await encryption?.use(rules);
    cacher.tryKeys();
  };

interface KeyUsers {
  readonly authentication: ReturnType<typeof authenticating>;
  readonly outgoings: Outgoings;
  readonly trust: TrustKeeper;
}
const usingAuthorities =
  ({ nodeCaPem }: ApiServerOptions, { authentication, outgoings, trust }: KeyUsers): RunningApiServer["useKeys"] =>
  (keys) => {
    authentication.useKeys(keys);
    outgoings.trust(nodeCaPem ?? keys.caPem);
    trust.use(keys);
  };

/** Between two attempts to fill the cache. */
const FILL_AGAIN_MS = 1_000;
/**
 * The cache needs every value, so a start waits for the plugins that have their keys, and for the store: after an outage the first masters are there before
 * there are enough of them for a leader.
 */
async function waitForStore(load: () => Promise<void>, { clock, log }: ApiServerOptions, life: Life): Promise<void> {
  for (let told = ""; !life.isStopping;) {
    try {
      return await load();
    } catch (error) {
      const [what, why] = whatIsAway(error);
      if (told !== what) log.warn(what, { why });
      told = what;
    }
    await pause(clock, FILL_AGAIN_MS);
  }
}
function whatIsAway(error: unknown): readonly [what: string, why: string] {
  if (error instanceof KeysAway) return [WAITS, error.why];
  if (isUnavailable(error) || isDeadlineExceeded(error)) return ["the API waits for the store", error.message];
  if (error instanceof RevisionCompacted) return ["the API reads the store again", "it was compacted meanwhile"];
  throw error;
}

const isCrdRow = ({ group, resource }: ResourceRow): boolean => group === CRD_RESOURCE.group && resource === CRD_RESOURCE.resource;

/** Built-in kinds, with another lifetime for those that go by themselves. */
function rowsWith({ eventTtlMs }: ApiServerOptions, release: KubernetesRelease): readonly ResourceRow[] {
  const rows = listBuiltinRows(release).map((row) => (isCrdRow(row) ? definitionRow(row) : row));
  if (eventTtlMs === undefined) return rows;
  const ttlSeconds = Math.ceil(eventTtlMs / 1_000);
  return rows.map((row) => (row.stored?.ttlSeconds === undefined ? row : { ...row, stored: { ...row.stored, ttlSeconds } }));
}

/** Events: there may be a hundred thousand, of which a few are read. */
const shortLived = builtinRows.flatMap(({ stored }) => (stored?.ttlSeconds === undefined ? [] : [stored.prefix]));

/** These kinds grow with the workload, and are not needed to admit requests for other kinds. The largest comes last. */
const LATE = ["jobs", "controllerrevisions", "replicasets", "pods"].map((resource) => `/registry/${resource}/`);

function storageOf(options: ApiServerOptions, life: Life) {
  const { clock, log } = options;
  const { store, encryption } = storeOf(options, life);
  const cacher = new Cacher(store, clock, log, { unknown: unknownVersion, late: LATE, packed: shortLived });
  const compactor = new Compactor(store, clock, log, options.historyMs);
  // No request is served before the release is known, so the table can begin with the latest one.
  const table = new ResourceTable(rowsWith(options, LATEST_RELEASE));
  const release = new ServedRelease(store, cacher, options);
  release.subscribe((served) => {
    if (served !== table.release) table.setBuiltIn(rowsWith(options, served), served);
  });
  const resources = () => table.rows.flatMap(({ group, resource, stored }) => (stored ? [{ group, resource, prefix: stored.prefix }] : []));
  const checker = new ConsistencyChecker({ cacher, store, clock, log, resources });
  return { store, encryption, cacher, compactor, table, checker, release };
}

/** Puts all rooms together; nothing runs yet. */
function assemble(options: ApiServerOptions, life: Life, more: More) {
  const { clock, log, ids = SYSTEM_IDENTIFIERS } = options;
  const { store, encryption, cacher, compactor, table, checker, release } = storageOf(options, life);
  const claims = new Claims(store, { ...options, ids });
  const hooks = new Map([["/services", serviceHooks(claims, () => serviceRanges(reader, options))]]);
  const registry: Registry = new Registry(store, { hooks, recent: (key) => cacher.get(key), ids });
  const reader = cachedReader(table, cacher, store);
  const { pick, client, webhooks, converterOf, elsewhere } = outgoingOf(options, reader, ids);
  const definitions = new CrdTracker({ cacher, registry, table, clock, log, rules: customRules, converterOf });
  const rbac = new RbacAuthorizer(reader, versionOf(cacher, life, RBAC));
  // Health checks are allowed before the other authorizers run, so access reviews do not include them.
  const nodes = nodeAccess({ reader, cacher, table, authorizers: () => authorizers });
  const { asked, useAuthorization, measures } = orderedAuthorizers(options, { node: nodes.authorizer, rbac });
  const authorizers = [healthAuthorizer, ...asked];
  const send = (request: ApiRequest) => server.handle(request);
  const authentication = authenticating(options, { reader, cacher }, send);
  const { authenticators, anonymous, useAuthentication, tokens, sign, keys, terms } = authentication;
  const shared = { reader, table, authorizers, clock, webhooks, admission: options.admission };
  const configured = configuredAdmission({ ...shared, versionOf: (of) => versionOf(cacher, life, of) });
  const plugins = admissionPlugins({
    ...admissionParts({ ...options, authorizers, send }),
    reader,
    table,
    randomSuffix: () => randomSuffix(ids),
    chargeQuota: quotaCharger(table, registry, () => clock.wallMs()),
    nodeRestriction: nodes.restriction,
    configured: configured.plugins,
  });
  const checks = [escalationCheck(rbac, authorizers), claimRights(authorizers)];
  const admission = new AdmissionChain([createTerminatingCrdPlugin(definitions), ...plugins, ...checks], () => clock.monotonicMs());
  const api: Api = { table, registry, cacher, clock, log, admission, ...verbHooks(options, authorizers, () => aggregator) };
  const { requests, recent, observers, fairness, tracer } = observing(options, table, cacher);
  const outgoings = new Outgoings(client, { node: options.kubeletClient, ca: options.nodeCaPem ?? options.caPem });
  const following = { clock, log, reader, table, cacher, fairness, send };
  const aggregator: Aggregator = new Aggregator(aggregatorParts({ ...following, client, pick, tls: options.frontProxy }));
  const addresses = new ApiAddresses({ ...following, store, advertise: options.advertise, electionMs: options.electionMs });
  const trust = new TrustKeeper({ ...following, facts: options });
  const keepers = followersOf({ ...following, store, release, claims, definitions, api: () => api }, options);
  const followers: readonly Follower[] = [aggregator, trust, checker, ...keepers];
  const measured = [configured, tokens, measures, admission, encryption, checker];
  const server: ApiServer = new ApiServer({
    api,
    clock,
    log,
    gate: life.startGate,
    elsewhere: (request, info, user, work) => aggregator.answer(request, info, user, work),
    audit: options.audit,
    authenticators,
    anonymous,
    authorizers,
    ...observers,
    morePaths: more.paths,
    paths: pathHandlers({
      ...following,
      store,
      requests,
      issuer: { issuer: terms.issuers[0], address: reachableAt(options.advertise), ...options.published, keys },
      ...healthOf(options, life, encryption),
      ...othersIn(aggregator, more, () => measured.flatMap((part) => part?.families() ?? [])),
    }),
    actions: [
      (x) => streamAction(x, { reader, authorizers, outgoings, pick, serviceCidrs: options.serviceCidrs }),
      (x) => actionFor(x, { reader, authorizers: asked, tokens, issuer: { terms, sign } }),
    ],
  });
  const use = { authentication: useAuthentication, authorization: useAuthorization, encryption: usingKeys(encryption, cacher) };
  const useKeys = usingAuthorities(options, { authentication, outgoings, trust });
  const exposed = { server, release, recent, signToken: sign, use, useKeys };
  return { api, followers, addresses, aggregator, cacher, compactor, definitions, encryption, elsewhere, tracer, exposed };
}

function reportedTo(interceptor: Api["interceptor"], request: ApiRequest, pending: Promise<ApiResponse>): Promise<ApiResponse> {
  if (!interceptor?.isActive) return pending;
  return pending.then((response) => {
    interceptor.onResponse(request, response);
    return response;
  });
}

/** A repair may wait for a webhook whose pods need this master's controllers. After this time the server becomes ready, and the repair continues. */
export const REPAIR_MS_MAX = 10_000;

type Parts = ReturnType<typeof assemble>;

/** Loads the data that the request stages need. It returns early only if the server is stopping. */
async function load({ api, cacher, definitions, followers, exposed }: Parts, options: ApiServerOptions, life: Life): Promise<void> {
  const logged = (what: string) => (error: Error) => options.log.error(what, { why: error.message });
  await waitForStore(() => cacher.start(), options, life);
  await waitForStore(() => exposed.release.load(), options, life);
  if (life.isStopping) return;
  life.isFilled = true;
  definitions.start();
  // If some of the cluster's initial objects cannot be created, the master serves nevertheless. The error is logged, and the next start
  // tries again.
  await bootstrap(api, factsOf(options)).catch(logged("cannot create the built-in objects"));
  // The objects that this or another master has just created must reach the cache before it is used to authorize and admit requests.
  await cacher.current().catch(logged("cannot bring the cache up to date"));
  // An undecodable object must not keep the API closed, because the API is needed to delete it.
  for (const follower of followers) await follower.load?.().catch(logged("cannot read APIServices or flow schemas"));
}

/** Takes a listening server through its startup until it is ready. */
async function becomeReady(parts: Parts, options: ApiServerOptions, life: Life): Promise<void> {
  const { addresses, cacher, compactor, encryption, followers } = parts;
  compactor.start();
  await encryption?.start();
  await load(parts, options, life);
  if (life.isStopping) return;
  life.startGate.open();
  await resolvesWithin(Promise.all(followers.map((follower) => follower.start())), REPAIR_MS_MAX, options.clock);
  for (const resource of LATE) await cacher.loading(resource);
  life.isReady = true;
  // Publish the address only now, because the clients that it attracts would wait for the pods to load.
  if (!life.isStopping) addresses.start();
}

/** Resolves when the server is listening. Probes are served from then on, and other requests wait at the start gate until it has loaded. */
export async function startApiServer(options: ApiServerOptions): Promise<RunningApiServer> {
  const life: Life = { isFilled: false, isReady: false, isStopping: false, isDraining: false, startGate: new StartGate(options) };
  const more: More = { paths: [], families: [] };
  const parts = assemble(options, life, more);
  const { addresses, aggregator, exposed, api, followers, cacher, compactor, definitions, encryption, elsewhere, tracer } = parts;
  const handle = withPasswords((request) => exposed.server.handle(request));
  const asideGate = new StepAsideGate();
  const serving: ListenerOptions = {
    clock: options.clock,
    tls: options.tls,
    ...(options.pages === undefined ? {} : { pages: options.pages }),
    handle: (request) =>
      withMasterNames(request, reportedTo(api.interceptor, request, asideGate.handleRequest(request, handle)), options.masterNames),
  };
  const listening = listen(serving, options.listen);
  // Nothing runs before the ports are open, so there is nothing to stop if a port is in use.
  const ready = listening.then(() => becomeReady(parts, options, life).finally(() => life.startGate.abandon()));
  listening.catch(() => ready.catch(() => {}));
  const listeners = [...(await listening)];
  return {
    ...exposed,
    resourceNamed: (name, object) => cacher.current().then(() => resolveResourceName(api.table, name, object)),
    storedResources: () => mapKeyPrefixesToResources(api.table),
    sendBookmarks: () => cacher.announceProgress(),
    requestsElsewhere: elsewhere,
    serve: (paths) => void more.paths.push(paths),
    serveGroup: (group) => aggregator.serveGroup(group),
    beforeDiscovery: (task) => aggregator.beforeDiscovery(task),
    isAnswering: () => life.startGate.isOpen,
    measure: (families) => void more.families.push(families),
    listeners,
    ready,
    listen: async (at) => {
      const [more] = await listen(serving, [at]);
      return registerListener(more as Listener, listeners, asideGate);
    },
    ...createStepAsideControl(asideGate, listeners, addresses),
    reportUnready: () => {
      life.isDraining = true;
    },
    drain: () => drain(life, { listeners, asideGate, addresses, clock: options.clock }),
    stop: async () => {
      life.isStopping = true;
      life.startGate.abandon();
      compactor.stop();
      definitions.stop();
      await Promise.all([addresses, ...followers].map((follower) => follower.stop()));
      cacher.stop();
      encryption?.stop();
      await Promise.all(listeners.map((l) => l.close()));
      await tracer?.close();
    },
  };
}

interface Drained {
  readonly listeners: readonly Listener[];
  readonly asideGate: StepAsideGate;
  readonly addresses: ApiAddresses;
  readonly clock: ApiServerOptions["clock"];
}

async function drain(life: Life, { listeners, asideGate, addresses, clock }: Drained): Promise<void> {
  life.isDraining = true;
  addresses.setSteppedAside(true);
  await Promise.all(listeners.map((listener) => listener.acceptBacklog()));
  // Clients must be sent away before their watches end, or they would resume them on the same connections.
  const drained = listeners.map((listener) => listener.drain());
  asideGate.drain(clock);
  await Promise.all(drained);
}

/** Where pods find the keys of tokens. Where masters listen on loopback alone, that is the service: nodes answer its name. */
const reachableAt = ({ scope, ip, port }: Advertised): string => (scope === "none" ? ISSUER : `https://${ip}:${port}`);
