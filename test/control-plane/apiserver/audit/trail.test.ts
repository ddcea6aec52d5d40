// Tier change: it is too slow for the quick tier.
import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { AuditFile } from "../../../../src/control-plane/apiserver/audit/file.ts";
import { parsePolicy } from "../../../../src/control-plane/apiserver/audit/index.ts";
import { FILE_BYTES_MAX, WAITING_BYTES_MAX } from "../../../../src/control-plane/apiserver/audit/limits.ts";
import { AuditMeasures } from "../../../../src/control-plane/apiserver/audit/measures.ts";
import { encodeProtobuf, type KindSchema, kindSchema } from "../../../../src/kube/schema/index.ts";
import { familiesText } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { asked } from "../asked.ts";

const directory = mkdtempSync(join(tmpdir(), "trimast-audit-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Event {
  readonly [key: string]: unknown;
  readonly stage: string;
  readonly verb: string;
  readonly requestURI: string;
  readonly responseStatus?: { readonly code: number };
}
/** Without what the apiserver itself writes at its start. */
const writeInto =
  (events: Event[]) =>
  (event: object): boolean => {
    const { user } = event as { readonly user?: { readonly username?: string } };
    if (user?.username !== "system:apiserver") events.push(event as Event);
    return true;
  };
const RULES = `
apiVersion: audit.k8s.io/v1
kind: Policy
omitManagedFields: true
rules:
- {level: RequestResponse, resources: [{group: "", resources: [configmaps]}], omitStages: [RequestReceived]}
- {level: Metadata, resources: [{group: "", resources: [secrets]}]}
`;

test("a request leaves what its level says, with who asked, who it was, and what came of it", async () => {
  const events: Event[] = [];
  const write = writeInto(events);
  const at = await openSecureApi({ audit: { policy: parsePolicy(RULES, "p"), nowMs: () => Date.now(), write } });
  const root = at.as("root", ["system:masters"]);
  events.length = 0;
  const path = "/api/v1/namespaces/default/configmaps";
  await root.json({ method: "POST", path, body: { metadata: { name: "a" }, data: { b: "c" } } });
  await at
    .as("eve")
    .json({ method: "GET", path: "/api/v1/namespaces/default/secrets/s" })
    .catch(() => {});
  await root.json({ method: "GET", path: "/api/v1/nodes" });
  await at.stop();

  const [made, ...secrets] = events;
  expect(events.map((e) => `${e.verb} ${e.stage}`)).toEqual(["create ResponseComplete", "get RequestReceived", "get ResponseComplete"]);
  expect(made).toMatchObject({
    kind: "Event",
    apiVersion: "audit.k8s.io/v1",
    level: "RequestResponse",
    user: { username: "root", groups: ["system:masters", "system:authenticated"] },
    objectRef: { resource: "configmaps", namespace: "default", apiVersion: "v1" },
    requestObject: { metadata: { name: "a" }, data: { b: "c" } },
    responseObject: { kind: "ConfigMap", metadata: { name: "a" } },
    responseStatus: { code: 201 },
    annotations: { "authorization.k8s.io/decision": "allow" },
  });
  expect(JSON.stringify(made)).not.toContain("managedFields");
  expect(secrets.at(-1)).toMatchObject({
    level: "Metadata",
    responseStatus: { code: 403, reason: "Forbidden" },
    annotations: { "authorization.k8s.io/decision": "forbid" },
  });
  expect(secrets.at(-1)).not.toHaveProperty("responseObject");
});

describe("a body is on record as JSON, however it was sent", () => {
  const events: Event[] = [];
  let at: Awaited<ReturnType<typeof openSecureApi>>;
  beforeAll(async () => {
    at = await openSecureApi({ audit: { policy: parsePolicy(RULES, "p"), nowMs: () => Date.now(), write: writeInto(events) } });
  });
  afterAll(() => at?.stop());

  const MAPS = "/api/v1/namespaces/default/configmaps";
  const PROTOBUF = "application/vnd.kubernetes.protobuf";
  const send = async (method: string, path: string, type: string, body: Uint8Array): Promise<Event | undefined> => {
    events.length = 0;
    const { request } = asked(path, { "content-type": type, accept: type === PROTOBUF ? PROTOBUF : "application/json" }, method);
    const identity = { name: "root", uid: "", groups: ["system:masters"], extra: new Map() };
    await at.api.server.handle({ ...request, identity, body: async () => body });
    return events.find((e) => e.stage === "ResponseComplete");
  };
  const map = (name: string) => ({ kind: "ConfigMap", apiVersion: "v1", metadata: { name }, data: { b: "c" } });
  const schema = kindSchema({ group: "", version: "v1", kind: "ConfigMap" }) as KindSchema;

  test.each([
    ["POST", "", "application/json", "json", (o: object) => Buffer.from(JSON.stringify(o))],
    ["POST", "", "application/yaml", "yaml", (o: object) => Buffer.from(stringify(o))],
    ["POST", "", PROTOBUF, "protobuf", (o: object) => Buffer.from(encodeProtobuf(o as never, schema))],
    ["PATCH", "/applied?fieldManager=m", "application/apply-patch+yaml", "applied", (o: object) => Buffer.from(stringify(o))],
  ] as const)("%s %s as %s", async (method, tail, type, name, encode) => {
    const event = await send(method, `${MAPS}${tail}`, type, encode(map(name)));
    expect(event).toMatchObject({
      objectRef: { resource: "configmaps", namespace: "default", name },
      requestObject: { metadata: { name }, data: { b: "c" } },
      responseObject: { kind: "ConfigMap", metadata: { name }, data: { b: "c" } },
    });
  });

  test("at level Metadata a new object has its name, and no body", async () => {
    const secret = { kind: "Secret", apiVersion: "v1", metadata: { name: "s" }, data: { a: "Yg==" } };
    const event = await send("POST", "/api/v1/namespaces/default/secrets", "application/yaml", Buffer.from(stringify(secret)));
    expect(event).toMatchObject({ level: "Metadata", objectRef: { resource: "secrets", name: "s" } });
    expect(event).not.toHaveProperty("requestObject");
  });
});

test("a request with an invalid token is recorded without a user, by rules for all users only", async () => {
  const events: Event[] = [];
  const write = writeInto(events);
  const rules = `${RULES}- {level: Request, userGroups: ["system:authenticated"]}\n`;
  const at = await openSecureApi({ audit: { policy: parsePolicy(rules, "p"), nowMs: () => Date.now(), write } });
  const code = async (path: string) => (await at.api.server.handle(asked(path, { authorization: "Bearer invented" }).request)).code;
  expect(await code("/api/v1/secrets")).toBe(401);
  expect(await code("/api/v1/nodes")).toBe(401);
  await at.stop();
  expect(events.filter((e) => e.responseStatus?.code === 401)).toMatchObject([
    { stage: "ResponseStarted", user: {}, responseStatus: { code: 401, message: "Authentication failed, attempted: bearer" } },
  ]);
});

test("what policies note about a request is in its event", async () => {
  const events: Event[] = [];
  const write = writeInto(events);
  const at = await openSecureApi({ audit: { policy: parsePolicy(RULES, "p"), nowMs: () => Date.now(), write } });
  const root = at.as("root", ["system:masters"]);
  const group = "/apis/admissionregistration.k8s.io/v1";
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }];
  const auditAnnotations = [{ key: "size", valueExpression: "string(size(object.data))" }];
  const spec = { matchConstraints: { resourceRules }, auditAnnotations };
  await root.json({ method: "POST", path: `${group}/validatingadmissionpolicies`, body: { metadata: { name: "noted.dev" }, spec } });
  const binding = { policyName: "noted.dev", validationActions: ["Deny"] };
  await root.json({ method: "POST", path: `${group}/validatingadmissionpolicybindings`, body: { metadata: { name: "b" }, spec: binding } });
  await root.json({
    method: "POST",
    path: "/api/v1/namespaces/default/configmaps",
    body: { metadata: { name: "a" }, data: { b: "c", d: "e" } },
  });
  await at.stop();
  expect(events.find((e) => e.verb === "create" && e.requestURI.endsWith("configmaps"))?.["annotations"]).toMatchObject({
    "noted.dev/size": "2",
  });
});

test("a full file gets a successor, and a disk that takes nothing loses events, not requests", async () => {
  const measures = new AuditMeasures({ clock: createNodeClock(), log: SILENT });
  const path = join(directory, "audit.log");
  writeFileSync(path, "");
  truncateSync(path, FILE_BYTES_MAX);
  const file = new AuditFile(path, measures);
  file.add("1");
  file.add("2");
  await file.close();
  expect(readdirSync(directory).sort()).toEqual(["audit.log", "audit.log.1"]);
  expect(readFileSync(path, "utf8")).toBe("1\n2\n");

  const lost = new AuditFile(join(directory, "none", "audit.log"), measures);
  lost.add("1");
  lost.add("x".repeat(WAITING_BYTES_MAX));
  await lost.close();
  expect(familiesText(measures.families())).toContain('apiserver_audit_error_total{plugin="log"} 2\n');
});
