// Lists every page of docs/ that install.test.ts does not play. test/tidy/documents.test.ts checks that none is forgotten.

export interface Example {
  readonly page: string;
  /** The example is the page's first shell block, unless this gives the beginning of a later one. */
  readonly begins?: string;
  /** The later block counts as the first example, because the one before it only installs something. */
  readonly isFirst?: true;
  /** Examples with the same value share a running cluster. Any other begins in an empty project on its own machine. */
  readonly cluster?: "hollow" | "containers";
  /** The example needs these programs besides kubectl. */
  readonly needs?: readonly string[];
  /** The example presupposes these files. They are executable, and those in `bin` come first on the `PATH`. */
  readonly files?: Readonly<Record<string, string>>;
  /** The page's first YAML block is saved under this name. */
  readonly yaml?: string;
  /** These commands bring about the state in which the example begins. */
  readonly before?: string;
  /** Each key is replaced in the example and its YAML. A key that does not occur there is an error. */
  readonly replace?: Readonly<Record<string, string>>;
  /** These commands check what the example has done. */
  readonly after?: string;
  /** The output of the example and of `after` must match this, and every command must succeed. */
  readonly shows: RegExp;
}

const script = (text: string): string => `#!/bin/sh -e\n${text}\n`;
const pod = (name: string): string =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { containers: [{ name: web, image: "web:1" }] } }`;

/** Without a tag, the node would try to pull the image instead of using the stand-in. */
const STAND_IN = { nginx: "nginx:1" };

const DATABASE_CRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: databases.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Database, plural: databases }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
`;
const DATABASE_OPERATOR = `import { connectCluster, createNodeClock, createNodeLog, createNodeRandom, InformerFactory, isAlreadyExists, RESOURCES } from "trimast/client";

const client = await connectCluster();
const informers = new InformerFactory({ client, clock: createNodeClock(), random: createNodeRandom(), log: createNodeLog({}) });
const add = ({ apiVersion, kind, metadata: { name, namespace, uid } }) =>
  client
    .resource(RESOURCES.configMaps, namespace)
    .create({ metadata: { name, ownerReferences: [{ apiVersion, kind, name, uid }] } })
    .catch((error) => isAlreadyExists(error) || Promise.reject(error));
informers.of({ group: "example.com", version: "v1", kind: "Database", resource: "databases", namespaced: true }).addHandlers({ add });
informers.start();
setInterval(() => {}, 60_000);
`;

