import { expect, test } from "vitest";
import { createNamed } from "../../../src/control-plane/controllers/shared/create.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import {
  deleteByName,
  NotSentError,
  outcomeOf,
  RestClient,
  retryOnUnknownOutcome,
  TransportError,
} from "../../../src/kube/client/index.ts";
import { utf8Text } from "../../../src/lib/base/index.ts";
import { releaseNodeName } from "../../../src/master/machine/join/node-names.ts";
import { setCordon } from "../../../src/node/process/drain.ts";
import { requestCertificate } from "../../../src/node/process/identity/certificates.ts";
import { applyRbac } from "../../../src/node/process/identity/token.ts";
import { ManualClock } from "./manual-clock.ts";
import { type Answer, configMap, ScriptedTransport, status } from "./scripted.ts";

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
  await expect(retryOnUnknownOutcome(() => maps.create(A))).rejects.toThrow(message);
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

const CONFLICT = refusal(409, "Conflict");
const node = (version: number, unschedulable?: true): Answer => ({
  body: { metadata: { name: "a", resourceVersion: `${version}` }, spec: { unschedulable } },
});
test.each<[string, readonly Answer[], boolean | "unknown", readonly string[]]>([
  ["that is there already is not written", [node(1, true)], false, []],
  ["is computed again after a conflict", [node(1), CONFLICT, node(2), node(3, true)], true, ["1", "2"]],
  ["of unknown outcome is repeated on the same version", [node(1), UNKNOWN, node(2, true)], true, ["1", "1"]],
  ["of unknown outcome is recognized when it was stored", [node(1), UNKNOWN, CONFLICT, node(2, true)], true, ["1", "1"]],
  ["of unknown outcome does not undo a later uncordon", [node(1), UNKNOWN, CONFLICT, node(3)], "unknown", ["1", "1"]],
])("a cordon %s", async (_, answers, outcome, versions) => {
  const { client, bodies } = scripted(...answers);
  expect(await setCordon(client, "a", true).catch(outcomeOf)).toBe(outcome);
  expect(bodies()).toEqual(versions.map((resourceVersion) => ({ metadata: { resourceVersion }, spec: { unschedulable: true } })));
});

test("a role for tokens is written only if it differs, and a repetition does not overwrite a later edit", async () => {
  const role = (version: number, rules: readonly string[]): Answer => ({
    body: { metadata: { name: "a", resourceVersion: `${version}` }, rules },
  });
  const apply = async (...answers: readonly Answer[]) => {
    const { client, methods, bodies } = scripted(...answers);
    const outcome = await applyRbac(client, "clusterroles", { ...A, rules: ["wanted"] }).catch(outcomeOf);
    return [outcome, methods(), bodies()];
  };
  expect(await apply(role(1, ["wanted"]))).toEqual([false, "GET", []]);
  expect(await apply(refusal(404, "NotFound"), UNKNOWN, EXISTS, role(1, ["wanted"]))).toMatchObject([true, "GET POST POST GET", [A, A]]);
  const onFirst = { metadata: { resourceVersion: "1" } };
  const edited = await apply(role(1, ["old"]), UNKNOWN, CONFLICT, role(3, ["edited"]));
  expect(edited).toMatchObject(["unknown", "GET PATCH PATCH GET", [onFirst, onFirst]]);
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
  await releaseNodeName(client, "n");
  expect(methods()).toBe(expected);
});
