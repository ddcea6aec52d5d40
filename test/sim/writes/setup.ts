import { INDEXED_OBJECTS_MIN } from "../../../src/control-plane/apiserver/storage/limits.ts";
import type { ClientConfig } from "../../../src/control-plane/apiserver/webhooks/index.ts";
import { MASTERS, type Request, type Surroundings, sleep, within } from "./client.ts";
import { KIND_NAMES, type KindName, type Review, SETUP_MARK } from "./history.ts";
import { COLORS, GROUP, KINDS, NAMESPACE, objectOf, steadyLook } from "./objects.ts";

/** Unlike system:masters, this group goes through priority and fairness. */
const WRITERS = "writers";
export const WEBHOOK_TIMEOUT_MS = 4_000;
/** The webhook denies this user, which shows that it is in force. */
export const PROBE_MARK = "probe";
const ATTEMPTS_MAX = 600;
const ATTEMPT_MS_MAX = 10_000;
const PAUSE_MS = 100;
const CREATES_AT_ONCE = 32;

export const impersonating = (mark: string) => ({ "impersonate-user": mark, "impersonate-group": WRITERS });

export interface SetupOptions {
  readonly webhook: Required<Pick<ClientConfig, "url">> & Pick<ClientConfig, "caBundle">;
  /** Kinds that get enough objects for selectors to use indexes. */
  readonly crowded: readonly KindName[];
}

/** Resolves when each master serves both kinds to the writers, and calls the webhooks. */
export async function setUp(around: Surroundings, { webhook, crowded }: SetupOptions): Promise<void> {
  const create = (path: string, body: object) => insist(around, 0, { method: "POST", path, body }, [201, 409]);
  await create("/api/v1/namespaces", { metadata: { name: NAMESPACE } });
  await create(`/api/v1/namespaces/${NAMESPACE}/serviceaccounts`, { metadata: { name: "default" } });
  await create("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", BINDING);
  await create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION);
  for (const phase of ["mutating", "validating"] as const)
    await create(`/apis/admissionregistration.k8s.io/v1/${phase}webhookconfigurations`, configurationOf(phase, webhook));
  for (const kind of KIND_NAMES) {
    const body = objectOf({ kind, role: "named", index: 1, color: COLORS[0] }, PROBE_MARK);
    const probe = { method: "POST", path: `${KINDS[kind].path}?dryRun=All`, headers: impersonating(PROBE_MARK), body };
    for (const master of MASTERS) await insist(around, master, probe, [400]);
    await create(KINDS[kind].path, objectOf(steadyLook(kind), SETUP_MARK));
  }
  for (const kind of crowded)
    for (let first = 0; first < INDEXED_OBJECTS_MIN; first += CREATES_AT_ONCE) {
      const indexes = Array.from({ length: CREATES_AT_ONCE }, (_, i) => first + i);
      const looks = indexes.map((index) => ({ kind, role: "crowd", index, color: COLORS[index % 7] ?? "gray" }) as const);
      await Promise.all(looks.map((look) => create(KINDS[kind].path, objectOf(look, SETUP_MARK))));
    }
}

async function insist(around: Surroundings, master: number, request: Request, codes: readonly number[]): Promise<void> {
  for (let attempts = 1; ; attempts++) {
    const reply = await within(around, ATTEMPT_MS_MAX, (signal) => around.send(master, { ...request, signal }));
    if (reply.kind === "response" && codes.includes(reply.code)) return;
    if (attempts === ATTEMPTS_MAX) throw new Error(`${request.method} ${request.path} keeps failing: ${JSON.stringify(reply)}`);
    await sleep(around, PAUSE_MS);
  }
}

const BINDING = {
  metadata: { name: WRITERS },
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
  subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: WRITERS }],
};
const withString = (field: string) => ({ type: "object", properties: { [field]: { type: "string" } } });
const DEFINITION = {
  metadata: { name: `things.${GROUP}` },
  spec: {
    group: GROUP,
    scope: "Namespaced",
    names: { kind: "Thing", plural: "things" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        subresources: { status: {} },
        selectableFields: [{ jsonPath: ".spec.nodeName" }],
        schema: { openAPIV3Schema: { type: "object", properties: { spec: withString("nodeName"), status: withString("message") } } },
      },
    ],
  },
};

function configurationOf(phase: Review["phase"], webhook: SetupOptions["webhook"]): object {
  const hookOf = (name: string, operations: readonly string[], objectSelector: object) => ({
    name: `${name}.${GROUP}`,
    clientConfig: { ...webhook, url: `${webhook.url}/${phase}` },
    rules: [{ apiGroups: ["", GROUP], apiVersions: ["v1"], operations, resources: KIND_NAMES.flatMap((kind) => [kind, `${kind}/status`]) }],
    objectSelector,
    failurePolicy: "Fail",
    timeoutSeconds: WEBHOOK_TIMEOUT_MS / 1_000,
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
  });
  const webhooks = [hookOf("puts", ["CREATE", "UPDATE"], { matchLabels: { reviewed: "yes" } }), hookOf("deletes", ["DELETE"], {})];
  return { metadata: { name: "writes" }, webhooks };
}
