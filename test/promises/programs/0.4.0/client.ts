import {
  type ApiObject,
  connectCluster,
  type Deployment,
  defineResource,
  definitionOf,
  type Informer,
  type InformerFactory,
  type Input,
  type kinds,
  type ObjectToSend,
  type Pod,
  RESOURCES,
  type ResourceClient,
  type Service,
  type TypedResource,
  type TypedResourceClient,
} from "trimast/client";

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true : false;
declare function typeOf<A>(value: A): { is<B>(same: Same<A, B>): void };

const client = await connectCluster();
const metadata = { name: "a" };
const pods = client.resource(RESOURCES.pods, "default");

// Results.
typeOf(pods).is<TypedResourceClient<Pod>>(true);
const pod = await pods.create({ metadata, spec: { containers: [{ name: "c", image: "nginx" }] } });
typeOf(pod).is<Pod>(true);
typeOf(pod.spec.containers[0]?.resources.requests?.["cpu"]).is<string | undefined>(true);
typeOf(pod.status.startTime).is<string | undefined>(true);
typeOf(await pods.update({ ...pod, spec: { ...pod.spec, activeDeadlineSeconds: 5 } })).is<Pod>(true);
typeOf(await client.resource(RESOURCES.leases).get("a")).is<kinds.Lease>(true);
for (const of of [RESOURCES.pods, RESOURCES.services]) typeOf(await client.resource(of).get("a")).is<Pod | Service>(true);
declare const informers: InformerFactory;
typeOf(informers.of(RESOURCES.pods)).is<Informer<Pod>>(true);

// A wider type around a call does not widen its result.
const clients = { pods: client.resource(RESOURCES.pods) } satisfies Record<string, ResourceClient<ApiObject>>;
typeOf(await clients.pods.get("a")).is<Pod>(true);
const caches = { pods: informers.of(RESOURCES.pods) } satisfies Record<string, Pick<Informer<ApiObject>, "lister">>;
typeOf(caches.pods).is<Informer<Pod>>(true);

// An input is read too.
export const nodeOf = (object: Parameters<typeof pods.update>[0]): string | undefined => object.spec?.nodeName;
export const fake: Pick<TypedResourceClient<Pod>, "updateStatus"> = {
  updateStatus: (object) => pods.get(object.spec?.nodeName satisfies string | undefined as string),
};
const web: Input<Deployment> = { metadata, spec: { replicas: 2 } };
export const replicas: number | undefined = web.spec?.replicas;
export const cpu: string | undefined = web.spec?.template?.spec?.containers?.[0]?.resources?.limits?.["cpu"];
await client.resource(RESOURCES.deployments).create({ ...web, metadata });

// Functions for any kind.
export const create = <T extends ApiObject>(of: TypedResource<T>, object: Input<T> & ObjectToSend): Promise<T> =>
  client.resource(of).create(object);
export const save = <T extends ApiObject>(to: TypedResourceClient<T>, object: T): Promise<T> => to.update(object);
export const clientOf = <R extends TypedResource<ApiObject>>(of: R): TypedResourceClient<R["~type"]> => client.resource<R>(of);

// Custom resources, and shapes of a later Kubernetes.
const boats = defineResource<{ hull: string }, { afloat: boolean }>({ group: "example.com", version: "v1", kind: "Boat" });
export const group: string | undefined = definitionOf(boats).spec?.group;
await client.apply(definitionOf(boats));
typeOf((await client.resource(boats).create({ metadata, spec: { hull: "oak" } })).spec.hull).is<string>(true);
await pods.create<{ metadata: { name: string }; later: true }>({ metadata, later: true });

// Mistakes that the compiler finds.
declare const untyped: unknown;
// @ts-expect-error: a variable's value is no quantity
await pods.create({ metadata, spec: { containers: [{ name: "c", env: [{ name: "N", value: 1 }] }] } });
// @ts-expect-error: a label is a string
await pods.create({ metadata: { name: "a", labels: { n: 1 } } });
// @ts-expect-error: a string is no list
await pods.create({ metadata, spec: { containers: "nginx" } });
// @ts-expect-error: a list is no string
await pods.create({ metadata, spec: { nodeName: [] } });
// @ts-expect-error: a Date is no name
await pods.create({ metadata, spec: { nodeName: new Date() } });
// @ts-expect-error: a misspelt field beside one without a type
await pods.create({ metadata, spec: { volumes: untyped, contaners: [] } });
// @ts-expect-error: a misspelt field without a type
await pods.create({ metadata, spek: untyped });
// @ts-expect-error: a misspelt field in an update
await pods.update({ metadata, spec: { contaners: [] } });
// @ts-expect-error: the same at the top
await pods.update({ metadata, spek: {} });
// @ts-expect-error: a wrong type in an update
await pods.update({ metadata, spec: { nodeName: 1 } });
// @ts-expect-error: an update needs a name
await pods.update({ metadata: {}, spec: {} });
// @ts-expect-error: a custom resource has its type too
await client.resource(boats).create({ metadata, spec: { hull: 1 } });

export const upsert = (exists: boolean) =>
  client.resource(RESOURCES.configMaps, "default")[exists ? "update" : "create"]({ metadata: { name: "a" }, data: { a: "b" } });
