import { expect, test } from "vitest";
import { freeName } from "../../../src/app/machine/join/node-names.js";
import { requestCertificate } from "../../../src/app/node-process/identity/certificates.js";
import { createNamed } from "../../../src/control-plane/controllers/shared/create.js";
import { RESOURCES } from "../../../src/kube/api/index.js";
import { deleteByName, NotSentError, outcomeOf, RestClient, repeatIfUnknown, TransportError } from "../../../src/kube/client/index.js";
import { utf8Text } from "../../../src/lib/base/index.js";
import { ManualClock } from "./manual-clock.js";
import { type Answer, configMap, ScriptedTransport, status } from "./scripted.js";

const refusal = (code: number, reason: string, more = {}): Answer => ({ status: code, body: { ...status(code, reason), ...more } });
const UNKNOWN = refusal(500, "", { message: "may or may not be stored" });
const EXISTS = refusal(409, "AlreadyExists");
const A = { metadata: { name: "a" } };

function scripted(...answers: readonly Answer[]) {
  const transport = new ScriptedTransport().script(...answers);
  const client = new RestClient({ transport, clock: new ManualClock(), userAgent: "test" });
  const methods = (): string => transport.requests.map(({ method }) => method).join(" ");
  const bodies = (): unknown[] => transport.requests.flatMap(({ body }) => (body ? [JSON.parse(utf8Text(body))] : []));
  return { client, maps: client.resource(RESOURCES.configMaps, "default"), methods, bodies };
}

test.each<[string, string, Answer]>([
  ["409", "notStored", EXISTS],
  ["429", "notStored", refusal(429, "TooManyRequests")],
  ["503 that invites another try", "notStored", refusal(503, "ServiceUnavailable", { details: { retryAfterSeconds: 1 } })],
  ["no connection", "notStored", new NotSentError("EHOSTUNREACH", "no route")],
  ["503 of a proxy", "unknown", refusal(503, "ServiceUnavailable")],
  ["500", "unknown", UNKNOWN],
  ["504", "unknown", refusal(504, "Timeout")],
  ["a reset", "unknown", new TransportError("ECONNRESET", "reset")],
])("after %s a write is %s, and the client alone does not repeat it", async (_, outcome, answer) => {
  const { maps, methods } = scripted(answer);
  expect([await maps.create(A).catch(outcomeOf), methods()]).toEqual([outcome, "POST"]);
});

test.each<[string, readonly Answer[], string]>([
  ["a refusal that follows an unknown outcome is reported as unknown", [UNKNOWN, EXISTS], "may or may not"],
  ["a first refusal is reported as it is", [EXISTS], "AlreadyExists"],
  ["a failing webhook is not called again", [refusal(500, "InternalError")], "InternalError"],
  ["repetitions end", [UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN], "may or may not"],
])("%s", async (_, answers, message) => {
  const { maps, bodies } = scripted(...answers);
  await expect(repeatIfUnknown(() => maps.create(A))).rejects.toThrow(message);
  expect(bodies()).toHaveLength(answers.length);
});

test("a controller takes the object under its name for its own only if the owner is the same", async () => {
  const owned = { body: { metadata: { name: "a", ownerReferences: [{ uid: "mine", controller: true }] } } };
  expect(await createNamed(scripted(UNKNOWN, EXISTS, owned).maps, A, "mine")).toEqual(owned.body);
  await expect(createNamed(scripted(UNKNOWN, EXISTS, owned).maps, A, "other")).rejects.toThrow("may or may not");
});

test("a delete that is repeated spares the object's successor", async () => {
  const { maps, bodies } = scripted({ body: configMap("a", 1) }, UNKNOWN, refusal(409, "Conflict"));
  expect(await deleteByName(maps, "a")).toBe(true);
  expect(bodies()).toMatchObject([{ preconditions: { uid: "uid-a" } }, { preconditions: { uid: "uid-a" } }]);
  expect(await deleteByName(scripted(refusal(404, "NotFound")).maps, "a")).toBe(false);
});

test("a node gets its certificate with one request, although the outcome was unknown", async () => {
  const issued = { body: { ...A, status: { certificate: btoa("PEM") } } };
  const { client, methods, bodies } = scripted(UNKNOWN, EXISTS, issued, issued);
  const wanted = { signerName: "s", names: { commonName: "n" }, purpose: "client auth", waitMs: 60_000 } as const;
  expect((await requestCertificate(client, wanted)).cert).toBe("PEM");
  expect(methods()).toBe("POST POST GET GET");
  expect(bodies()[1]).toEqual(bodies()[0]);
});

test.each([
  ["spares the machine that has taken the name since", { keys: "new", wasRemoved: "true", revokedKeys: "old" }, "GET PATCH GET GET"],
  ["is repeated if the old key still holds", { keys: "old" }, "GET PATCH GET PATCH GET"],
])("freeing a node's name after an unknown outcome %s", async (_, data, expected) => {
  const empty = { body: { metadata: {}, items: [] } };
  const { client, methods } = scripted({ body: { ...A, data: { keys: "old" } } }, UNKNOWN, { body: { ...A, data } }, empty, empty);
  await freeName(client, "n");
  expect(methods()).toBe(expected);
});
