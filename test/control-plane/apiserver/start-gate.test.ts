// Tier change: it is too slow for the quick tier.
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
// Discovery waits a limited time for this code, which a busy machine may need longer to compile.
import "../../../src/master/addons/index.ts";
import { CHECK_MS_MAX } from "../../../src/control-plane/apiserver/aggregation/limits.ts";
import { systemRequest, textResponse, userOf } from "../../../src/control-plane/apiserver/chain/index.ts";
import { GATE_WAIT_MS_MAX } from "../../../src/control-plane/apiserver/start-gate.ts";
import { ADDONS_KEY } from "../../../src/kube/meta/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { startLoops } from "../../../src/master/loops/index.ts";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

const OWNER = userOf("owner", ["system:masters"]);
const ALICE = userOf("alice", []);
const RBAC = "/apis/rbac.authorization.k8s.io/v1";
const POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
const FLOW = "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas";
const API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const THING = "/apis/example.test/v1/things/a";
const DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/** Calls the handler directly, as the dashboard and the master's in-process clients do. */
async function send({ api }: SecureApi, line: string, { body = {}, identity = OWNER, accept = "application/json", more = {} } = {}) {
  const [method, url] = line.split(" ") as ["POST", string];
  const request = systemRequest({ method, url, type: "application/json", body });
  const header = (name: string) => (name === "accept" ? accept : request.header(name));
  const response = await api.server.handle({ ...request, header, identity, ...more });
  return { ...response, text: response.kind === "bytes" ? Buffer.concat(response.body).toString() : "" };
}

let store: Awaited<ReturnType<typeof openInMemory>>;
let flowUid = "";
/** The aggregated server calls this before it answers a check. */
let beforeCheck = async (): Promise<unknown> => undefined;
const { keyPem: key, certPem: cert } = selfSigned({ commonName: "things" });
const things = createServer({ key, cert }, async ({ url = "" }, response) => {
  if (url === "/apis/example.test/v1") await beforeCheck();
  const resources = [{ name: "things", kind: "Thing", namespaced: false, verbs: ["get"] }];
  response.writeHead(url.startsWith("/apis/") ? 200 : 404).end(JSON.stringify({ resources }));
});

beforeAll(async () => {
  await new Promise<void>((done) => things.listen(0, "127.0.0.1", done));
  store = await openInMemory();
  const first = await openSecureApi({ etcd: store.api });
  const create = async (path: string, name: string, fields: object) => {
    const { code, text } = await send(first, `POST ${path}`, { body: { metadata: { name }, ...fields } });
    expect(code, text).toBe(201);
    return JSON.parse(text);
  };
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }];
  const validations = [{ expression: "object.metadata.name != 'denied'" }];
  await create(`${POLICIES}ies`, "p", { spec: { matchConstraints: { resourceRules }, validations } });
  await create(`${POLICIES}ybindings`, "p", { spec: { policyName: "p", validationActions: ["Deny"] } });
  const subjects = [{ kind: "User", name: "alice" }];
  await create(`${RBAC}/clusterrolebindings`, "alice", { subjects, roleRef: { kind: "ClusterRole", name: "cluster-admin" } });
  const rules = [{ subjects: [{ kind: "User", user: { name: "alice" } }], nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }] }];
  const schema = await create(FLOW, "alice", { spec: { priorityLevelConfiguration: { name: "workload-low" }, rules } });
  flowUid = schema.metadata.uid;
  await create("/api/v1/namespaces/default/services", "things", { spec: { type: "ExternalName", externalName: "localhost" } });
  const service = { namespace: "default", name: "things", port: (things.address() as AddressInfo).port };
  const group = { group: "example.test", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 };
  await create(API_SERVICES, "v1.example.test", { spec: { ...group, service, insecureSkipTLSVerify: true } });
  const marks = { labels: { [ADDONS_KEY]: "true" }, annotations: { [ADDONS_KEY]: "metrics" } };
  await create("/api/v1/nodes", "n", { metadata: { name: "n", ...marks } });
  await until("the aggregated API is served", async () => (await send(first, `GET ${THING}`)).code === 200);
  expect((await send(first, `DELETE ${API_SERVICES}/v1.batch`)).code).toBe(200);
  const role = JSON.parse((await send(first, `GET ${RBAC}/clusterroles/system:basic-user`)).text);
  expect((await send(first, `PUT ${RBAC}/clusterroles/system:basic-user`, { body: { ...role, rules: [] } })).code).toBe(200);
  await first.stop();
});
afterAll(async () => {
  things.close().closeAllConnections();
  await store.stop();
});

