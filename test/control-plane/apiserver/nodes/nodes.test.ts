// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { makeRequest } from "../../../../src/lib/pki/index.ts";
import { startCluster, type TestCluster } from "../../../../src/testing/cluster/index.ts";
import { askerOf, asNode, podOn, refusalOf } from "./kit.ts";

let cluster: TestCluster;
const NS = "/api/v1/namespaces/default";

beforeAll(async () => {
  cluster = await startCluster();
  const admin = askerOf(cluster.client);
  const make = (path: string, object: object) => admin.request("POST", path, object);
  // Made by a controller in a cluster with loops.
  for (const name of ["default", "worker"])
    await make(`${NS}/serviceaccounts`, { kind: "ServiceAccount", apiVersion: "v1", metadata: { name } });
  for (const name of ["n1", "n2"]) await make("/api/v1/nodes", { kind: "Node", apiVersion: "v1", metadata: { name } });
  for (const name of ["used", "volumes", "other"]) {
    await make(`${NS}/secrets`, { kind: "Secret", apiVersion: "v1", metadata: { name } });
    await make(`${NS}/configmaps`, { kind: "ConfigMap", apiVersion: "v1", metadata: { name } });
  }
  await make(`${NS}/persistentvolumeclaims`, {
    kind: "PersistentVolumeClaim",
    apiVersion: "v1",
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, volumeName: "disk" },
  });
  await make("/api/v1/persistentvolumes", {
    kind: "PersistentVolume",
    apiVersion: "v1",
    metadata: { name: "disk" },
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      claimRef: { namespace: "default", name: "data" },
      csi: { driver: "disks.example", volumeHandle: "1", nodePublishSecretRef: { namespace: "default", name: "volumes" } },
    },
  });
  await make(`${NS}/pods`, podOn("n1", "mine", { secret: "used", configMap: "used", claim: "data", account: "worker" }));
  await make(`${NS}/pods`, podOn("n2", "theirs"));
});
afterAll(() => cluster.stop());

describe("a kubelet reads", () => {
  test.each([
    ["its own Node", "/api/v1/nodes/n1"],
    ["the pods that are bound to it", "/api/v1/pods?fieldSelector=spec.nodeName%3Dn1"],
    ["one of those", `${NS}/pods/mine`],
    ["the secret of its pod", `${NS}/secrets/used`],
    ["the secret with which its pod's volume is mounted", `${NS}/secrets/volumes`],
    ["the config map of its pod", `${NS}/configmaps/used`],
    ["that config map as a list of one", `${NS}/configmaps?fieldSelector=metadata.name%3Dused`],
    ["the claim of its pod", `${NS}/persistentvolumeclaims/data`],
    ["the volume behind it", "/api/v1/persistentvolumes/disk"],
    ["the account of its pod", `${NS}/serviceaccounts/worker`],
    ["services, as every node does", "/api/v1/services"],
  ])("%s", async (_what, path) => {
    await asNode(cluster, "n1").request("GET", path);
  });

  test.each([
    ["another Node", "/api/v1/nodes/n2", "node 'n1' cannot read 'n2', only its own Node object"],
    ["all Nodes", "/api/v1/nodes", "node 'n1' cannot read all nodes, only its own Node object"],
    ["all pods", "/api/v1/pods", "can only list/watch pods with spec.nodeName field selector"],
    ["pods of another node", "/api/v1/pods?fieldSelector=spec.nodeName%3Dn2", "can only list/watch pods with spec.nodeName field selector"],
    ["a pod of another node", `${NS}/pods/theirs`, "no relationship found between node 'n1' and this object"],
    ["a secret that no pod of its uses", `${NS}/secrets/other`, "no relationship found between node 'n1' and this object"],
    ["all secrets", `${NS}/secrets`, "No Object name found"],
    ["secrets of all namespaces", "/api/v1/secrets", "can only read namespaced object of this type"],
    ["all claims", `${NS}/persistentvolumeclaims`, "can only get individual resources of this type"],
    ["deployments", "/apis/apps/v1/deployments", "deployments.apps is forbidden"],
  ])("but not %s", async (_what, path, why) => {
    const error = await refusalOf(asNode(cluster, "n1").request("GET", path));
    expect(error).toMatchObject({ code: 403, message: expect.stringContaining(why) });
  });

  test("nothing more when its pod is gone", async () => {
    await askerOf(cluster.client).request("POST", `${NS}/pods`, podOn("n2", "short", { secret: "other" }));
    await asNode(cluster, "n2").request("GET", `${NS}/secrets/other`);
    await askerOf(cluster.client).request("DELETE", `${NS}/pods/short?gracePeriodSeconds=0`);
    expect(await refusalOf(asNode(cluster, "n2").request("GET", `${NS}/secrets/other`))).toMatchObject({ code: 403 });
  });
});

