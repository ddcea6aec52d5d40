// Records what a new kube-apiserver says of itself, for the tests that compare Trimast's tables with it.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";

const FILE = join(import.meta.dirname, "surface.json.gz");
const AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
const FIRST_OBJECTS = [
  "scheduling.k8s.io/v1/priorityclasses",
  "flowcontrol.apiserver.k8s.io/v1/flowschemas",
  "flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
  "networking.k8s.io/v1/servicecidrs",
  "apiregistration.k8s.io/v1/apiservices",
];

interface Groups {
  readonly items: readonly {
    readonly metadata: { readonly name?: string };
    readonly versions: readonly {
      readonly version: string;
      readonly resources: readonly { readonly resource: string; readonly responseKind: { kind: string }; readonly verbs: string[] }[];
    }[];
  }[];
}
interface Column {
  readonly name: string;
  readonly type: string;
  readonly format: string;
  readonly priority: number;
}
interface Listed {
  readonly metadata: Record<string, unknown>;
  readonly status?: unknown;
}
export interface Surface {
  readonly discovery: Record<"api" | "apis", Groups>;
  readonly paths: readonly string[];
  /** The names of the checks of /healthz, /livez and /readyz, in their order. */
  readonly checks: Record<string, readonly string[]>;
  readonly openapi: unknown;
  /** The keys have the form `group/version/Kind`. */
  readonly columns: Record<string, readonly Column[]>;
  /** The objects that the server creates by itself, except for roles and bindings. */
  readonly objects: readonly object[];
}

export const readSurface = (): Surface => JSON.parse(gunzipSync(readFileSync(FILE)).toString());

async function recordColumns(client: RestClient, groups: Groups["items"]): Promise<Surface["columns"]> {
  const columns: Surface["columns"] = {};
  for (const {
    metadata: { name: group = "" },
    versions,
  } of groups)
    for (const { version, resources } of versions)
      for (const { resource, responseKind } of resources.filter(({ verbs }) => verbs.includes("list"))) {
        const path = `${group === "" ? "/api" : `/apis/${group}`}/${version}/${resource}`;
        const table = await client.json<{ columnDefinitions: Column[] }>({ method: "GET", path, accept: TABLE });
        columns[`${group}/${version}/${responseKind.kind}`] = table.columnDefinitions;
      }
  return columns;
}

/** Leaves out what each server decides for itself. */
function toBareObject(
  { status: _, metadata: { annotations, labels, name }, ...rest }: Listed,
  apiVersion: string,
  listKind: string,
): object {
  return { apiVersion, kind: listKind.replace(/List$/, ""), metadata: { annotations, labels, name }, ...rest };
}

export async function recordSurface(kubeconfig: string): Promise<void> {
  using client = new RestClient({ transport: httpsTransport(readKubeconfig(kubeconfig)), clock: createNodeClock(), userAgent: "oracle" });
  const get = <T>(path: string, accept = "application/json") => client.json<T>({ method: "GET", path, accept });
  const discovery = { api: await get<Groups>("/api", AGGREGATED), apis: await get<Groups>("/apis", AGGREGATED) };
  const checks: Surface["checks"] = {};
  for (const root of ["healthz", "livez", "readyz"]) {
    const page = await client.text({ method: "GET", path: `/${root}`, query: { verbose: "true" } });
    checks[root] = [...page.matchAll(/^\[.\](\S+) /gm)].map(([, name = ""]) => name);
  }
  const lists = await Promise.all(FIRST_OBJECTS.map((path) => get<{ apiVersion: string; kind: string; items: Listed[] }>(`/apis/${path}`)));
  const surface: Surface = {
    discovery,
    paths: (await get<{ paths: string[] }>("/")).paths,
    checks,
    openapi: await get("/openapi/v2"),
    columns: await recordColumns(client, [...discovery.api.items, ...discovery.apis.items]),
    objects: lists.flatMap(({ apiVersion, kind, items }) => items.map((item) => toBareObject(item, apiVersion, kind))),
  };
  // Descriptions are Kubernetes' own sentences, and Trimast has its own. A PriorityClass has a field of that name, which users see.
  const withoutDescriptions = JSON.stringify(surface, function (this: { kind?: string }, key, value) {
    return key === "description" && typeof value === "string" && this.kind !== "PriorityClass" ? undefined : value;
  });
  writeFileSync(FILE, gzipSync(withoutDescriptions, { level: 9 }));
}