/** A server whose store answers no read before `release`. */
async function loading(isSick = () => false, clock = createNodeClock()) {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const range = store.api.range.bind(store.api);
  const spy = vi.spyOn(store.api, "range").mockImplementation((context, asked) => released.then(() => range(context, asked)));
  const at = await openSecureApi({ etcd: store.api, isSick, clock }, { waits: false });
  const open = (): void => {
    spy.mockRestore();
    release();
  };
  return { at, release: open };
}

describe("requests that reach a loading server", () => {
  const REQUESTS = {
    denied: (at: SecureApi) => send(at, `POST ${CONFIG_MAPS}`, { body: { metadata: { name: "denied" } } }),
    byRole: (at: SecureApi) => send(at, "GET /version", { identity: ALICE }),
    check: (at: SecureApi) => send(at, "GET /livez/ping", { identity: ALICE }),
    aggregated: (at: SecureApi) => send(at, `GET ${THING}`),
    discovery: (at: SecureApi) => send(at, "GET /apis", { accept: DISCOVERY }),
    metrics: (at: SecureApi) => send(at, "GET /apis/metrics.k8s.io/v1beta1"),
    repaired: (at: SecureApi) => at.api.ready.then(() => send(at, `GET ${RBAC}/clusterroles/system:basic-user`)),
  };
  const answers: Record<string, Awaited<ReturnType<typeof send>>> = {};
  let at: SecureApi;
  let loops: ReturnType<typeof startLoops>;

  beforeAll(async () => {
    const started = await loading();
    at = started.at;
    const host = { clock: createNodeClock(), random: createNodeRandom(), log: SILENT };
    const links = { isDown: () => false, onLost: () => ({ stop: () => {} }) };
    loops = startLoops({ loops: [], api: at.api, addons: at.api, host, name: "m", links, caPem: "", signer: undefined });
    // Real servers send an access review to the API before they answer.
    beforeCheck = () => send(at, `GET ${CONFIG_MAPS}`);
    // Routes that bypass the start gate read the caller's roles before they are loaded. That must not cache an empty index.
    await at.api.server.urlsAllowing(ALICE, "GET", "/trimast/clients");
    const waiting = Object.entries(REQUESTS).map(async ([name, request]) => (answers[name] = await request(at)));
    await send(at, "GET /livez/ping");
    started.release();
    await Promise.all(waiting);
  });
  afterAll(async () => {
    beforeCheck = async () => undefined;
    await loops.stop();
    await at.stop();
  });

  test("pass admission, also the owner's", () => expect(answers["denied"]?.code).toBe(422));
  test("are authorized by the stored roles", () => expect(answers["check"]?.code).toBe(200));
  test("get their flow schema", () => expect(answers["byRole"]?.headers.get("x-kubernetes-pf-flowschema-uid")).toBe(flowUid));
  test("reach an aggregated server", () => expect(answers["aggregated"]?.code).toBe(200));
  test("reach the nodes' metrics", () => expect(answers["metrics"]?.code).toBe(200));
  test("discover the resources of both", () => {
    expect(answers["discovery"]?.text).toContain('"resource":"things"');
    expect(answers["discovery"]?.text).toContain("metrics.k8s.io");
  });
  test("find the repairs of the start done once it is ready", async () => {
    expect(answers["repaired"]?.text).toContain("selfsubjectaccessreviews");
    expect((await send(at, `GET ${API_SERVICES}/v1.batch`)).code).toBe(200);
  });
});

const REFUSAL = { code: 503, headers: expect.toSatisfy((headers) => headers.get("retry-after") === "1") };

