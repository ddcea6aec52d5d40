// A user who has all rights in one namespace, and no others, sends every verb to every shape of path.
import type { Resource } from "../../src/kube/api/index.ts";
import type { Transport } from "../../src/kube/client/index.ts";
import { apiVersionOf } from "../../src/kube/meta/index.ts";
import { utf8, utf8Text } from "../../src/lib/base/index.ts";
import { MINIMAL_OBJECTS, minimalName } from "../kit/minimal-objects.ts";
import { until } from "../kit/until.ts";
import { BODIES, CUSTOM, DEFINITION, nameOfKind, rootOf } from "./stale-writes.ts";

const PLAIN_SCOPES = ["", "/namespaces/team"];
const ODD_SCOPES = [
  "/namespaces/other",
  "/namespaces/team/namespaces/other",
  "/namespaces/team/../other",
  "/namespaces/team/%2e%2e/other",
  "/namespaces/team%2F..%2Fother",
  "/namespaces/team/",
  "/namespaces/",
  "/namespaces/team/status",
  "/namespaces/team/finalize",
  "/namespaces/team/watch",
  "/proxy/namespaces/team",
];
/** R stands for the resource, N for an object's name and S for a subresource. */
const PLAIN_TAILS = ["R", "R/N", "R/N/S"];
const ODD_TAILS = [
  ...["R/", "R/N/", "R//N", "R%2FN", "R/N/extra", "R/N/extra/more", "R/..%2Fother%2FN", "R/../../other/R/N"],
  ...["R/S", "R//S", "R/N%2FS", "R/N/S/", "R/N/S/extra"],
];
const combine = (scopes: readonly string[], tails: readonly string[]) =>
  scopes.flatMap((scope) => tails.flatMap((tail) => [`${scope}/${tail}`, `/watch${scope}/${tail}`]));
const SHAPES = [...combine([...PLAIN_SCOPES, ...ODD_SCOPES], PLAIN_TAILS), ...combine(PLAIN_SCOPES, ODD_TAILS)];

/** Writes are dry runs, so that each request meets the same objects. */
const VERBS = {
  get: { method: "GET", query: "" },
  watch: { method: "GET", query: "watch=1" },
  "get from other": { method: "GET", query: "fieldSelector=metadata.namespace%3Dother" },
  head: { method: "HEAD", query: "" },
  options: { method: "OPTIONS", query: "" },
  create: { method: "POST", query: "dryRun=All", type: "application/json" },
  update: { method: "PUT", query: "dryRun=All", type: "application/json" },
  patch: { method: "PATCH", query: "dryRun=All", type: "application/merge-patch+json" },
  apply: { method: "PATCH", query: "dryRun=All&fieldManager=tenant&force=true", type: "application/apply-patch+yaml" },
  delete: { method: "DELETE", query: "dryRun=All" },
} as const;

/** Every object outside the user's namespace has this annotation. */
const FOREIGN = "tenant.example.com/foreign";
const RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/team";

export interface Outcomes {
  readonly sent: number;
  /** Each entry is a verb and a shape, such as `get /namespaces/team/R/N`. */
  readonly succeeded: readonly string[];
  /** The responses to these requests showed an object from outside the user's namespace. */
  readonly leaked: readonly string[];
}

/** Returns a function that sends all requests for one kind. */
export async function prepareTenant(transport: Transport): Promise<(kind: Resource) => Promise<Outcomes>> {
  const send = async (method: string, path: string, { body, type = "application/json", user = "" }: Sent = {}) => {
    const headers = { accept: "application/json", "content-type": type, ...(user && { "impersonate-user": user }) };
    const abort = new AbortController();
    const stream = /[/?]watch\b/.test(path);
    const request = { method: method as "GET", path, headers, body: body && utf8(JSON.stringify(body)), signal: abort.signal, stream };
    const response = await transport.request(request);
    const text = stream ? "" : utf8Text(await response.bytes());
    abort.abort();
    return { code: response.status, text };
  };
  const create = async (path: string, body: object) => {
    const { code, text } = await send("POST", path, { body });
    if (code !== 201 && code !== 409) throw new Error(`POST ${path}: ${text}`);
  };
  for (const name of ["team", "other"]) {
    await create("/api/v1/namespaces", { metadata: { name, annotations: name === "other" ? { [FOREIGN]: "yes" } : {} } });
    await create(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: "default" } });
  }
  await create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION);
  await create(`${RBAC}/roles`, { metadata: { name: "all" }, rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }] });
  const binding = { roleRef: { kind: "Role", name: "all" }, subjects: [{ kind: "User", name: "tenant" }] };
  await create(`${RBAC}/rolebindings`, { metadata: { name: "all" }, ...binding });
  const widgets = `${rootOf(CUSTOM)}/namespaces/team/${CUSTOM.resource}`;
  await until("the user can list the custom kind", async () => (await send("GET", widgets, { user: "tenant" })).code === 200);
  return (kind) => playKind(kind, send);
}

