// Tests `trimast try` as a project uses it in CI: with an operator installed by manifests, a webhook on a fixed port, and accepted
// findings.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const SETUP = `kubectl create --validate=false -f - <<EOF
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: op}}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {name: op}
  rules: [{apiGroups: [""], resources: [configmaps, secrets], verbs: [list, watch, create, patch]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: op}
  roleRef: {kind: Role, name: op}
  subjects: [{kind: ServiceAccount, name: op, namespace: default}]
- {apiVersion: v1, kind: Service, metadata: {name: hook}, spec: {selector: {app: op}, ports: [{port: 443, targetPort: hook}]}}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: op}
  spec:
    selector: {matchLabels: {app: op}}
    template:
      metadata: {labels: {app: op}}
      spec:
        serviceAccountName: op
        volumes: [{name: cert, secret: {secretName: serving}}]
        containers:
        - name: op
          image: op
          ports: [{name: hook, containerPort: 9443}]
          env: [{name: OWN, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]
          volumeMounts: [{name: cert, mountPath: /certs}]
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: op}
  webhooks:
  - name: op.example.com
    sideEffects: None
    admissionReviewVersions: [v1]
    objectSelector: {matchLabels: {app: x}}
    clientConfig: {service: {namespace: default, name: hook}}
    rules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE]}]
EOF`;
const STEPS = `echo '{"apiVersion":"v1","kind":"ConfigMap",
"metadata":{"name":"db","labels":{"app":"x"}},"data":{"size":"1"}}' | kubectl create --raw /api/v1/namespaces/default/configmaps -f -`;
/** After a failed write, this operator deletes the Secret before it retries, which its Role forbids. Its webhook port opens late. */
const OPERATOR = `import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { call, putSecret, reconcileEach, SECRETS } from "${new URL("../planted/kit.mjs", import.meta.url)}";
const [cert, key] = ["crt", "key"].map((end) => readFileSync(process.argv[2] + "/tls." + end));
const server = createServer({ cert, key }, async (request, response) => {
  const { request: { uid }, ...review } = JSON.parse(Buffer.concat(await request.toArray()));
  writeFileSync(process.env.TRIMAST_TRY_DIR + "/reviewed", process.env.OWN);
  response.setHeader("content-type", "application/json").end(JSON.stringify({ ...review, response: { uid, allowed: true } }));
});
setTimeout(() => server.listen(9443, "127.0.0.1"), 500);
await reconcileEach(() => putSecret("db", "a").catch(() => call("DELETE", SECRETS + "/db").then(() => putSecret("db", "a"), () => {})));`;
const QUICK = ["--no-controllers", "--nodes", "0", "--quiet", "300ms", "--patience", "1s"];
const WATCHER = ["--", "kubectl", "get", "--raw", "/api/v1/configmaps?watch=true"];

const missingNamespaces = (): string | undefined =>
  spawnSync("unshare", [...(process.getuid?.() === 0 ? [] : ["-r"]), "-n", "ip", "link"]).status === 0 ? undefined : "network namespaces";

let at: Workshop;
beforeAll(() => {
  at = new Workshop();
  for (const [name, text] of Object.entries({ "setup.sh": SETUP, "steps.sh": STEPS, "operator.mjs": OPERATOR })) at.write(name, text);
});
afterAll(() => at.close());

describe.skipIf(lacks(missingProgram("kubectl")))("trimast try in a project", () => {
  test
    .skipIf(lacks(missingNamespaces()))
    .concurrent("finds an RBAC rule that only an error path needs, once, and lets it be accepted", async ({ expect }) => {
      const run = async (...args: readonly string[]) => {
        const { code, stdout } = await at.run(["try", ...args, "-o", "json", "--", process.execPath, "operator.mjs", "/certs"]);
        return { code, ...JSON.parse(stdout) };
      };
      const project = [
        "--setup",
        "setup.sh",
        "--steps",
        "steps.sh",
        "--for",
        "deployment/op",
        "--check",
        "grep default $TRIMAST_TRY_DIR/reviewed",
      ];
      const found = await run(...QUICK, ...project, "--isolate", "--jobs", "auto", "--only", "write-error");
      expect(found, JSON.stringify(found)).toMatchObject({
        code: 1,
        failed: 2,
        partial: true,
        denied: ["delete secrets in namespace default"],
      });
      expect(found.results[0].finding.text).toContain("RBAC denied it: delete secrets");
      expect(found.results.filter((result: object) => "sameAs" in result)).toHaveLength(1);
      at.write("accepted.txt", at.read("try/alarms.txt"));
      const [again, accepted] = await Promise.all([run("--plan", "try/1.json"), run("--plan", "try/2.json", "--accept", "accepted.txt")]);
      expect(again).toMatchObject({ code: 1, partial: false, reference: { fromFile: true } });
      expect(accepted).toMatchObject({ code: 0, accepted: 1 });
    });

  test.concurrent.for([
    ["--invariant", "configmaps.all(c, c.metadata.name != 'db')", 3, /is false.*\n.*trimast replay/],
    ["--check", "echo two machines; false", 3, /--check exited with 1.*\n.*two machines/],
    ["--before-each", "exit 4", 2, /--before-each exited with 4/],
    ["--ignore", "secret:data", 2, /matches no resource/],
    ["--as", "nobody", 2, /nobody is not among the serviceaccounts/],
  ] as const)("gives no verdict if %s fails without faults", async ([flag, value, exit, words], { expect }) => {
    const { code, stderr } = await at.run(["try", ...QUICK, "--steps", "steps.sh", "--out", `out${flag}`, flag, value, ...WATCHER]);
    expect([code, stderr]).toEqual([exit, expect.stringMatching(words)]);
    for (const end of ["log", "recording.gz"]) expect(existsSync(at.path(`out${flag}/without-faults.${end}`))).toBe(exit === 3);
  });

  if (IS_LONG_RUN)
    test.concurrent("names the port of a webhook that the program never opens", async ({ expect }) => {
      at.write("closed/setup.sh", SETUP.replace("sideEffects: None", "sideEffects: None\n    timeoutSeconds: 1"));
      const flags = ["--setup", "closed/setup.sh", "--steps", "steps.sh", "--for", "deployment/op", "--out", "closed"];
      const { code, stderr } = await at.run(["try", ...QUICK, ...flags, "--", "kubectl", "get", "configmaps", "--watch"]);
      expect([code, stderr]).toEqual([3, expect.stringContaining("the program did not open port 9443")]);
    });

  test.concurrent("ends the plan under way at an interruption, and leaves its log", async ({ expect }) => {
    const inFourthRun = "echo >> runs; if [ $(wc -l < runs) -gt 3 ]; then kill -INT $PPID; sleep 600; fi";
    const { stdout } = await at.run(["try", ...QUICK, "--out", "stopped", "--before-each", inFourthRun, ...WATCHER]);
    expect(stdout).toMatch(/partial run: 0 of \d+ plans played \(0 %\)\n +plan 1 was stopped/);
    expect(at.read("stopped/1.log")).toContain("the plan was stopped");
  });
});
