import type { AllowedSkip } from "./skips.ts";

/** Table-driven tests get no limit if their table is itself missing or may grow. */
const ANY = Number.POSITIVE_INFINITY;

/** All that a complete run of `.ci/run` may skip. Any other skip fails it. */
export const ALLOWED_SKIPS: readonly AllowedSkip[] = [
  {
    reason: "needs an etcdctl of 3.",
    why: "Debian, Ubuntu and conda-forge have only older ones, and nothing here builds etcd.",
    files: { "test/oracle/etcd.test.ts": 3, "test/integration/etcdctl-matrix.test.ts": 1 },
  },
  {
    reason: "holds since etcd",
    why: "The same: the real etcd that checks our cases is older than some of them. Trimast itself runs every case.",
    files: { "test/integration/conformance.test.ts": 44 },
  },
  {
    reason: "needs files of Kubernetes' repository",
    why: "They are not copied into this one. A machine that has them runs these tests.",
    files: {
      "test/kube/schema/tables.test.ts": 1,
      "test/control-plane/apiserver/bootstrap/objects.test.ts": 1,
      "test/control-plane/apiserver/discovery/documents.test.ts": ANY,
      "test/control-plane/apiserver/openapi/matrix.test.ts": ANY,
      "test/control-plane/apiserver/paths.test.ts": ANY,
      "test/control-plane/apiserver/printers/tables.test.ts": ANY,
    },
  },
  {
    reason: "no unprivileged user can make user namespaces and read this checkout",
    why: "The checkout may lie in a private home, which a test run must not open to others.",
    files: {
      "test/integration/container-nodes.test.ts": 2,
      "test/integration/containers.test.ts": 1,
      "test/integration/dual-stack.test.ts": 1,
      "test/integration/environments.test.ts": 1,
      "test/integration/images.test.ts": 2,
      "test/integration/services.test.ts": 1,
    },
  },
  {
    reason: "TRIMAST_NODE_PROGRAMS does not name a folder",
    why: "Kubernetes' own kubelet is tried with containerd 2, and Debian 12 has 1.6.",
    files: { "test/integration/real-node.test.ts": 1 },
  },
  { reason: "needs cgroup v1", why: "A kernel runs one version.", files: { "test/integration/node-pods.test.ts": 1 } },
  { reason: "needs a kernel with XFS", why: "The kernel is the machine's.", files: { "test/node/kubelet/disks.test.ts": 1 } },
];
