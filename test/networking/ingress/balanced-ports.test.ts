import { expect, test } from "vitest";
import type { Service } from "../../../src/kube/api/index.ts";
import { balancerAt } from "../../../src/networking/ingress/balanced-ports.ts";

const [HERE, ELSEWHERE] = ["192.0.2.1", "192.0.2.9"];
const service = (ip: string | undefined, spec: object = {}): Service =>
  ({
    metadata: { namespace: "shop", name: "web" },
    spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec },
    status: { loadBalancer: ip === undefined ? {} : { ingress: [{ ip }] } },
  }) as unknown as Service;

test.each([
  ["a balancer has this machine's address", service(HERE), "shop/web"],
  ["a balancer has another address", service(ELSEWHERE), undefined],
  ["a balancer waits for an address", service(undefined), undefined],
  ["its port is another one", service(HERE, { ports: [{ port: 81 }] }), undefined],
  ["its port is one of UDP", service(HERE, { ports: [{ port: 80, protocol: "UDP" }] }), undefined],
  ["it is no balancer any more", service(HERE, { type: "ClusterIP" }), undefined],
])("whose port 80 is: %s", (_, one, owner) => {
  expect(balancerAt([one], 80, [HERE])).toBe(owner);
});