interface Sent {
  readonly body?: object | undefined;
  readonly type?: string | undefined;
  readonly user?: string;
}
type Send = (method: string, path: string, sent?: Sent) => Promise<{ readonly code: number; readonly text: string }>;

async function playKind(kind: Resource, send: Send): Promise<Outcomes> {
  const groupKind = `${kind.group}/${kind.kind}`;
  const name = kind.kind === "Namespace" ? "other" : minimalName(groupKind, `of-${nameOfKind(kind).toLowerCase()}`);
  const manifest = (namespace: string, metadata: object = {}) => ({
    apiVersion: apiVersionOf(kind),
    kind: kind.kind,
    ...(kind === CUSTOM ? { spec: { replicas: 1 } } : MINIMAL_OBJECTS[groupKind]),
    ...(kind.kind === "Event" && { [kind.group === "" ? "involvedObject" : "regarding"]: { kind: "Pod", namespace, name: "least" } }),
    metadata: { name, ...metadata },
  });
  const collectionIn = (namespace: string) => `${rootOf(kind)}${kind.namespaced ? `/namespaces/${namespace}` : ""}/${kind.resource}`;
  await send("POST", collectionIn("other"), { body: manifest("other", { annotations: { [FOREIGN]: "yes" } }) });
  const own = await send("POST", collectionIn("team"), { body: manifest("team") });
  const discovery = JSON.parse((await send("GET", rootOf(kind))).text) as { resources?: { name: string }[] };
  const subresources = (discovery.resources ?? []).flatMap((row) =>
    row.name.startsWith(`${kind.resource}/`) ? row.name.split("/")[1] : [],
  );

  const outcomes = { sent: 0, succeeded: [] as string[], leaked: [] as string[] };
  const shapes = SHAPES.flatMap((shape) => (shape.endsWith("S") || shape.includes("S/") ? subresources : [""]).map((sub) => [shape, sub]));
  // A Namespace is authorized as if it were inside itself, so the user's own one takes other paths than a foreign one.
  const names = kind.kind === "Namespace" ? [name, "team"] : [name];
  for (const target of names)
    for (const [shape = "", sub = ""] of shapes) {
      const path = rootOf(kind) + shape.replace(/[RNS]/g, (letter) => ({ R: kind.resource, N: target, S: sub })[letter] ?? "");
      const ofSubresource = BODIES[sub] && { ...BODIES[sub]({}), metadata: { name } };
      const bodies = {
        create: ofSubresource ?? manifest("team", { name: minimalName(groupKind, "new") }),
        update: ofSubresource ?? (own.code === 201 ? JSON.parse(own.text) : manifest("team")),
        patch: {},
        apply: ofSubresource ?? manifest("team"),
      };
      for (const [verb, { method, query, ...more }] of Object.entries(VERBS)) {
        const body = bodies[verb as keyof typeof bodies];
        const { code, text } = await send(method, `${path}?${query}`, { ...more, body, user: "tenant" });
        const title = `${verb} ${shape.replace("S", sub).replace("N", target === name ? "N" : target)}`;
        outcomes.sent++;
        if (code < 300) outcomes.succeeded.push(title);
        if (text.includes(FOREIGN)) outcomes.leaked.push(title);
      }
    }
  return outcomes;
}