export const EXAMPLES: readonly Example[] = [
  {
    page: "nodes/containers.md",
    cluster: "containers",
    replace: STAND_IN,
    shows: /condition met\nthe stand-in has started/,
  },
  { page: "nodes/features.md", cluster: "containers", replace: STAND_IN, shows: /data +Bound .* standard/ },
  {
    page: "nodes/networking.md",
    cluster: "containers",
    needs: ["curl"],
    replace: STAND_IN,
    after: `curl -sS --retry 10 --retry-connrefused "$(trimast open svc/web | grep -o 'http://[^ ]*')"`,
    shows: /http:\/\/.*Welcome to the stand-in/s,
  },
  { page: "nodes/ingress.md", cluster: "containers", needs: ["curl"], replace: STAND_IN, shows: /Welcome to the stand-in/ },
  {
    page: "nodes/images.md",
    cluster: "containers",
    needs: ["buildah"],
    // This buildah has its own storage, so the machine's engines and their images stay untouched.
    replace: { "image build": "image build --engine buildah" },
    files: {
      Dockerfile: 'FROM scratch\nCOPY busybox /busybox\nCMD ["/busybox", "sh", "-c", "echo the shop is open; exec /busybox sleep 3600"]\n',
      "bin/buildah": script(
        'PATH=$(echo "$PATH" | cut -d: -f2-); exec buildah --root "$HOME/storage" --runroot "$HOME/run" --storage-driver vfs "$@"',
      ),
    },
    before: 'cp "$(command -v busybox)" busybox',
    after: "kubectl wait pod/shop --for=condition=Ready --timeout=2m; kubectl logs shop",
    shows: /✓ docker\.io\/library\/shop:1\b.*the shop is open/s,
  },

  {
    page: "kubernetes/api.md",
    cluster: "hollow",
    files: { "app.yaml": pod("web-7957885594-24q7w") },
    shows: /pod\/web-7957885594-24q7w created.*node-1/s,
  },
  {
    page: "store/etcdctl.md",
    cluster: "hollow",
    before: "echo contents | gzip >archive.gz",
    replace: { "10.0.0.1": "127.0.0.1" },
    after: "trimast kv get archive -o value | head -c $(wc -c <archive.gz) | gunzip",
    shows: /IS LEADER.*\nOK\n.*started, m1, .*contents/s,
  },
  {
    page: "store/etcdctl.md",
    begins: "npx trimast kv lease grant",
    cluster: "hollow",
    after: 'trimast kv lease revoke "$ID"; trimast etcdctl get session/a --count-only -w fields',
    shows: /^lease [\da-f]+ granted with TTL\(60s\)\nOK\n.*"Count" : 0/s,
  },
  { page: "operations/monitoring.md", begins: "npx trimast status -o json", cluster: "hollow", needs: ["jq"], shows: /^m[123]\n$/ },
  { page: "setup/troubleshooting.md", cluster: "hollow", shows: /3 of 3 up.*TE0401/s },

  {
    page: "nodes/hollow.md",
    yaml: "stages.yaml",
    replace: { "--hollow 1000": "--hollow 20" },
    after: "until [ $(kubectl get nodes -o name | wc -l) = 35 ]; do sleep 0.5; done; echo 35 nodes",
    shows: /35 nodes\n$/,
  },
  { page: "store/replacing-etcd.md", shows: /^OK\n.*^greeting\nhello\n/ms },
  {
    page: "setup/configuration.md",
    yaml: "cluster.yaml",
    before: "trimast up --detach; trimast kv put old kept",
    after: "head -c 2000000 /dev/zero | trimast kv put big; trimast kv get old",
    shows: /OK\nold\nkept\n$/,
  },
  {
    page: "security/api-settings.md",
    needs: ["curl"],
    yaml: "auth.yaml",
    // No provider runs, so this shows only that the masters accept the file and apply its rule for anonymous requests.
    replace: { "login.example.com": "127.0.0.1:8443" },
    after: "for path in livez version; do curl -s --cacert .trimast/pki/ca.crt https://127.0.0.1:6443/$path; done",
    shows: /ok\{.*"code": ?401/s,
  },
  {
    page: "setup/image.md",
    begins: "docker run",
    isFirst: true,
    // The test's machine stands in for the container. `npm run chaos -- image` builds the image, and plays such a cluster under podman.
    replace: {
      "docker run -d --name cluster -p 127.0.0.1:7443:6443 trimast ": "in_background ",
      "docker exec cluster ": "",
      "127.0.0.1:7443": "127.0.0.1:6443",
      "docker rm --force --volumes cluster": "",
    },
    before: 'in_background() { "$@" >container.log 2>&1 & }',
    shows: /killed.* Ready .*3 of 3 up/s,
  },

  {
    page: "testing/envtest.md",
    // A real suite would need controller-runtime from the internet. test/integration/kube-apiserver.test.ts starts both as envtest does.
    files: { "bin/go": script('for program in etcd kube-apiserver; do "$KUBEBUILDER_ASSETS/$program" --version; done') },
    shows: /etcd Version: .*Kubernetes v1\.37/s,
  },
  {
    page: "testing/ci.md",
    needs: ["helm"],
    files: {
      "e2e.sh": script("kubectl get nodes"),
      "bin/go": script('trimast etcdctl --endpoints "$ETCD_ENDPOINTS" put tested yes'),
      "chart/Chart.yaml": "{ apiVersion: v2, name: app, version: 1.0.0 }",
      "chart/templates/pod.yaml": pod("app"),
    },
    shows: / Ready .*^OK$.*REVISION: 1.*killed.*REVISION: 2/ms,
  },
  {
    page: "testing/ci.md",
    begins: "npx trimast run --chaos",
    files: {
      server: script("exec node node_modules/trimast/examples/counter.mjs Infinity"),
      "works.sh": script("npx trimast kv get counters/a"),
    },
    replace: { "--faults all": "--faults kill-leader" },
    after: "grep '<testsuite' chaos.xml; grep -o -m 1 '<html' chaos.html",
    shows: /kill-leader.*<testsuite .*failures="0".*<html/s,
  },
  { page: "testing/systems.md", shows: /✓ passed.*pause@holder/s },
  {
    page: "testing/try.md",
    files: {
      "config/crd/bases/databases.yaml": DATABASE_CRD,
      "examples/db.yaml": "{ apiVersion: example.com/v1, kind: Database, metadata: { name: db }, spec: { storage: 10Gi } }",
      "operator.mjs": DATABASE_OPERATOR,
      operator: script("exec node operator.mjs"),
    },
    // All plans would take minutes.
    replace: { " -- ./operator": " --only kill -- ./operator" },
    shows: /in step 1 it created configmaps\/default\/db.*1 of 1 plan passed/s,
  },
];

/** These files of this folder read and run the examples of further pages. */
export const RUN_ELSEWHERE: Readonly<Record<string, string>> = {
  "kubernetes/migration.md": "growing.test.ts",
  "libraries/client.md": "install.test.ts",
  "libraries/kv.md": "install.test.ts",
  "libraries/low-level.md": "install.test.ts",
  "libraries/testing.md": "install.test.ts",
  "nodes/joining.md": "real-node.test.ts",
  "operations/across-machines.md": "first-examples.test.ts",
  "operations/masters-by-hand.md": "across-machines.test.ts",
  "setup/install.md": "outgoing.test.ts",
  "store/raft.md": "install.test.ts",
  "testing/faults.md": "outgoing.test.ts",
};

const NO_TASK = "It is a reference, and has no task.";
/** No test runs an example of these pages, for the given reasons. */
export const NOT_RUN: Readonly<Record<string, string>> = {
  "compatibility.md": NO_TASK,
  "kubernetes/operators.md": "Its example needs Knative's manifests and images from the internet.",
  "libraries/driver.md": NO_TASK,
  "libraries/go.md": "Its example needs modules from the internet. The long run `chaos -- examples` follows it.",
  "libraries/overview.md": NO_TASK,
  "libraries/python.md": "Its example needs packages from the internet. The long run `chaos -- examples` follows it.",
  "operations/overview.md": "It begins with a table that leads to the page of each task.",
  "performance.md": NO_TASK,
  "security/outbound.md": NO_TASK,
  "store/scripts.md": "It is a reference, whose rows test/beside/scripts plays.",
  "security/secrets.md": NO_TASK,
  "setup/cli.md": NO_TASK,
  "setup/glossary.md": NO_TASK,
  "store/directory-lock.md": NO_TASK,
  "testing/fault-list.md": NO_TASK,
  "testing/try-in-a-project.md": "Its example needs a clone of the ClusterSecret operator, and its Python packages.",
};
