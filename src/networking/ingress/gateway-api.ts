import { type ApiObject, type Namespace, RESOURCES } from "../../kube/api/index.ts";
import {
  InformerFactory,
  type InformerFactoryOptions,
  isAlreadyExists,
  isConflict,
  isNotFound,
  pickContext,
  type Resource,
  resource,
  timeText,
} from "../../kube/client/index.ts";
import { equalJson, type JsonObject } from "../../kube/meta/index.ts";
import { DelayedTask } from "../../lib/host/index.ts";
import {
  CONTROLLER,
  classStatus,
  GATEWAY_GROUP,
  type Gateway,
  type GatewayClass,
  type GatewayPlace,
  gatewayStatus,
  type HttpRoute,
  type PlannedGateway,
  type PlannedRoute,
  type ReferenceGrant,
  routeStatus,
} from "./gateway/index.ts";

export interface GatewayApiOptions extends InformerFactoryOptions {
  /** What is followed anyway. */
  readonly informers: InformerFactory;
  readonly changed: () => void;
}
export interface GatewayApiObjects {
  readonly gateways: readonly Gateway[];
  readonly routes: readonly HttpRoute[];
  readonly grants: readonly ReferenceGrant[];
  readonly labels: (namespace: string) => Readonly<Record<string, string>> | undefined;
}
interface Followed {
  readonly informers: InformerFactory;
  readonly objects: () => GatewayApiObjects & { readonly classes: readonly GatewayClass[] };
}

const CLASS = "trimast";
/** The definition that says that the API is there. */
const DEFINITION = `httproutes.${GATEWAY_GROUP}`;
const ofGroup = (plural: string, kind: string, namespaced = true): Resource => resource(GATEWAY_GROUP, "v1", plural, kind, namespaced);
const KINDS = {
  classes: ofGroup("gatewayclasses", "GatewayClass", false),
  gateways: ofGroup("gateways", "Gateway"),
  routes: ofGroup("httproutes", "HTTPRoute"),
};
const GRANTS = ofGroup("referencegrants", "ReferenceGrant");
/** Releases before 1.5 have no other version of it. */
const OLD_GRANTS: Resource = { ...GRANTS, version: "v1beta1" };
/** The definitions come one after the other. */
const AGAIN_MS = 1_000;

