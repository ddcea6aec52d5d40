// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isAlone, isCovered } from "../../../src/control-plane/controllers/servicecidr/plan.ts";
import type { Service, ServiceCIDR } from "../../../src/kube/api/index.ts";
import { RESOURCES } from "../../../src/testing/cluster/index.ts";
import { stored } from "../../kit/stored.ts";
import { until } from "../../kit/until.ts";
import { World } from "./world.ts";

const range = (...cidrs: readonly string[]): ServiceCIDR =>
  stored<ServiceCIDR>({
    apiVersion: "networking.k8s.io/v1",
    kind: "ServiceCIDR",
    metadata: { name: cidrs.join(), uid: "u", resourceVersion: "1", creationTimestamp: "2026-01-01T00:00:00Z" },
    spec: { cidrs },
  });

describe("a range that is deleted", () => {
  test("is not needed where larger ones have all of it", () => {
    expect(isCovered(range("10.1.0.0/24"), [range("10.2.0.0/16"), range("10.1.0.0/16")])).toBe(true);
    expect(isCovered(range("10.1.0.0/24", "fd00::/112"), [range("10.1.0.0/16")])).toBe(false);
    expect(isCovered(range("10.1.0.0/16"), [range("10.1.0.0/24")])).toBe(false);
  });
  test("is needed for addresses that no other one has", () => {
    expect(isAlone(range("10.1.0.0/16"), [range("10.1.0.0/24")], ["10.1.0.9", "10.2.0.1"])).toBe(false);
    expect(isAlone(range("10.1.0.0/16"), [range("10.1.0.0/24")], ["10.1.1.9"])).toBe(true);
  });
});

describe("a further range for services", () => {
  let world: World;
  beforeAll(async () => (world = await World.start(0)));
  afterAll(() => world?.stop());
  const ranges = () => world.cluster.client.resource<ServiceCIDR>(RESOURCES.serviceCidrs);
  const services = () => world.cluster.client.resource<Service>(RESOURCES.services, "default");
  const readiness = async (name: string) => (await ranges().get(name)).status?.conditions?.find(({ type }) => type === "Ready");

  test("gives addresses when it is ready, and stays until no service has one", async () => {
    const create = (name: string) =>
      services().create({ metadata: { name }, spec: { clusterIP: "10.97.0.10", ports: [{ port: 80 }] } } as never);
    await expect(create("early")).rejects.toThrow("the provided network does not match the current range");
    await ranges().create({ metadata: { name: "more" }, spec: { cidrs: ["10.97.0.0/24"] } } as never);
    for (const name of ["more", "kubernetes"]) await until(`${name} is ready`, async () => (await readiness(name))?.status === "True");
    expect((await create("web")).spec.clusterIP).toBe("10.97.0.10");
    await ranges().delete("more");
    await until("it says why it stays", async () => (await readiness("more"))?.reason === "Terminating");
    await services().delete("web");
    await until("it is gone", () => {
      world.pass(250);
      return ranges()
        .get("more")
        .then(
          () => false,
          () => true,
        );
    });
  });
});
