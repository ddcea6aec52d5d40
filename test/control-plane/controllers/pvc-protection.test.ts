// The controller lists pods from the server before it releases a PVC. These tests cover when one list may serve several PVCs.
import { expect, test } from "vitest";
import { pvcProtectionController } from "../../../src/control-plane/controllers/volumeprotection/claims.ts";
import { CLAIM_FINALIZER } from "../../../src/control-plane/controllers/volumeprotection/plan.ts";
import type { ApiObject, Resource } from "../../../src/kube/client/index.ts";
import { LATEST_RELEASE } from "../../../src/kube/meta/index.ts";
import { stored } from "../../kit/stored.ts";
import { violation } from "../../kit/violation.ts";
import { Cache } from "./decisions/scripted.ts";
import { time } from "./objects.ts";

const IN_USE = violation("a PVC in use is released");

/** Starts a controller whose pod cache stays empty. A list returns the pods that the server had when it was requested. */
function startController() {
  const claims = new Cache();
  const pods: { readonly metadata: { readonly namespace: string }; readonly spec: object }[] = [];
  const requests: string[] = [];
  let duringList: (() => void) | undefined;
  const resource = (_: Resource, namespace: string) => ({
    update: async ({ metadata }: ApiObject) => requests.push(`release ${metadata.name}`),
    list: async () => {
      requests.push("list");
      const items = pods.filter(({ metadata }) => metadata.namespace === namespace);
      await new Promise(setImmediate);
      duringList?.();
      return { items };
    },
  });
  const informers = { of: ({ kind }: Resource) => (kind === "Pod" ? new Cache() : claims) };
  const controller = pvcProtectionController.create({ client: { resource }, informers, release: LATEST_RELEASE } as never);
  for (const watch of controller.watches) watch.start(Object.assign(() => {}, { after: () => {} }));
  return {
    addPodUsing: (claimName: string, namespace = "ns"): void => {
      pods.push({ metadata: { namespace }, spec: { nodeName: "n", volumes: [{ name: "v", persistentVolumeClaim: { claimName } }] } });
    },
    deleteClaim: (name: string, namespace = "ns"): void => {
      const claim = stored<ApiObject>({
        metadata: { name, namespace, uid: name, deletionTimestamp: time(0), finalizers: [CLAIM_FINALIZER] },
      });
      claims.lister.set(claim, `${namespace}/${name}`);
      claims.handlers.add?.(claim, false);
    },
    reconcile: async (key: string, during?: () => void): Promise<string[]> => {
      duringList = during;
      await controller.reconcile(key).catch(() => requests.push("retry"));
      return requests.splice(0);
    },
  };
}

test("one list releases all unused PVCs that were deleted before it was requested", async () => {
  const { addPodUsing, deleteClaim, reconcile } = startController();
  addPodUsing("used");
  for (const name of ["a", "b", "used"]) deleteClaim(name);
  expect([await reconcile("ns/a"), await reconcile("ns/b")]).toEqual([["list", "release a"], ["release b"]]);
  expect(await reconcile("ns/used"), IN_USE).toEqual(["list"]);
});

test.each(["during", "after"])("a list does not release a PVC that gets a pod and is deleted %s it", async (when) => {
  const { addPodUsing, deleteClaim, reconcile } = startController();
  const useAndDelete = (): void => {
    addPodUsing("b");
    deleteClaim("b");
  };
  deleteClaim("a");
  expect(await reconcile("ns/a", when === "during" ? useAndDelete : undefined)).toEqual(["list", "release a"]);
  if (when === "after") useAndDelete();
  expect(await reconcile("ns/b"), IN_USE).toEqual(["list"]);
});

test("a list does not release a PVC of another namespace", async () => {
  const { addPodUsing, deleteClaim, reconcile } = startController();
  addPodUsing("b", "other");
  deleteClaim("a");
  deleteClaim("b", "other");
  await reconcile("ns/a");
  expect(await reconcile("other/b"), IN_USE).toEqual(["list"]);
});

test("a failed list releases nothing, and its retry does not use an older list", async () => {
  const { addPodUsing, deleteClaim, reconcile } = startController();
  const fail = (): void => {
    throw new Error("timeout");
  };
  deleteClaim("a");
  await reconcile("ns/a");
  addPodUsing("b");
  deleteClaim("b");
  expect([await reconcile("ns/b", fail), await reconcile("ns/b")], IN_USE).toEqual([["list", "retry"], ["list"]]);
});
