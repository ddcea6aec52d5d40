import { expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";

test("a pod's status loses the fields of gates that are off, and keeps the rest", async () => {
  const api = await openSecureApi();
  onTestFinished(() => api.stop());
  const client = api.as("root", ["system:masters"]);
  await client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
  const pods = client.resource(RESOURCES.pods, "default");
  const pod = await pods.create({ metadata: { name: "a" }, spec: { containers: [{ name: "c", image: "x" }] } });
  const mount = { name: "v", mountPath: "/v" };
  const volumeMounts = [{ ...mount, volumeStatus: { image: { imageRef: "x" } } }];
  const { status } = await pods.updateStatus({
    ...pod,
    status: {
      ...pod.status,
      containerStatuses: [{ name: "c", image: "x", imageID: "", ready: false, restartCount: 0, volumeMounts }],
      nodeAllocatableResourceClaimStatuses: [{ resourceClaimName: "x", containers: ["c"] }],
    },
  });
  expect([status?.nodeAllocatableResourceClaimStatuses, status?.containerStatuses?.[0]?.volumeMounts]).toEqual([undefined, [mount]]);
});

test("a field that is dropped from a DaemonSet's template is no change", async () => {
  const api = await openSecureApi();
  onTestFinished(() => api.stop());
  const sets = api.as("root", ["system:masters"]).resource(RESOURCES.daemonSets, "default");
  const labels = { app: "a" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "x" }] } };
  const created = await sets.create({ metadata: { name: "a" }, spec: { selector: { matchLabels: labels }, template } });
  const containers = [{ name: "c", image: "x", lifecycle: { stopSignal: "SIGINT" as const } }];
  const changed = { ...created, spec: { ...created.spec, template: { ...template, spec: { containers } } } };
  const { spec, metadata } = await sets.update(changed);
  expect([spec, metadata.generation, metadata.annotations]).toEqual([created.spec, 1, created.metadata.annotations]);
});
