import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { InformerFactory } from "../../../src/kube/client/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { NetworkPolicies } from "../../../src/networking/proxy/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

const clock = createNodeClock();
const common = { clock, random: createNodeRandom(), log: createNodeLog({ level: "error" }) };
let api: SecureApi;
beforeAll(async () => {
  api = await openSecureApi({ clock });
});
afterAll(() => api.stop());

test("where nothing can enforce policies, each is told about once", async () => {
  const client = api.as("admin", ["system:masters"]);
  const policies = client.resource(RESOURCES.networkPolicies, "default");
  const create = (name: string) => policies.create({ metadata: { name }, spec: { podSelector: {}, policyTypes: ["Ingress"] } } as never);
  await create("first");
  const informers = new InformerFactory({ client, ...common });
  const told: string[] = [];
  const enforced = new NetworkPolicies({
    ...{ client, ...common, informers, network: machineNetwork(), nodeName: "n1" },
    ...{ table: "test", linkGroup: 1, podRange: "10.244.0.0/24", hasFilter: false },
    unenforced: ({ metadata }) => told.push(metadata.name),
  });
  informers.start();
  try {
    await until("the first one is told", () => told.length > 0);
    await create("second");
    await until("the second one is told", () => told.includes("second"));
    expect(told).toEqual(["first", "second"]);
  } finally {
    enforced.stop();
    await informers.stop();
  }
});