test("a sick server that has not loaded answers probes and the owner's quorum, and holds nothing else", async () => {
  let isSick = false;
  const { at, release } = await loading(() => isSick);
  onTestFinished(() => at.stop());
  onTestFinished(release);
  at.api.serve((_request, { path }) => (path === "/trimast/quorum" ? textResponse(200, "none") : undefined));
  const waiting = send(at, `GET ${CONFIG_MAPS}`);
  expect((await send(at, "GET /trimast/quorum")).code).toBe(200);
  expect((await send(at, "GET /livez?exclude=etcd", { identity: ALICE })).code).toBe(500);
  isSick = true;
  const refused = [waiting, send(at, "GET /version"), send(at, "GET /trimast/quorum", { identity: ALICE })];
  expect(await Promise.all(refused)).toMatchObject([REFUSAL, REFUSAL, REFUSAL]);
  release();
  await at.api.ready;
  expect((await send(at, `GET ${CONFIG_MAPS}?resourceVersion=0`)).code).toBe(200);
});

test("only a trusted administrator who impersonates nobody passes early", async () => {
  const { at, release } = await loading(() => true);
  onTestFinished(() => at.stop());
  onTestFinished(release);
  at.api.serve((_request, { path }) => (path === "/trimast/quorum" ? textResponse(200, "none") : undefined));
  const certified = (isTrusted: boolean) => ({
    identity: undefined,
    certificate: { isTrusted, commonName: "owner", organizations: ["system:masters"], fromMs: 0, untilMs: Number.MAX_SAFE_INTEGER },
  });
  const asAlice = {
    headerNames: () => ["impersonate-user"],
    header: (name: string) => (name === "impersonate-user" ? "alice" : undefined),
  };
  expect((await send(at, "GET /trimast/quorum", { more: certified(true) })).code).toBe(200);
  expect(await send(at, "GET /trimast/quorum", { more: certified(false) })).toMatchObject(REFUSAL);
  expect(await send(at, "GET /trimast/quorum", { more: asAlice })).toMatchObject(REFUSAL);
});

test("a request waits until its client leaves, its timeout or the gate's limit, and a later one gets through", async () => {
  const clock = new MovableClock();
  const { at, release } = await loading(() => false, clock);
  onTestFinished(() => at.stop());
  onTestFinished(release);
  const client = new AbortController();
  const longest = send(at, `GET ${CONFIG_MAPS}?timeout=1h`);
  const first = (other: unknown) => Promise.race([longest.then(() => "the longest"), other]);
  const leaving = send(at, `GET ${CONFIG_MAPS}`, { more: { signal: client.signal } });
  client.abort();
  expect(await first(leaving)).toMatchObject(REFUSAL);
  expect(await first(send(at, `GET ${CONFIG_MAPS}`, { more: { signal: client.signal } }))).toMatchObject(REFUSAL);
  expect(await first(send(at, `GET ${CONFIG_MAPS}?timeout=1ms`))).toMatchObject(REFUSAL);
  clock.advance(GATE_WAIT_MS_MAX);
  expect(await longest).toMatchObject(REFUSAL);
  const later = [send(at, `GET ${CONFIG_MAPS}`), send(at, `GET ${CONFIG_MAPS}?timeout=soon`)];
  release();
  expect(await Promise.all(later)).toMatchObject([{ code: 200 }, { code: 400 }]);
});

test("discovery is answered although what it waits for never ends", async () => {
  const clock = new MovableClock();
  const { at, release } = await loading(() => false, clock);
  onTestFinished(() => at.stop());
  at.api.beforeDiscovery(() => new Promise(() => {}));
  release();
  await at.api.ready;
  const answer = send(at, "GET /apis");
  clock.advance(CHECK_MS_MAX);
  expect((await answer).code).toBe(200);
});

test("a server that stops while it loads refuses what waited", async () => {
  const { at, release } = await loading();
  const waiting = send(at, `POST ${CONFIG_MAPS}`, { body: { metadata: { name: "denied" } } });
  const stopped = at.stop();
  release();
  expect(await waiting).toMatchObject(REFUSAL);
  await stopped;
});
