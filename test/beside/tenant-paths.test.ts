import { afterAll, beforeAll, expect, test } from "vitest";
import { loopbackTransport, loopbackUser } from "../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../kit/secure-api.ts";
import { violation } from "../kit/violation.ts";
import { KINDS, nameOfKind } from "./stale-writes.ts";
import { loadTenantFacts } from "./tenant-facts.ts";
import { prepareTenant } from "./tenant-paths.ts";

const succeededOn = loadTenantFacts();
/** A POST to the path of an object is not ordinary, although kube-apiserver accepts it for custom kinds. */
const ORDINARY = /^(?!create .*N$).* \/namespaces\/team\/R(\/N(\/\w+)?)?$/;
const EXCEEDED = violation("a user exceeded their rights");

let server: SecureApi;
let play: Awaited<ReturnType<typeof prepareTenant>>;
beforeAll(async () => {
  server = await openSecureApi();
  const identity = loopbackUser("admin", ["system:masters"]);
  play = await prepareTenant(loopbackTransport({ handle: (request) => server.api.server.handle(request), identity }));
});
afterAll(() => server.stop());

test.each(KINDS.map((kind) => [nameOfKind(kind), kind] as const))(
  "a user of one namespace can do nothing with a %s that kube-apiserver refuses",
  async (name, kind) => {
    const { succeeded, leaked } = await play(kind);
    const allowed = succeededOn(name);
    expect(
      succeeded.filter((request) => !allowed.includes(request)),
      EXCEEDED,
    ).toEqual([]);
    expect(leaked, EXCEEDED).toEqual([]);
    // A server that refused everything would pass too, so the ordinary paths must work as they do there.
    const ordinary = allowed.filter((request) => ORDINARY.test(request));
    expect(ordinary.filter((request) => !succeeded.includes(request))).toEqual([]);
  },
);
