import { encodeJson, failure, type KubeObject, parseJson } from "../../../kube/meta/index.ts";
import { CounterVec, type Family, gauge } from "../../../lib/base/index.ts";
import { type Clock, type Log, resolvesWithin, type Soon, type Timer } from "../../../lib/host/index.ts";
import type { HttpClient } from "../../../lib/http/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  endWhen,
  errorResponse,
  NO_PAGE,
  pathSegments,
  type RequestInfo,
  type RequestWork,
  textResponse,
} from "../chain/index.ts";
import type { RemoteGroup, RemoteResource } from "../discovery/index.ts";
import { type RemoteDocument, remoteDocument, urlIn } from "../openapi/index.ts";
import { compareVersions, type ObjectReader, type User } from "../resources/index.ts";
import {
  failedCheck,
  PASSED,
  type Place,
  type Reached,
  type Remote,
  reachService,
  remoteOf,
  type Verdict,
  withVerdict,
} from "./availability.ts";
import { CHECK_MS, CHECK_MS_MAX, LOSSES_MAX, SETTLE_MS } from "./limits.ts";
import { type LocalGroup, serveLocalGroup, toDiscoveryGroup } from "./local-group.ts";
import { ask, type FrontProxyTls, type Incoming, passOn, passUpgradeOn } from "./outgoing.ts";
import { authorizedPath } from "./path.ts";
import { LOCAL_ROUTE, Routes } from "./routes.ts";
import { METRICS_GROUP, STAND_IN, standInOf } from "./stand-in.ts";

export interface AggregatorParts {
  readonly reader: Pick<ObjectReader, "get" | "list">;
  readonly clock: Clock;
  readonly log: Log;
  readonly client: HttpClient;
  readonly tls: FrontProxyTls | undefined;
  /** The local group and the stand-in serve metrics.k8s.io in these versions. */
  readonly metricsVersions: () => readonly string[];
  /** Unlike `reader`, this never reads from the store, so routes are known without a quorum too. */
  cachedService(at: { readonly namespace: string; readonly name: string }): Promise<KubeObject | undefined>;
  /** Calls for every change of APIServices, services and their endpoint slices; `at`: "namespace/name". */
  subscribe(changed: (resource: "services" | "endpointslices" | "apiservices", at: string) => void): () => void;
  /** Writes an APIService's status. */
  writeStatus(object: KubeObject): Promise<void>;
  nowText(): string;
  /** Below n, evenly. */
  pick(n: number): number;
}
interface Known {
  readonly remote: Remote;
  /** Undefined for the nodes' own server, which has no APIService. */
  readonly object: KubeObject | undefined;
  resources: readonly RemoteResource[] | undefined;
  /** undefined: it publishes none. */
  document: RemoteDocument | undefined;
}
/** The first version of a group is the one that clients prefer. */
const byPriority = ({ remote: a }: Known, { remote: b }: Known): number =>
  b.priority.version - a.priority.version || compareVersions(a.version, b.version);
/** Identifies the backing server. A new caBundle or priority does not change it. */
const routeOf = ({ object, remote }: Known): string => encodeJson([object?.metadata.uid, remote.service]);
/** An installed server takes over the whole group: clients would otherwise prefer a version that it does not serve. */
const hasApiService = (known: ReadonlyMap<string, Known>, group: string): boolean =>
  known.values().some(({ remote, object }) => remote.group === group && object !== undefined);
const OPENAPI = "/openapi/v3/apis/";
const GROUP = "apiregistration.k8s.io";
/** Discovery and OpenAPI list other servers' resources. The metrics group waits too, because nodes can serve it without an APIService. */
const dependsOnChecks = ({ path }: RequestInfo): boolean => {
  const [root, group] = pathSegments(path);
  return root === "openapi" || (root === "apis" && (group === undefined || group === METRICS_GROUP));
};

