// Tests `trimast try --for` with `--isolate` on a program that reads its files from the mount paths of its pod.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const PATHS = ["/trimast-test", "/etc/trimast test.conf", "/trimast-test-data"];
const SETUP = `kubectl create --validate=false -f - <<'EOF'
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: op, namespace: shop}}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: op, namespace: shop}
  roleRef: {kind: ClusterRole, name: cluster-admin}
  subjects: [{kind: ServiceAccount, name: op, namespace: shop}]
- {apiVersion: v1, kind: Secret, metadata: {name: keys, namespace: shop}, stringData: {key: first}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {file: loud}}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: op, namespace: shop}
  spec:
    selector: {matchLabels: {app: op}}
    template:
      metadata: {labels: {app: op}}
      spec:
        serviceAccountName: op
        volumes: [{name: keys, secret: {secretName: keys}}, {name: settings, configMap: {name: settings}}, {name: data, emptyDir: {}}]
        containers:
        - name: op
          image: op
          args: ["--name=$(NAME)"]
          env: [{name: NAME, value: seen}]
          volumeMounts:
          - {name: keys, mountPath: ${PATHS[0]}/keys}
          - {name: settings, mountPath: ${PATHS[1]}, subPath: file}
          - {name: data, mountPath: ${PATHS[2]}}
EOF`;
const STEPS = `kubectl -n shop patch secret keys -p '{"stringData":{"key":"second"}}'
until kubectl -n shop get configmap seen-second-loud; do sleep 0.1; done
test ! -e ${PATHS[0]}`;
/** This program uses only the in-cluster configuration. It exits once on purpose, and again whenever a write gets a 5xx response. */
const PROGRAM = `import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
const read = (path) => readFileSync(path, "utf8");
const [namespace, token, ca] = ["namespace", "token", "ca.crt"].map((name) => read("/var/run/secrets/kubernetes.io/serviceaccount/" + name));
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
// The folder of its own root must not lead back into the machine, or emptying /tmp would empty /usr.
if (existsSync(process.env.TMPDIR + "/../../program.mounts/root/usr/bin") || !existsSync(process.env.TMPDIR + "/../../program.mounts/root/usr")) process.exit(7);
const headers = { authorization: "Bearer " + token, "content-type": "application/json" };
const create = (name) => new Promise((done) =>
  request({ host, port, ca, headers, method: "POST", path: "/api/v1/namespaces/" + namespace + "/configmaps" }, (response) =>
    response.resume().statusCode >= 500 ? process.exit(1) : done()).end(JSON.stringify({ metadata: { name } })));
for (let last; ; await sleep(50)) {
  const name = [process.argv[2].slice("--name=".length), read("${PATHS[0]}/keys/key"), read("${PATHS[1]}")].join("-");
  if (name !== last) await create((last = name));
  if (!existsSync("${PATHS[2]}/restarted")) process.exit(writeFileSync("${PATHS[2]}/restarted", ""));
}`;

const missingNamespaces = (): string | undefined =>
  spawnSync("unshare", [...(process.getuid?.() === 0 ? [] : ["-r"]), "-nm", "ip", "link"]).status === 0 ? undefined : "network namespaces";

let at: Workshop;
beforeAll(() => {
  at = new Workshop();
  for (const [name, text] of Object.entries({ "setup.sh": SETUP, "steps.sh": STEPS, "program.mjs": PROGRAM })) at.write(name, text);
});
afterAll(() => at.close());

describe.skipIf(lacks(missingProgram("kubectl"), missingNamespaces()))("trimast try --as-pod", () => {
  const QUICK = ["--no-controllers", "--nodes", "0", "--quiet", "400ms", "--setup", "setup.sh", "--steps", "steps.sh"];

  test("gives volumes, token and arguments as a pod has them, and restarts the program", async ({ expect }) => {
    const flags = ["--for", "deployment/op", "--as-pod", "--isolate", "--only", "write-error", "--jobs", "3"];
    const { code, stdout, stderr } = await at.run(["try", ...QUICK, ...flags, "--", process.execPath, "program.mjs"]);
    expect([code, stdout, stderr]).toEqual([
      0,
      expect.stringMatching(/2 writes.* 3 of 3 plans passed/s),
      expect.not.stringContaining("cannot mount"),
    ]);
    expect(PATHS.filter((path) => existsSync(path))).toEqual([]);
  });

  test("needs a Deployment", async ({ expect }) => {
    expect(await at.run(["try", "--as-pod", "--", "true"])).toMatchObject({ code: 2, stderr: expect.stringContaining("add --for") });
  });
});
