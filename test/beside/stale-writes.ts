// Every kind of write meets an object that was deleted, or deleted and created again, with and without the old UID and version.
import { type ApiObject, RESOURCES, type Resource, resource } from "../../src/kube/api/index.ts";
import type { Transport } from "../../src/kube/client/index.ts";
import { apiVersionOf } from "../../src/kube/meta/index.ts";
import { utf8, utf8Text } from "../../src/lib/base/index.ts";
import { MINIMAL_OBJECTS, minimalName } from "../kit/minimal-objects.ts";
import { until } from "../kit/until.ts";

const NAMESPACE = "default";
export const CUSTOM = resource("stale.example.com", "v1", "widgets", "Widget");
export const DEFINITION = {
  metadata: { name: `${CUSTOM.resource}.${CUSTOM.group}` },
  spec: {
    group: CUSTOM.group,
    scope: "Namespaced",
    names: { plural: CUSTOM.resource, kind: CUSTOM.kind },
    versions: [
      {
        name: CUSTOM.version,
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
        subresources: { status: {}, scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" } },
      },
    ],
  },
};
export const KINDS: readonly Resource[] = [...Object.values(RESOURCES), CUSTOM];
export const nameOfKind = ({ group, kind }: Resource): string => (group === "events.k8s.io" ? "EventsEvent" : kind);

interface Request {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly body?: object;
  readonly type?: string;
}
interface Response {
  readonly code: number;
  readonly body: ApiObject & {
    readonly message?: string;
    readonly details?: { readonly causes?: readonly { readonly field?: string }[] };
    readonly resources?: readonly { readonly name: string; readonly verbs: readonly string[] }[];
  };
}
type Send = (request: Request) => Promise<Response>;
/** A write carries these fields of the deleted object. */
type Carried = Partial<Pick<ApiObject["metadata"], "uid" | "resourceVersion">>;
const CARRIED = [[], ["uid"], ["resourceVersion"], ["uid", "resourceVersion"]] as const;
const MERGE = "application/merge-patch+json";
const APPLY = "application/apply-patch+yaml";

interface Given {
  readonly collection: string;
  readonly path: string;
  readonly name: string;
  readonly carried: Carried;
  /** This is the least that the path accepts, and `whole` also has the current object's fields, so that it changes no immutable one. */
  readonly least: object;
  readonly whole: object;
}
/** Holds the writes by the verb that discovery lists. */
const WRITES: Readonly<Record<string, Readonly<Record<string, (given: Given) => Request>>>> = {
  create: { POST: ({ collection, least }) => ({ method: "POST", path: collection, body: least }) },
  update: {
    PUT: ({ path, whole }) => ({ method: "PUT", path, body: whole }),
    "dry PUT": ({ path, whole }) => ({ method: "PUT", path: `${path}?dryRun=All`, body: whole }),
  },
  patch: {
    "merge patch": ({ path, carried }) => ({ method: "PATCH", path, type: MERGE, body: { metadata: carried } }),
    "strategic patch": ({ path, carried }) => ({
      method: "PATCH",
      path,
      type: "application/strategic-merge-patch+json",
      body: { metadata: carried },
    }),
    "JSON patch": ({ path, carried }) => {
      const body = Object.entries(carried).map(([field, value]) => ({ op: "replace", path: `/metadata/${field}`, value }));
      return { method: "PATCH", path, type: "application/json-patch+json", body };
    },
    apply: ({ path, least }) => ({ method: "PATCH", path: `${path}?fieldManager=stale&force=true`, type: APPLY, body: least }),
  },
  delete: { DELETE: ({ path, carried }) => ({ method: "DELETE", path, body: { preconditions: carried } }) },
  deletecollection: {
    "DELETE of all": ({ collection, name, carried }) => ({
      method: "DELETE",
      path: `${collection}?fieldSelector=metadata.name%3D${name}`,
      body: { preconditions: carried },
    }),
  },
};
/** These subresources take a kind of their own. */
export const BODIES: Readonly<Record<string, (carried: Carried) => object>> = {
  scale: () => ({ apiVersion: "autoscaling/v1", kind: "Scale", spec: { replicas: 2 } }),
  binding: () => ({ apiVersion: "v1", kind: "Binding", target: { kind: "Node", name: "least" } }),
  eviction: (preconditions) => ({ apiVersion: "policy/v1", kind: "Eviction", deleteOptions: { preconditions } }),
  token: () => ({ apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: {} }),
};
const STREAMS = ["attach", "exec", "portforward", "proxy"];

export const rootOf = ({ group, version }: Resource): string => (group === "" ? `/api/${version}` : `/apis/${group}/${version}`);
const collectionOf = (kind: Resource): string => `${rootOf(kind)}${kind.namespaced ? `/namespaces/${NAMESPACE}` : ""}/${kind.resource}`;

/** Returns a function that plays all writes on one kind, and returns their outcomes by their descriptions. */
export async function prepareStaleWrites(transport: Transport): Promise<(kind: Resource) => Promise<Record<string, string>>> {
  const send: Send = async ({ method, path, body, type = "application/json" }) => {
    const headers = { accept: "application/json", "content-type": type, "user-agent": "stale" };
    const response = await transport.request({
      method,
      path,
      headers,
      body: body && utf8(JSON.stringify(body)),
      signal: undefined,
      stream: false,
    });
    return { code: response.status, body: JSON.parse(utf8Text(await response.bytes())) };
  };
  const account = { method: "POST", path: collectionOf(RESOURCES.serviceAccounts), body: { metadata: { name: "default" } } } as const;
  await until("the service account exists", async () => (await send(account)).code === 409);
  await send({ method: "POST", path: collectionOf(RESOURCES.customResourceDefinitions), body: DEFINITION });
  await until("the custom kind is served", async () => (await send({ method: "GET", path: rootOf(CUSTOM) })).code === 200);
  return (kind) => new Subject(send, kind).play();
}

/** Plays the writes on one name of one kind. */
class Subject {
  readonly #send: Send;
  readonly #kind: Resource;
  readonly #name: string;
  readonly #path: string;
  readonly #manifest: object;
  #live: ApiObject | undefined;

  constructor(send: Send, kind: Resource) {
    const groupKind = `${kind.group}/${kind.kind}`;
    this.#send = send;
    this.#kind = kind;
    this.#name = minimalName(groupKind, `stale-${nameOfKind(kind).toLowerCase()}`);
    this.#path = `${collectionOf(kind)}/${this.#name}`;
    const fields = kind === CUSTOM ? { spec: { replicas: 1 } } : MINIMAL_OBJECTS[groupKind];
    this.#manifest = { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata: { name: this.#name }, ...fields };
  }
  async play(): Promise<Record<string, string>> {
    const writes = await this.#discoverWrites();
    if (writes.length === 0) return {};
    const outcomes: Record<string, string> = {};
    const old = await this.#create();
    for (const fate of ["deleted", "created again"]) {
      for (const { title, subresource, toRequest } of writes) {
        for (const fields of CARRIED) {
          // A pod can be bound only once.
          if (fate === "deleted" || this.#live?.metadata.deletionTimestamp || subresource === "binding") await this.#remove();
          if (fate !== "deleted" && this.#live === undefined) await this.#create();
          const carried = Object.fromEntries(fields.map((field) => [field, old.metadata[field]]));
          outcomes[`${fate}, ${title} with ${fields.join(" and ") || "neither"}`] = await this.#try(
            toRequest(this.#given(subresource, carried)),
            old,
          );
        }
      }
      await this.#remove();
    }
    return outcomes;
  }

  async #discoverWrites() {
    const { resources = [] } = (await this.#send({ method: "GET", path: rootOf(this.#kind) })).body;
    const writes = resources.flatMap(({ name, verbs }) => {
      const [plural, subresource = ""] = name.split("/");
      if (plural !== this.#kind.resource || STREAMS.includes(subresource)) return [];
      const forms = verbs.flatMap((verb) => Object.entries(WRITES[verb] ?? {}));
      return forms.map(([form, toRequest]) => ({ title: subresource === "" ? form : `${form} of ${subresource}`, subresource, toRequest }));
    });
    return writes.sort((a, b) => (a.title < b.title ? -1 : 1));
  }
  #given(subresource: string, carried: Carried): Given {
    const name = this.#name;
    const own = BODIES[subresource]?.(carried);
    const least = { ...(own ?? this.#manifest), metadata: { name, ...carried } };
    const metadata = { ...this.#live?.metadata, uid: undefined, resourceVersion: undefined, ...carried };
    const whole = own === undefined && this.#live !== undefined ? { ...this.#live, metadata } : least;
    const path = subresource === "" ? this.#path : `${this.#path}/${subresource}`;
    return { collection: subresource === "" ? collectionOf(this.#kind) : path, path, name, carried, least, whole };
  }
  async #try(request: Request, old: ApiObject): Promise<string> {
    const before = this.#live;
    const response = await this.#send(request);
    await this.#read();
    const uid = this.#live?.metadata.deletionTimestamp ? undefined : this.#live?.metadata.uid;
    const change = uid === undefined ? "deletes it" : `creates it with ${uid === old.metadata.uid ? "the old" : "a new"} UID`;
    return [response.code, uid !== before?.metadata.uid && change, response.code >= 400 && this.#reasonOf(response)]
      .filter(Boolean)
      .join(" ");
  }
  /** Masks what differs between kinds and servers. Of an invalid object it keeps the fields, because releases word their values differently. */
  #reasonOf({ code, body: { message = "", details } }: Response): string {
    if (code === 422) return [...new Set(details?.causes?.map(({ field }) => field))].sort().join();
    const { kind, resource: plural, group } = this.#kind;
    const suffix = group === "" ? "" : `.${group}`;
    return message
      .replace(/Key: \S+/, "Key: KEY,")
      .replaceAll(`${plural}${suffix} "${this.#name}"`, "RESOURCE")
      .replaceAll(`${kind}${suffix} "${this.#name}"`, "KIND")
      .replaceAll(/[0-9a-f-]{36}/g, "UID")
      .replaceAll(/\b\d+\b/g, "N");
  }
  async #read(): Promise<void> {
    const { code, body } = await this.#send({ method: "GET", path: this.#path });
    if (code !== 200 && code !== 404) throw new Error(`cannot read ${this.#path}: ${body.message}`);
    this.#live = code === 200 ? body : undefined;
  }
  async #create(): Promise<ApiObject> {
    const { code, body } = await this.#send({ method: "POST", path: collectionOf(this.#kind), body: this.#manifest });
    if (code !== 201) throw new Error(`cannot create ${this.#path}: ${body.message}`);
    this.#live = body;
    return body;
  }
  /** No controller runs, so finalizers are removed here. */
  async #remove(): Promise<void> {
    if (this.#live === undefined) return;
    const path = this.#path;
    await until(`${path} is gone`, async () => {
      await this.#send({ method: "DELETE", path, body: { gracePeriodSeconds: 0, propagationPolicy: "Background" } });
      await this.#send({ method: "PATCH", path, type: MERGE, body: { metadata: { finalizers: null } } });
      if (this.#kind === RESOURCES.namespaces) await this.#send({ method: "PUT", path: `${path}/finalize`, body: this.#manifest });
      await this.#read();
      return this.#live === undefined;
    });
  }
}