/** Forwards requests for aggregated groups to their servers, provides their discovery, and checks their availability regularly. */
export class Aggregator {
  readonly #x: AggregatorParts;
  #known: ReadonlyMap<string, Known> = new Map();
  /** These serve their group, one for each version, while no APIService does, or only one whose pods are hollow. */
  #standIns: readonly Remote[] = [];
  #local: LocalGroup | undefined;
  readonly #routes = new Routes();
  readonly #losses = new CounterVec(LOSSES_MAX);
  #generation = 0;
  #shownGroups = "[]";
  readonly #beforeDiscovery: (() => Promise<void>)[] = [];
  /** This is pending until each server has been checked once and the tasks of `beforeDiscovery` are done, for at most `CHECK_MS_MAX`. */
  #firstChecks: Promise<void> | undefined;
  #next: { readonly atMs: number; readonly timer: Timer } | undefined;
  #unsubscribe: (() => void) | undefined;
  #stopped = false;
  #isBusy = false;

  constructor(parts: AggregatorParts) {
    this.#x = parts;
  }
  /** Reads the routes from the filled cache. It contacts no aggregated server, because that may need this API in order to respond. */
  async load(): Promise<void> {
    this.#show(await this.#read());
  }
  beforeDiscovery(task: () => Promise<void>): void {
    if (this.#unsubscribe === undefined) this.#beforeDiscovery.push(task);
    else void task();
  }
  start(): void {
    this.#unsubscribe = this.#x.subscribe((resource, at) => {
      if (resource === "apiservices" || this.#concerns(at)) this.#later(SETTLE_MS);
    });
    const done = Promise.all([this.#turn(), ...this.#beforeDiscovery.map((task) => task())]);
    this.#firstChecks = resolvesWithin(done, CHECK_MS_MAX, this.#x.clock).then(() => {
      this.#firstChecks = undefined;
    });
  }
  /** Services change all the time, but those behind an APIService rarely do. A slice's name starts with its service's. */
  #concerns(at: string): boolean {
    if (at === `${STAND_IN.namespace}/${STAND_IN.name}`) return true;
    for (const { remote } of this.#known.values()) {
      const { namespace, name } = remote.service;
      if (at === `${namespace}/${name}` || at.startsWith(`${namespace}/${name}-`)) return true;
    }
    return false;
  }
  stop(): void {
    this.#stopped = true;
    this.#next?.timer.cancel();
    this.#unsubscribe?.();
  }

  // ---------------------------------------------------------------- requests

  /** Serves this group in process. Pass undefined to stop serving it. */
  serveGroup(group: LocalGroup | undefined): void {
    this.#local = group;
    this.#noteGroups();
  }
  /** An APIService takes precedence; the stand-in of hollow nodes does not, since its process may be gone. */
  #servedLocally(): LocalGroup | undefined {
    const local = this.#local;
    return local !== undefined && !hasApiService(this.#known, local.group) ? local : undefined;
  }
  /** Returns undefined for a group that is served here. */
  answer(request: ApiRequest, info: RequestInfo, user: User, work: RequestWork): Soon<ApiResponse | undefined> {
    if (this.#firstChecks !== undefined && dependsOnChecks(info))
      return this.#firstChecks.then(() => this.answer(request, info, user, work));
    if (this.#known.size === 0 && this.#local === undefined) return undefined;
    const segments = pathSegments(info.path);
    const local = segments[0] === "apis" && segments[1] === this.#local?.group ? this.#servedLocally() : undefined;
    if (local !== undefined && this.#x.metricsVersions().includes(segments[2] ?? "")) {
      const url = authorizedPath(request.url, info);
      return url === undefined ? Promise.resolve(NO_PAGE) : serveLocalGroup(local, request, url);
    }
    const [root, group, version] = info.path.startsWith(OPENAPI) ? segments.slice(2) : segments;
    const known = root === "apis" ? this.#known.get(`${version}.${group}`) : undefined;
    if (known === undefined) return undefined;
    const path = authorizedPath(request.url, info);
    if (path === undefined) return Promise.resolve(NO_PAGE);
    const passed = this.#pass({ request, user, work }, known.remote, path);
    if (info.verb !== "watch") return passed;
    return passed.then((response) => endWhen(response, (end) => this.#routes.onRouteChange(known.remote.name, routeOf(known), end)));
  }
  /** Calls `taken` once another server takes over this group and version, so that local watches can end. Returns a function that unsubscribes. */
  onTakenOver(group: string, version: string, taken: () => void): () => void {
    // `answer` forwards nothing below /api, so an ended watch would restart here and end again immediately.
    if (group === "") return () => {};
    return this.#routes.onRouteChange(`${version}.${group}`, LOCAL_ROUTE, taken);
  }
  async #pass(incoming: Incoming, asked: Remote, path: string): Promise<ApiResponse> {
    const { remote, reached } = await this.#route(asked);
    // Return a Status, because clients show its message, but not a plain text.
    if (reached.kind === "refused" && reached.isHollow)
      return errorResponse(failure("ServiceUnavailable", reached.verdict.message, { details: {} }), false, NO_SNIFF);
    if (reached.kind === "refused" || !asked.isAvailable) return UNAVAILABLE;
    const place = reached.places[this.#x.pick(reached.places.length)] as Place;
    try {
      const to = { client: this.#x.client, tls: this.#x.tls, remote, place, path };
      const upgrade = incoming.request.raw?.upgrade;
      return await (upgrade === undefined ? passOn(incoming, to) : passUpgradeOn(incoming, upgrade, to));
    } catch (error) {
      incoming.work.check();
      return textResponse(503, `error trying to reach service: ${(error as Error).message}\n`, NO_SNIFF);
    }
  }
  /** Where requests for this group go: hollow pods serve nothing, but what they were installed for may have a stand-in. */
  async #route(remote: Remote): Promise<{ readonly remote: Remote; readonly reached: Reached }> {
    const reached = await reachService(remote, this.#x.reader);
    const other = this.#standIns.find(({ name }) => name === remote.name);
    if (reached.kind === "places" || !reached.isHollow || other === undefined) return { remote, reached };
    return { remote: other, reached: await reachService(other, this.#x.reader) };
  }

  // ---------------------------------------------------------------- discovery

  /** Changes whenever `groups` would say something else. */
  get generation(): number {
    return this.#generation;
  }
  groups(): readonly RemoteGroup[] {
    const groups = new Map<string, { priority: number; readonly versions: RemoteGroup["versions"][number][] }>();
    const local = this.#servedLocally();
    if (local !== undefined) {
      const { name, priority, versions } = toDiscoveryGroup(local, this.#x.metricsVersions());
      groups.set(name, { priority, versions: [...versions] });
    }
    const shown = [...this.#known.values()].filter(
      ({ object, remote }) => object !== undefined || (remote.isAvailable && local === undefined),
    );
    for (const { remote, resources } of shown.sort(byPriority)) {
      const { priority, versions } = groups.get(remote.group) ?? { priority: 0, versions: [] };
      versions.push({ version: remote.version, isCurrent: remote.isAvailable && resources !== undefined, resources: resources ?? [] });
      groups.set(remote.group, { priority: Math.max(priority, remote.priority.group), versions });
    }
    return [...groups].map(([name, of]) => ({ name, ...of }));
  }
  documents(): readonly RemoteDocument[] {
    return [...this.#known.values()].flatMap(({ document }) => document ?? []);
  }

  /** Under kube-aggregator's name. */
  families(): readonly Family[] {
    const samples = [...this.#known.values()].map(({ remote }) => [{ name: remote.name }, remote.isAvailable ? 0 : 1] as const);
    return [
      gauge("aggregator_unavailable_apiservice", "API groups of other servers: 1 while one is not available.", samples),
      this.#losses.family("aggregator_unavailable_apiservice_total", "Times that a group was found unavailable, by reason."),
    ];
  }

  // ---------------------------------------------------------------- checks

  /** If several delays are asked for, the earliest counts. */
  #later(ms: number): void {
    const atMs = this.#x.clock.monotonicMs() + ms;
    if (this.#stopped || (this.#next !== undefined && this.#next.atMs <= atMs)) return;
    this.#next?.timer.cancel();
    const timer = this.#x.clock.after(ms, () => {
      this.#next = undefined;
      void this.#turn();
    });
    this.#next = { atMs, timer };
  }
  async #turn(): Promise<void> {
    if (this.#isBusy) return this.#later(SETTLE_MS);
    this.#isBusy = true;
    await this.#look().catch((error: Error) => this.#x.log.warn("cannot reconcile APIServices", { why: error.message }));
    this.#isBusy = false;
    if (this.#known.size > 0) this.#later(CHECK_MS);
  }
  async #look(): Promise<void> {
    const next = await this.#read();
    this.#show(next);
    const checked = await Promise.all([...next].map(async ([name, known]) => [name, await this.#check(known)] as const));
    this.#show(new Map(checked));
  }
  async #read(): Promise<ReadonlyMap<string, Known>> {
    const objects = (await this.#x.reader.list(GROUP, "apiservices", "")) as readonly KubeObject[];
    const next = new Map<string, Known>();
    for (const object of objects) {
      const remote = remoteOf(object);
      if (remote !== undefined) next.set(remote.name, { remote, object, ...this.#learned(remote.name) });
    }
    const service = await this.#x.cachedService(STAND_IN);
    this.#standIns = this.#x.metricsVersions().flatMap((version) => standInOf(service, version) ?? []);
    for (const other of hasApiService(next, METRICS_GROUP) ? [] : this.#standIns) {
      const before = this.#known.get(other.name);
      const isAvailable = before?.object === undefined && before?.remote.isAvailable === true;
      next.set(other.name, { remote: { ...other, isAvailable }, object: undefined, ...this.#learned(other.name) });
    }
    return next;
  }
  #learned(name: string): Pick<Known, "resources" | "document"> {
    const before = this.#known.get(name);
    return { resources: before?.resources, document: before?.document };
  }
  #show(next: ReadonlyMap<string, Known>): void {
    this.#known = next;
    this.#routes.set(new Map([...next].map(([name, known]) => [name, routeOf(known)])));
    this.#noteGroups();
  }
  /** A check modifies its entry in place, so this compares with the groups that were last published. */
  #noteGroups(): void {
    const groups = encodeJson(this.groups());
    if (groups !== this.#shownGroups) this.#generation++;
    this.#shownGroups = groups;
  }
  async #check(known: Known): Promise<Known> {
    const verdict = await this.#verdict(known);
    if (known.object === undefined) return { ...known, remote: { ...known.remote, isAvailable: verdict === PASSED } };
    await this.#tell(known.object, verdict);
    return known;
  }
  async #tell(object: KubeObject, verdict: Verdict): Promise<void> {
    const changed = withVerdict(object, verdict, this.#x.nowText());
    if (changed === undefined || this.#stopped) return;
    const { name = "" } = object.metadata;
    const { status, reason } = verdict;
    if (status === "False") this.#losses.add(`${name} ${reason}`, () => ({ name, reason }));
    await this.#x.writeStatus(changed).catch((error: Error) => {
      // Another master wrote first, or the object is gone: the next check handles it.
      this.#x.log.debug("cannot update an APIService's status", { name: object.metadata.name, why: error.message });
    });
  }
  async #verdict(known: Known): Promise<Verdict> {
    const { remote, reached } = await this.#route(known.remote);
    if (reached.kind === "refused") return reached.verdict;
    const place = reached.places[this.#x.pick(reached.places.length)] as Place;
    try {
      const to = { client: this.#x.client, tls: this.#x.tls, remote, place };
      known.resources = resourcesOf(await ask(to, `/apis/${remote.group}/${remote.version}`));
      known.document = await documentOf(known, (path) => ask(to, path)).catch(() => known.document);
      return PASSED;
    } catch (error) {
      return failedCheck((error as Error).message);
    }
  }
}
/** The document of version 2 is read again when the index of version 3 has another hash. */
async function documentOf({ remote, document }: Known, read: (path: string) => Promise<string>): Promise<RemoteDocument | undefined> {
  const name = `apis/${remote.group}/${remote.version}`;
  const url = urlIn(await read("/openapi/v3"), name);
  if (url === undefined) return undefined;
  if (url === document?.url) return document;
  return remoteDocument(name, url, await read("/openapi/v2"));
}
const NO_SNIFF = new Map([["x-content-type-options", "nosniff"]]);
const UNAVAILABLE: ApiResponse = textResponse(503, "service unavailable\n", NO_SNIFF);

function resourcesOf(text: string): readonly RemoteResource[] {
  const list = parseJson(text) as { readonly resources?: readonly RemoteResource[] };
  return (list.resources ?? []).filter((r) => typeof r?.name === "string" && Array.isArray(r.verbs));
}
