// A recount drops the charges of creations that are under way, so it may happen only when it can free something.
import { expect, test } from "vitest";
import { resourceQuotaRow } from "../../../src/control-plane/controllers/resourcequota/reconcile.ts";

const NOW = "2030-01-01T00:00:00Z";
const metadata = { name: "a", namespace: "n", generation: 1 };
const cpu = (amount: string) => [{ name: "c", resources: { requests: { cpu: amount } } }];
const pod = { metadata, spec: { containers: cpu("1") } };
const running = (amount: string) => ({ ...pod, status: { phase: "Running", containerStatuses: cpu(amount) } });
const service = (spec: object) => ({ metadata, spec: { ports: [{ port: 80 }], ...spec } });
const claim = (spec: object) => ({ metadata, spec: { resources: { requests: { storage: "1Gi" } }, ...spec } });
const QUOTAS = Object.entries({
  pods: { hard: { pods: "2" } },
  cpu: { hard: { cpu: "2" } },
  terminating: { hard: { pods: "2" }, scopes: ["Terminating"] },
  others: { hard: { "services.nodeports": "2", "requests.storage": "2Gi" } },
}).map(([name, spec]) => ({ metadata: { name, namespace: "n" }, spec }));

interface Handlers {
  add(now: object): void;
  update(old: object, now: object): void;
  delete(last: object): void;
}

function recountsAfter(resource: string, old: object | undefined, now: object | undefined): string[] {
  const handlers = new Map<string, Handlers>();
  const of = (kind: { resource: string }) => ({
    lister: { inNamespace: () => QUOTAS },
    addHandlers: (added: Handlers) => handlers.set(kind.resource, added),
  });
  const controller = resourceQuotaRow.create({ informers: { of }, clock: { wallMs: () => Date.parse(NOW) } } as never);
  const recounts: string[] = [];
  const add = (key: string) => void recounts.push(key.replace("n/", ""));
  const enqueue = Object.assign(add, { after: (key: string, ms: number) => add(`${key} in ${Math.round(ms / 1_000)} s`) });
  controller.begin?.(enqueue);
  for (const watch of controller.watches) watch.start(enqueue);
  const { add: create, update, delete: remove } = handlers.get(resource) as Handlers;
  if (now === undefined) remove(old as object);
  else if (old === undefined) create(now);
  else update(old, now);
  return recounts;
}

const leaving = { ...pod, metadata: { ...metadata, generation: 2, deletionTimestamp: NOW, deletionGracePeriodSeconds: 30 } };
test.each([
  ["a pod starts", "pods", pod, running("1"), []],
  ["a pod's resize is done", "pods", running("2"), running("1"), ["cpu"]],
  ["a pod gets a deadline", "pods", pod, { metadata, spec: { ...pod.spec, activeDeadlineSeconds: 5 } }, ["terminating"]],
  ["a pod finishes", "pods", pod, { ...pod, status: { phase: "Succeeded" } }, ["pods", "cpu"]],
  ["a pod's deletion begins", "pods", pod, leaving, ["pods in 30 s", "cpu in 30 s", "terminating in 30 s"]],
  ["a pod is gone", "pods", pod, undefined, ["pods", "cpu", "terminating"]],
  ["a Secret is gone", "secrets", { metadata }, undefined, []],
  ["a Service gets a selector", "services", service({}), service({ selector: { a: "b" } }), []],
  ["a Service gives up its node port", "services", service({ type: "NodePort" }), service({}), ["others"]],
  ["a claim is bound", "persistentvolumeclaims", claim({}), claim({ volumeName: "v" }), []],
  ["a claim is gone", "persistentvolumeclaims", claim({}), undefined, ["others"]],
])("the quotas that are recounted when %s", (_, resource, old, now, recounts) => {
  expect(recountsAfter(resource, old, now)).toEqual(recounts);
});

test("a pod that is first seen during its deletion causes a recount when its grace period ends", () => {
  expect(recountsAfter("pods", undefined, leaving)).toContain("pods in 30 s");
});