/** The objects of the Gateway API, followed as long as its definitions are in the cluster. */
export class GatewayApi {
  readonly #options: GatewayApiOptions;
  readonly #task: DelayedTask;
  #followed: Followed | undefined;
  #stopListening = (): void => {};
  #isClosed = false;
  constructor(options: GatewayApiOptions) {
    this.#options = options;
    const { clock, log } = options;
    const failed = ({ message }: Error): void => log.warn("cannot watch the Gateway API", { why: message });
    this.#task = new DelayedTask({ clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#follow() });
  }
  start(): void {
    const look = (): void => this.#task.scheduleAfter(0);
    const definitions = this.#options.informers.of(RESOURCES.customResourceDefinitions, { fieldSelector: `metadata.name=${DEFINITION}` });
    this.#stopListening = definitions.addHandlers({ add: look, update: look, delete: look });
  }
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopListening();
    this.#task.stop();
    await this.#followed?.informers.stop();
  }

  /** undefined: the API is not there. */
  objects(): GatewayApiObjects | undefined {
    if (this.#followed === undefined) return undefined;
    const { classes, gateways, ...rest } = this.#followed.objects();
    const own = new Set(classes.filter(({ spec }) => spec.controllerName === CONTROLLER).map(({ metadata }) => metadata.name));
    return { ...rest, gateways: gateways.filter(({ spec }) => own.has(spec.gatewayClassName)) };
  }
  async reportClasses(): Promise<void> {
    for (const one of this.#followed?.objects().classes ?? [])
      if (one.spec.controllerName === CONTROLLER) await this.#report(KINDS.classes, one, classStatus(one, this.#now()));
  }
  async reportRoute(planned: PlannedRoute): Promise<void> {
    const status = routeStatus(planned, this.#now());
    if (status !== undefined) await this.#report(KINDS.routes, planned.route, status);
  }
  async reportGateway(planned: PlannedGateway, place: GatewayPlace): Promise<void> {
    await this.#report(KINDS.gateways, planned.gateway, gatewayStatus(planned, place, this.#now()));
  }

  #now(): string {
    return timeText(this.#options.clock.wallMs());
  }
  /** Someone else may have written meanwhile: that change comes here too. */
  async #report(of: Resource, object: ApiObject & { readonly status?: object }, status: object | undefined): Promise<void> {
    const before = (object.status ?? {}) as JsonObject;
    if (this.#isClosed || equalJson(before, { ...before, ...(status as JsonObject) })) return;
    const { name, namespace = "", resourceVersion } = object.metadata;
    const client = this.#options.client.resource(of, namespace).unread;
    await client.patch(name, "merge", { metadata: { resourceVersion }, status }, { subresource: "status" }).catch((error: unknown) => {
      if (!isConflict(error) && !isNotFound(error)) throw error;
    });
  }

  /** False: the definitions are not complete yet. */
  async #follow(): Promise<boolean> {
    const { client, changed, informers } = this.#options;
    const isDefined = informers.of(RESOURCES.customResourceDefinitions, { fieldSelector: `metadata.name=${DEFINITION}` }).lister.size > 0;
    if (isDefined === (this.#followed !== undefined)) return true;
    if (!isDefined) {
      const followed = this.#followed;
      this.#followed = undefined;
      await followed?.informers.stop();
      changed();
      return true;
    }
    const [served, old] = await Promise.all([this.#served("v1"), this.#served("v1beta1")]);
    const grants = served.has(GRANTS.resource) ? GRANTS : old.has(GRANTS.resource) ? OLD_GRANTS : undefined;
    if (grants === undefined || !Object.values(KINDS).every((kind) => served.has(kind.resource))) return false;
    const spec = { controllerName: CONTROLLER };
    await client
      .resource<GatewayClass>(KINDS.classes)
      .create({ metadata: { name: CLASS }, spec })
      .catch((error: unknown) => {
        if (!isAlreadyExists(error)) throw error;
      });
    const followed = this.#begin(grants);
    await followed.informers.syncedOrStopped();
    if (this.#isClosed) {
      await followed.informers.stop();
      return true;
    }
    this.#followed = followed;
    changed();
    return true;
  }
  async #served(version: string): Promise<ReadonlySet<string>> {
    const path = `/apis/${GATEWAY_GROUP}/${version}`;
    try {
      const { resources = [] } = await this.#options.client.json<{ resources?: { name: string }[] }>({ method: "GET", path });
      return new Set(resources.map(({ name }) => name));
    } catch (error) {
      if (isNotFound(error)) return new Set();
      throw error;
    }
  }
  #begin(grants: Resource): Followed {
    const informers = new InformerFactory(pickContext(this.#options));
    const handle = (): void => this.#options.changed();
    const follow = <T extends ApiObject>(of: Resource): (() => readonly T[]) => {
      const informer = informers.of<T>(of);
      informer.addHandlers({ add: handle, update: handle, delete: handle });
      return () => informer.lister.list();
    };
    const lists = {
      classes: follow<GatewayClass>(KINDS.classes),
      gateways: follow<Gateway>(KINDS.gateways),
      routes: follow<HttpRoute>(KINDS.routes),
      grants: follow<ReferenceGrant>(grants),
    };
    follow<Namespace>(RESOURCES.namespaces);
    const namespaces = informers.of<Namespace>(RESOURCES.namespaces).lister;
    informers.start();
    const labels = (name: string) => namespaces.get(name)?.metadata.labels;
    return {
      informers,
      objects: () => ({
        ...{ classes: lists.classes(), gateways: lists.gateways(), routes: lists.routes(), grants: lists.grants(), labels },
      }),
    };
  }
}
