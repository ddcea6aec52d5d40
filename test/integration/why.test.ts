import { afterAll, beforeAll, expect, test } from "vitest";
import { httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { until } from "../kit/until.ts";

const MS_MAX = 120_000;
const HEADER = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
const PROFILES = `profiles:
  - schedulerName: plain
  - schedulerName: default-scheduler
    pluginConfig:
      - name: NodeAffinity
        args:
          addedAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms: [{ matchExpressions: [{ key: absent, operator: Exists }] }]
`;

const at = new Workshop();
const dataDir = ["--data-dir", at.path("live")];
afterAll(() => at.close());

beforeAll(async () => {
  at.write("scheduler.yaml", HEADER + PROFILES);
  await at.done(
    "up",
    "--detach",
    "--masters",
    "3",
    "--nodes",
    "1",
    "--ports",
    "auto",
    "--scheduler-config",
    at.path("scheduler.yaml"),
    ...dataDir,
  );
  // The running scheduler does not see this edit.
  at.write("scheduler.yaml", HEADER);
  const client = new RestClient({
    transport: httpsTransport(readKubeconfig(at.path("live/kubeconfig"))),
    clock: createNodeClock(),
    userAgent: "test",
  });
  for (const name of ["default-scheduler", "plain", "foreign"]) {
    const body = { metadata: { name }, spec: { schedulerName: name, containers: [{ name: "c", image: "i" }] } };
    await until("the pod is admitted", () => client.json({ method: "POST", path: "/api/v1/namespaces/default/pods", body }));
  }
  client.close();
}, MS_MAX);

test("why judges a pod by its scheduler's profile", async () => {
  await until("a node fits", async () => (await at.done("why", "pod/plain", ...dataDir)).includes("fits"));
  const refused = await at.done("why", "pod/default-scheduler", ...dataDir);
  expect(refused).toMatch(/node-1 .*\(NodeAffinity\)/);
  expect(refused).not.toContain("fits");
});

test("why gives no verdicts for the pod of another scheduler", async () => {
  const text = await at.done("why", "pod/foreign", ...dataDir);
  expect(text).toContain(`its scheduler "foreign" is not a profile of this cluster's scheduler`);
  expect(text).not.toContain("node-1");
});

test(
  "why gives up without a quorum",
  async () => {
    for (const master of ["m2", "m3"]) await at.run(["kill", master, ...dataDir]);
    const { code, stderr } = await at.run(["why", "pod/plain", ...dataDir], { env: {} });
    expect([code, stderr]).toEqual([4, expect.stringContaining("TE0403")]);
  },
  MS_MAX,
);
