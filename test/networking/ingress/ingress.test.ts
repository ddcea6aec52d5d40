import { afterEach, expect, test, vi } from "vitest";
import type { InformerFactory } from "../../../src/kube/client/index.js";
import { RestClient } from "../../../src/kube/client/index.js";
import { seededRandom } from "../../../src/lib/base/index.js";
import { ensureIngressClass, HttpFront, IngressController } from "../../../src/networking/ingress/index.js";
import { type Listener, machineNetwork } from "../../../src/networking/network/index.js";
import { ManualClock, settle } from "../../kube/client/manual-clock.js";
import { ScriptedTransport, silent, status } from "../../kube/client/scripted.js";

afterEach(() => vi.restoreAllMocks());

const GATHER_MS = 50;
const INGRESS = { metadata: { namespace: "ns", name: "web" }, spec: { ingressClassName: "trimast" } };

/** One Ingress, which is there from the start. */
function started(transport: ScriptedTransport) {
  const clock = new ManualClock();
  const informer = {
    lister: { list: () => [INGRESS], get: () => undefined, size: 0 },
    addIndex: () => {},
    addHandlers: ({ add }: { add?(): void }) => {
      add?.();
      return () => {};
    },
  };
  const report = vi.fn();
  const controller = new IngressController({
    ...{ nodeName: "n1", readsSecrets: true, readsGateways: true, report },
    ...{ clock, log: silent, network: machineNetwork(), address: "192.0.2.1", ownAddress: "10.0.0.1", random: seededRandom(1) },
    ownServices: new Map(),
    nodePlace: () => ({ name: "n1", zone: "", hollow: new Set(), machine: new Set() }),
    client: new RestClient({ transport, clock, userAgent: "test/1" }),
    informers: { of: () => informer } as unknown as InformerFactory,
  });
  return { clock, controller, report };
}

test("a controller that is closed while it opens its ports closes them, and reports nothing", async () => {
  let opened = (_: Listener): void => {};
  const open = vi.spyOn(HttpFront.prototype, "open").mockReturnValue(new Promise((resolve) => (opened = resolve)));
  const close = vi.spyOn(HttpFront.prototype, "close");
  const transport = new ScriptedTransport();
  const { clock, controller, report } = started(transport);
  controller.start();
  await clock.advance(GATHER_MS);
  expect(open).toHaveBeenCalledOnce();
  controller.close();
  opened({ port: 80, close: () => {} });
  await settle();
  expect(close).toHaveBeenCalledOnce();
  expect(report).not.toHaveBeenCalled();
});

test("it is no error that another process creates the class first", async () => {
  const [missing, taken] = [status(404, "NotFound"), status(409, "AlreadyExists")];
  const transport = new ScriptedTransport().script(
    { status: 404, body: missing },
    { body: { metadata: {}, items: [] } },
    { status: 409, body: taken },
  );
  await ensureIngressClass(new RestClient({ transport, clock: new ManualClock(), userAgent: "test/1" }));
  expect(transport.requests.map(({ method }) => method)).toEqual(["GET", "GET", "POST"]);
});
