import { once } from "node:events";
import { Agent, get } from "node:http";
import { text } from "node:stream/consumers";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import type { InformerFactory } from "../../../src/kube/client/index.ts";
import { RestClient } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { Entrances } from "../../../src/networking/ingress/entrances.ts";
import { ensureIngressClass, HttpFront, IngressController } from "../../../src/networking/ingress/index.ts";
import { type Listener, machineNetwork } from "../../../src/networking/network/index.ts";
import { ManualClock, settle } from "../../kube/client/manual-clock.ts";
import { ScriptedTransport, silent, status } from "../../kube/client/scripted.ts";

afterEach(() => vi.restoreAllMocks());

const GATHER_MS = 50;
const INGRESS = { metadata: { namespace: "ns", name: "web" }, spec: { ingressClassName: "trimast" } };

/** One Ingress, which is there from the start. */
function started(transport: ScriptedTransport) {
  const clock = new ManualClock();
  const deleteHandlers: ((last: object) => void)[] = [];
  const informer = {
    lister: { list: () => [INGRESS], get: () => undefined, size: 0 },
    addIndex: () => {},
    addHandlers: ({ add, delete: deleted }: { add?(): void; delete(last: object): void }) => {
      add?.();
      deleteHandlers.push(deleted);
      return () => {};
    },
  };
  const report = vi.fn();
  const controller = new IngressController({
    ...{ nodeName: "n1", readsSecrets: true, readsGateways: true, report },
    ...{ clock, log: silent, network: machineNetwork(), address: "192.0.2.1", ownAddress: "10.0.0.1", random: seededRandom(1) },
    ownServices: new Map(),
    nodeTopology: () => ({ name: "n1", zone: "", hollow: new Set(), machine: new Set() }),
    client: new RestClient({ transport, clock, userAgent: "test/1" }),
    informers: { of: () => informer } as unknown as InformerFactory,
  });
  return { clock, controller, report, deleteHandlers };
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

test("connections to the endpoints of a deleted EndpointSlice are retired, also to terminating ones", async () => {
  vi.spyOn(HttpFront.prototype, "open").mockResolvedValue({ port: 80, close: () => {} });
  const retire = vi.spyOn(HttpFront.prototype, "retire");
  const { clock, controller, deleteHandlers } = started(new ScriptedTransport());
  controller.start();
  await clock.advance(GATHER_MS);
  const endpoints = [{ addresses: ["192.0.2.2"] }, { addresses: ["192.0.2.3"], conditions: { ready: false, serving: true } }];
  for (const deleted of deleteHandlers) deleted({ endpoints });
  controller.close();
  expect(retire.mock.calls).toEqual([[new Set(["192.0.2.2", "192.0.2.3"])]]);
});

test("a kept-alive connection loses its routes when its entrances are closed", async () => {
  const front = new HttpFront({ clock: new ManualClock(), network: machineNetwork() });
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => {
    agent.destroy();
    front.close();
  });
  const served = { isSecure: false, table: new Map(), certificates: new Map() };
  const entrances = new Entrances({
    ...{ front, certificate: () => undefined },
    listen: (_, accept) => machineNetwork().listen({ address: "127.0.0.1", port: 0 }, accept),
    direct: (at) => ({ kind: "refuse", status: 404, text: at === served ? "served" : "not served" }),
  });
  const { open } = await entrances.follow(new Map([[80, served]]));
  const request = async () => text((await once(get({ host: "127.0.0.1", port: open.get(80), agent }), "response"))[0]);
  expect(await request()).toBe("served");
  entrances.close();
  expect(await request()).toBe("not served");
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
