import { expect, test } from "vitest";
import type { Node, PersistentVolume } from "../../../src/kube/api/index.ts";
import { findStrandedClaims } from "../../../src/node/process/drain.ts";
import { getNodeVersion } from "../../../src/operations/observe/api/node-releases.ts";
import { whyNotRestartable } from "../../../src/operations/restart/workers.ts";

const RUN = { "trimast.dev/run": "1" };
test.each([
  ["a worker", "trimast://0.5.0", RUN, "0.5.0", undefined],
  ["a node by hand", "trimast://0.5.0", {}, "0.5.0", "not managed by a worker's systemd service"],
  ["a node on containerd", "containerd://2.0.0", { "trimast.dev/release": "0.5.0" }, "0.5.0", "not managed by a worker's systemd service"],
  ["another kubelet", "containerd://2.0.0", {}, null, "another kubelet"],
])("release and restart of %s", (_, containerRuntimeVersion, annotations, release, why) => {
  const status = { nodeInfo: { containerRuntimeVersion }, conditions: [{ type: "Ready", status: "True" }] };
  const node = { metadata: { annotations }, status } as unknown as Node;
  expect([getNodeVersion(node), whyNotRestartable(node)]).toEqual([release, why && expect.stringContaining(why)]);
});

test.each([
  ["on it", "host", [["a"]], "Bound", true],
  ["on it and on a node that is gone", "host", [["a", "gone"]], "Bound", true],
  ["on another node", "host", [["b"]], "Bound", false],
  ["on either", "host", [["a"], ["b"]], "Bound", false],
  ["in a zone of two nodes", "zone", [["z"]], "Bound", false],
  ["anywhere", "host", [], "Bound", false],
  ["whose PVC is deleted", "host", [["a"]], "Released", false],
])("removing a node, and a volume %s", (_, key, terms, phase, isStranded) => {
  const nodes = ["a", "b"].map((name) => ({ metadata: { name, labels: { host: name, zone: "z" } } }) as unknown as Node);
  const nodeSelectorTerms = terms.map((values) => ({ matchExpressions: [{ key, operator: "In", values }] }));
  const spec = { claimRef: { namespace: "n", name: "c" }, nodeAffinity: { required: { nodeSelectorTerms } } };
  expect(findStrandedClaims("a", nodes, [{ spec, status: { phase } } as unknown as PersistentVolume])).toEqual(isStranded ? ["n/c"] : []);
});
