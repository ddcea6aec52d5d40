import { afterAll, beforeAll, expect, test } from "vitest";
import { loopbackTransport, loopbackUser } from "../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../kit/secure-api.ts";
import { loadStaleFacts } from "./stale-facts.ts";
import { KINDS, nameOfKind, prepareStaleWrites } from "./stale-writes.ts";

const factsOf = loadStaleFacts();
/** The recorded release, 1.34, does not serve these kinds. Each is compared with a kind that has the same strategy and subresources. */
const STAND_INS: Readonly<Record<string, string>> = {
  MutatingAdmissionPolicy: "ValidatingAdmissionPolicyBinding",
  MutatingAdmissionPolicyBinding: "ValidatingAdmissionPolicyBinding",
};
/** Only the codes of these refusals are compared, because their wording differs. */
const REWORDED =
  /^(CustomResourceDefinition: created again, DELETE of all with (uid|resourceVersion)|Widget: created again, apply of scale)/;

function expectationOf(write: string, recorded: string): unknown {
  return REWORDED.test(write) ? expect.stringMatching(`^${Number.parseInt(recorded, 10)} `) : recorded;
}

let server: SecureApi;
let play: Awaited<ReturnType<typeof prepareStaleWrites>>;
beforeAll(async () => {
  server = await openSecureApi();
  const identity = loopbackUser("admin", ["system:masters"]);
  play = await prepareStaleWrites(loopbackTransport({ handle: (request) => server.api.server.handle(request), identity }));
});
afterAll(() => server.stop());

test.each(KINDS.map((kind) => [nameOfKind(kind), kind] as const))("writes to a deleted %s end as on kube-apiserver", async (name, kind) => {
  const recorded = Object.entries(factsOf(STAND_INS[name] ?? name));
  expect(recorded).not.toEqual([]);
  expect(await play(kind)).toEqual(
    Object.fromEntries(recorded.map(([write, outcome]) => [write, expectationOf(`${name}: ${write}`, outcome)])),
  );
});
