import { expect, test } from "vitest";
import { secretsOfVolume } from "../../../../src/control-plane/apiserver/nodes/references.ts";
import type { PersistentVolume } from "../../../../src/kube/api/index.ts";

// Kubernetes 1.36: VisitPVSecretNames, where "kubeletVisible" is true.
const reference = (name: string, namespace?: string) => ({ name, ...(namespace === undefined ? {} : { namespace }) });
test.each<readonly [string, object, readonly string[]]>([
  ["azureFile", { secretName: "s" }, ["shop/s"]],
  ["azureFile", { secretName: "s", secretNamespace: "n" }, ["n/s"]],
  ["cephfs", { secretRef: reference("s") }, ["shop/s"]],
  ["cephfs", { secretRef: reference("s", "n") }, ["n/s"]],
  ["cinder", { secretRef: reference("s", "n") }, ["n/s"]],
  ["flexVolume", { secretRef: reference("s") }, ["shop/s"]],
  ["rbd", { secretRef: reference("s") }, ["shop/s"]],
  ["scaleIO", { secretRef: reference("s") }, ["shop/s"]],
  ["iscsi", { secretRef: reference("s") }, ["shop/s"]],
  ["storageos", { secretRef: reference("s", "n") }, ["n/s"]],
  ["csi", { nodePublishSecretRef: reference("p", "n"), nodeStageSecretRef: reference("s", "n") }, ["n/p", "n/s"]],
  ["csi", { nodeExpandSecretRef: reference("e", "n") }, ["n/e"]],
  ["csi", { controllerPublishSecretRef: reference("admin", "kube-system"), controllerExpandSecretRef: reference("x", "n") }, []],
  ["csi", { volumeAttributes: { secretRef: "s", secretName: "s" } }, []],
  ["nfs", { server: "s", path: "/" }, []],
])("a node may read for %s %o: %o", (source, fields, expected) => {
  const volume = { spec: { claimRef: { namespace: "shop", name: "data" }, [source]: fields } } as unknown as PersistentVolume;
  expect([...secretsOfVolume(volume)].sort()).toEqual(expected);
});