describe("a kubelet writes", () => {
  test("the status of its own pods, but not their labels", async () => {
    const node = asNode(cluster, "n1");
    const patch = (body: object, pod = "mine") => node.request("PATCH", `${NS}/pods/${pod}/status`, body);
    await patch({ status: { phase: "Running" } });
    expect(await refusalOf(patch({ metadata: { labels: { tier: "front" } } }))).toMatchObject({
      code: 403,
      message: 'pods "mine" is forbidden: node "n1" cannot update labels through pod status',
    });
    expect(await refusalOf(patch({ status: { phase: "Failed" } }, "theirs"))).toMatchObject({
      code: 403,
      message: 'pods "theirs" is forbidden: node "n1" can only update pod status for pods with spec.nodeName set to itself',
    });
  });

  test("its own Node, but neither taints nor labels that draw pods", async () => {
    const node = asNode(cluster, "n1");
    const patch = (body: object, name = "n1") => node.request("PATCH", `/api/v1/nodes/${name}`, body);
    await patch({ metadata: { labels: { "kubernetes.io/arch": "amd64", "example.com/rack": "7" } } });
    expect(await refusalOf(patch({ metadata: { labels: { "node-role.kubernetes.io/control-plane": "" } } }))).toMatchObject({
      message: 'nodes "n1" is forbidden: is not allowed to modify labels: node-role.kubernetes.io/control-plane',
    });
    expect(await refusalOf(patch({ spec: { taints: [{ key: "a", effect: "NoSchedule" }] } }))).toMatchObject({
      message: 'nodes "n1" is forbidden: node "n1" is not allowed to modify taints',
    });
    expect(await refusalOf(patch({ metadata: { labels: { a: "b" } } }, "n2"))).toMatchObject({
      message: 'nodes "n2" is forbidden: node "n1" is not allowed to modify node "n2"',
    });
  });

  test("mirror pods of its own, which refer to nothing in the API", async () => {
    const node = asNode(cluster, "n1");
    const { metadata } = (await askerOf(cluster.client).request("GET", "/api/v1/nodes/n1")) as { metadata: { uid: string } };
    const owner = { apiVersion: "v1", kind: "Node", name: "n1", uid: metadata.uid, controller: true };
    const mirror = (change: { readonly metadata?: object; readonly spec?: object }) => {
      const pod = podOn("n1", "static-n1");
      const own = { annotations: { "kubernetes.io/config.mirror": "abc" }, ownerReferences: [owner] };
      return { ...pod, metadata: { ...pod.metadata, ...own, ...change.metadata }, spec: { ...pod.spec, ...change.spec } };
    };
    const make = (body: object) => node.request("POST", `${NS}/pods`, body);
    await make(mirror({}));
    for (const [change, why] of [
      [{ metadata: { annotations: {} } }, 'pod does not have "kubernetes.io/config.mirror" annotation'],
      [{ spec: { nodeName: "n2" } }, "can only create pods with spec.nodeName set to itself"],
      [{ metadata: { ownerReferences: [] } }, "can only create pods with an owner reference set to itself"],
      [{ metadata: { ownerReferences: [{ ...owner, uid: "x" }] } }, `node n1 UID mismatch: expected x got ${metadata.uid}`],
      [{ spec: { volumes: [{ name: "v", configMap: { name: "used" } }] } }, "can not create pods that reference configmaps"],
    ] as const)
      expect(await refusalOf(make(mirror(change)))).toMatchObject({ code: 403, message: expect.stringContaining(why) });
    await node.request("DELETE", `${NS}/pods/static-n1?gracePeriodSeconds=0`);
    expect(await refusalOf(node.request("DELETE", `${NS}/pods/theirs`))).toMatchObject({
      message: 'pods "theirs" is forbidden: node "n1" can only delete pods with spec.nodeName set to itself',
    });
  });

  test("deletions of its own ResourceSlices, one by one and as a collection", async () => {
    const [node, admin, path] = [asNode(cluster, "n1"), askerOf(cluster.client), "/apis/resource.k8s.io/v1/resourceslices"];
    for (const [name, nodeName] of Object.entries({ first: "n1", second: "n1", theirs: "n2" })) {
      const spec = { driver: "gpu.example", nodeName, pool: { name: nodeName, generation: 1, resourceSliceCount: 2 } };
      await admin.request("POST", path, { metadata: { name }, spec });
    }
    await node.request("DELETE", `${path}/first`);
    await node.request("DELETE", `${path}?fieldSelector=spec.nodeName%3Dn1`);
    for (const tail of ["/theirs", "?fieldSelector=spec.nodeName%3Dn2"])
      expect(await refusalOf(node.request("DELETE", path + tail))).toMatchObject({ code: 403 });
    expect(await admin.request("GET", path)).toMatchObject({ items: [{ metadata: { name: "theirs" } }] });
  });

  test("tokens for its own pods and what they ask for", async () => {
    const node = asNode(cluster, "n1");
    const { metadata } = (await askerOf(cluster.client).request("GET", `${NS}/pods/mine`)) as { metadata: { uid: string } };
    const ask = (spec: object) =>
      node.request("POST", `${NS}/serviceaccounts/worker/token`, {
        kind: "TokenRequest",
        apiVersion: "authentication.k8s.io/v1",
        spec,
      });
    const boundObjectRef = { kind: "Pod", apiVersion: "v1", name: "mine", uid: metadata.uid };
    await ask({ audiences: [], boundObjectRef });
    for (const [spec, why] of [
      [{ audiences: [] }, "node requested token not bound to a pod"],
      [{ audiences: [], boundObjectRef: { ...boundObjectRef, uid: "x" } }, "does not match the UID in record"],
      [{ audiences: ["vault"], boundObjectRef }, 'system:node:n1 is not authorized to request tokens for audience "vault"'],
    ] as const)
      expect(await refusalOf(ask(spec))).toMatchObject({ code: 403, message: expect.stringContaining(why) });
  });

  test("its own Lease, and requests for certificates in its own name", async () => {
    const node = asNode(cluster, "n1");
    const lease = (name: string) =>
      node.request("POST", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases", {
        kind: "Lease",
        apiVersion: "coordination.k8s.io/v1",
        metadata: { name },
      });
    await lease("n1");
    expect(await refusalOf(lease("n2"))).toMatchObject({
      message: 'leases.coordination.k8s.io "n2" is forbidden: can only access node lease with the same name as the requesting node',
    });
    const request = (commonName: string, name: string) =>
      node.request("POST", "/apis/certificates.k8s.io/v1/certificatesigningrequests", {
        kind: "CertificateSigningRequest",
        apiVersion: "certificates.k8s.io/v1",
        metadata: { name },
        spec: {
          request: Buffer.from(makeRequest({ commonName, organizations: ["system:nodes"] }).requestPem).toString("base64"),
          signerName: "kubernetes.io/kube-apiserver-client-kubelet",
          usages: ["digital signature", "client auth"],
        },
      });
    await request("system:node:n1", "own");
    expect(await refusalOf(request("system:node:n2", "foreign"))).toMatchObject({
      message: 'certificatesigningrequests.certificates.k8s.io "foreign" is forbidden: can only create a node CSR with CN=system:node:n1',
    });
  });
});
