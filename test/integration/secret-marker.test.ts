// Plants markers as a Secret's value, a password and a token, in requests that succeed and in requests that are refused. No marker may
// appear in a file that people share, in a log, or in the arguments of a process that Trimast starts.

import { chmodSync, readdirSync, readFileSync, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { writeAuditedCluster } from "../kit/audited-cluster.ts";
import { Workshop } from "../kit/command-line.ts";
import { findMarkers, findMarkersInFile, MARKERS } from "../kit/markers.ts";
import { missingLinux, missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";

const MS_MAX = 240_000;
const at = new Workshop();
afterAll(() => at.close());

const env = {
  NODE_OPTIONS: `--require ${JSON.stringify(join(import.meta.dirname, "log-arguments.cjs"))}`,
  ARGUMENTS_LOG: at.path("arguments.log"),
  TMPDIR: at.directory,
  API_TOKEN: MARKERS.token,
};
/** The user's own commands are passed on as they were typed, so the arguments of a run that has markers in them are not logged. */
const withOwnArguments = { ...env, NODE_OPTIONS: "" };
const COMMAND_FLAGS = { run: ["--setup", "--service", "--ready", "--check", "--always"], try: ["--before-each", "--check"] };
const findInFolder = (folder: string, pattern = /./): readonly string[] => {
  const files = readdirSync(at.path(folder), { recursive: true, withFileTypes: true }).filter(
    (one) => one.isFile() && pattern.test(one.name),
  );
  expect(files).not.toEqual([]);
  return files.flatMap(({ parentPath, name }) => findMarkersInFile(join(parentPath, name)));
};

const manifest = (more: string): string =>
  `apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {dsn: ${MARKERS.value}, password: ${MARKERS.password}${more}}\n`;
at.write("secret.yaml", manifest(""));
at.write("refused.yaml", manifest(", port: 5432"));
at.write("review.json", JSON.stringify({ apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", spec: { token: MARKERS.token } }));
at.write(
  "requests.sh",
  `set -e
refused() { if "$@"; then echo "not refused: $2"; exit 9; fi; }
kubectl apply -f ${at.path("secret.yaml")}
kubectl patch secret db -p '{"stringData":{"dsn":"x${MARKERS.value}"}}'
refused kubectl apply -f ${at.path("refused.yaml")}
refused kubectl apply --server-side --force-conflicts -f ${at.path("refused.yaml")}
refused kubectl patch secret db -p '{"stringData":{"dsn":"${MARKERS.value}","port":5432}}'
refused kubectl patch secret db --type merge -p '{"data":{"dsn":"${MARKERS.value}!"}}'
refused kubectl patch secret db --type json -p '[{"op":"add","path":"/data","value":"${MARKERS.value}"}]'
echo '{"stringData":{"dsn":"${MARKERS.value}"},"type":1}' | refused kubectl create --raw /api/v1/namespaces/default/secrets -f -
kubectl create --raw /apis/authentication.k8s.io/v1/tokenreviews -f ${at.path("review.json")} >/dev/null
sed 's/"spec":/"status":1,&/' ${at.path("review.json")} | refused kubectl create --raw /apis/authentication.k8s.io/v1/tokenreviews -f -
node -e 'const message = fs.readFileSync(0, "utf8"); console.log(JSON.stringify({ metadata: { name: "failed" }, involvedObject: {}, message }))' <<END | kubectl create --raw /api/v1/namespaces/default/events -f - >/dev/null
$(kubectl apply -f ${at.path("refused.yaml")} 2>&1)
END
SERVER=$(kubectl config view -o 'jsonpath={.clusters[0].cluster.server}')
refused kubectl --kubeconfig /dev/null --server "$SERVER" --insecure-skip-tls-verify --token ${MARKERS.token} get --raw /api/v1/secrets
`,
);

describe.skipIf(lacks(missingLinux(), missingProgram("kubectl"), missingProgram("etcdctl")))("planted secrets", () => {
  test("the search finds a marker in base64 at each alignment", () => {
    const encode = (text: string): string => Buffer.from(text).toString("base64");
    for (const padding of ["", "a", "ab"]) expect(findMarkers(encode(padding + encode(padding + MARKERS.value)))).not.toEqual([]);
  });

  test.for(Object.entries(COMMAND_FLAGS))("the tests know each flag of %s that takes a command", async ([command, flags]) => {
    const { stdout } = await at.run([command, "--help"]);
    expect([...stdout.matchAll(/(--[\w-]+) <(?:name=)?command>/g)].map(([, flag]) => flag)).toEqual(flags);
  });

  test(
    "are not in the recording, the logs, the audit log or the dashboard's feeds of a cluster",
    async () => {
      const config = await writeAuditedCluster(at, { level: "Metadata" });
      at.write(
        "cluster.sh",
        `sh requests.sh 2>client.err || exit 9
for attempt in added exists; do etcdctl --endpoints "$ETCD_ENDPOINTS" user add alice:${MARKERS.password}; done
etcdctl --endpoints "$ETCD_ENDPOINTS" --user alice:${MARKERS.password} get a
mkdir shared
kubectl get --raw /trimast/requests >shared/requests.json
kubectl get --raw /trimast/history >shared/history.json
until grep -qs '"code":401' "$(dirname "$KUBECONFIG")"/m1/audit.log; do sleep 0.1; done
cp "$(dirname "$KUBECONFIG")"/logs/* "$(dirname "$KUBECONFIG")"/m1/audit.log shared
exit 1`,
      );
      const flags = ["--nodes", "0", "--config", config, "--recording", "shared/run.recording.gz"];
      const { code, stdout, stderr } = await at.run(["run", ...flags, "--", "sh", "cluster.sh"], { env, timeoutMs: MS_MAX });
      expect(code, stdout + stderr).toBe(1);

      expect(at.read("client.err"), "the client itself gets the whole message").toContain(MARKERS.value);
      for (const file of ["requests.json", "audit.log"])
        expect(at.read(`shared/${file}`)).toContain("only the client was sent the details");
      expect(at.read("shared/history.json")).toContain('"path":"data.dsn"');
      expect(readdirSync(at.path("shared"))).toEqual(expect.arrayContaining(["run.recording.gz", "m1.log"]));
      expect([...findInFolder("shared"), ...findMarkers(stdout + stderr)]).toEqual([]);
    },
    MS_MAX,
  );

  const TRY = ["try", "--no-controllers", "--nodes", "0", "--quiet", "400ms", "--patience", "1500ms", "--junit", "try/junit.xml"];

  test(
    "are not in the reports and files of try",
    async () => {
      // If its second write fails, this program leaves the Secret and a copy of the password unfinished.
      at.write(
        "operator/program.mjs",
        `import { CONFIG_MAPS, SECRETS, call, reconcileEach } from "${new URL("../planted/kit.mjs", import.meta.url)}";
        const stringData = { dsn: "${MARKERS.value}", pin: "4711", token: process.env.API_TOKEN };
        await reconcileEach(async () => {
          if (await call("GET", SECRETS + "/db")) return;
          await call("POST", SECRETS, { metadata: { name: "db" }, stringData: { pin: "0815" } });
          console.log("writing", stringData.dsn, stringData.token);
          await call("PATCH", SECRETS + "/db", { stringData });
        });`,
      );
      at.write(
        "operator/steps.sh",
        `echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","labels":{"app":"a"}}}' | kubectl create -f -\n`,
      );
      const hooks = COMMAND_FLAGS.try.flatMap((flag) => [flag, `: --password ${MARKERS.password}`]);
      const program = `exec "${process.execPath}" program.mjs --password ${MARKERS.password}`;
      const args = [...TRY, "--steps", "steps.sh", "--only", "write-error", ...hooks, "--", "sh", "-c", program];
      const { code, stdout, stderr } = await at.run(args, { env: withOwnArguments, cwd: "operator", timeoutMs: MS_MAX });
      expect([code, stdout], stderr).toEqual([1, expect.stringMatching(/data\.pin: \(hidden\)\n.*data\.pin: \(another hidden value\)/)]);
      expect(at.read("operator/try/alarms.txt")).toContain("data.token");
      for (const name of readdirSync(at.path("operator/try")).filter((file) => file.endsWith(".json")))
        expect(at.read(`operator/try/${name}`), "not even a digest of the token is saved").not.toContain('"reference"');
      expect(at.read("operator/try/junit.xml")).not.toContain(btoa("4711"));
      // The command for a replay is printed for pasting, so it has the program's arguments as they were typed.
      expect([...findInFolder("operator/try"), ...findMarkers((stdout + stderr).replaceAll(program, ""))]).toEqual([]);

      const [plan] = readdirSync(at.path("operator/try")).filter((file) => file.endsWith(".json"));
      const replay = await at.run(["try", "--plan", `try/${plan}`, "--", "true"], { cwd: "operator" });
      expect([replay.code, replay.stderr]).toEqual([2, expect.stringContaining("pass --before-each again")]);
    },
    MS_MAX,
  );

  test(
    "are not in what try reports about a step whose Secret was refused",
    async () => {
      at.write("step/steps.sh", `kubectl create secret generic db && kubectl apply -f ${at.path("refused.yaml")}\n`);
      const { code, stdout, stderr } = await at.run([...TRY, "--steps", "steps.sh", "--", "kubectl", "get", "configmaps", "--watch"], {
        env,
        cwd: "step",
        timeoutMs: MS_MAX,
      });
      expect([code === 0, stderr]).toEqual([false, expect.stringMatching(/step 1.*\(hidden\)/s)]);
      expect([...findInFolder("step/try"), ...findMarkers(stdout + stderr)]).toEqual([]);
    },
    MS_MAX,
  );

  test(
    "are not in the files of run --chaos",
    async () => {
      at.write("chaos/check.sh", `echo "cannot log in with $API_TOKEN or ${MARKERS.password}"; exit 1`);
      const flags = ["--roles", "store", "--chaos", "1", "--no-recording", "--patience", "1s", "--check", "sh chaos/check.sh"];
      const files = ["-o", "json", "--junit", "chaos/out/junit.xml", "--report", "chaos/out/report.html"];
      const command = ["sh", "-c", "sleep 60", "sh", "--db-password", MARKERS.password];
      const options = { env: withOwnArguments, timeoutMs: MS_MAX };
      const { stdout, stderr } = await at.run(["run", ...flags, ...files, "--", ...command], options);
      expect(at.read("chaos/out/report.html"), stderr).toContain("cannot log in with (hidden) or (hidden)");
      expect([...findInFolder("chaos/out"), ...findMarkers(stdout)]).toEqual([]);
    },
    MS_MAX,
  );

  test(
    "are not in the files of run --chaos if they stand inside its shell commands",
    async () => {
      const commands = {
        "--setup": `: user add root:${MARKERS.password}1`,
        "--service": `worker=sleep 200; : --password ${MARKERS.password}2`,
        "--ready": `: --user 'root:${MARKERS.password} 3'`,
        "--check": `echo "cannot log in as $ETCD_USER"; DB_PASSWORD=${MARKERS.password}4 false`,
        "--always": `sh -c ': --token="${MARKERS.password}5"'`,
      };
      expect(Object.keys(commands)).toEqual(COMMAND_FLAGS.run);
      const flags = ["--roles", "store", "--chaos", "1", "--no-recording", "--patience", "1s", ...Object.entries(commands).flat()];
      const files = ["-o", "json", "--junit", "shell/junit.xml", "--report", "shell/report.html"];
      const options = { env: { ...withOwnArguments, ETCD_USER: `root:${MARKERS.value}` }, timeoutMs: MS_MAX };
      const { stdout, stderr } = await at.run(["run", ...flags, ...files, "--", "sleep", "200"], options);
      expect(at.read("shell/report.html"), stderr).toContain("cannot log in as root:(hidden)");
      expect([...findInFolder("shell"), ...findMarkers(stdout)]).toEqual([]);
    },
    MS_MAX,
  );

  test.skipIf(lacks(missingProgram("kubectl")))(
    "are not in the files of run --chaos if a check prints a Secret, even one that is deleted by the end",
    async () => {
      // Only the first attempt calls kubectl, so that a slow one cannot be the last.
      const read = `kubectl apply -f secret.yaml && kubectl get secret db -o 'jsonpath={.data.dsn}' >stored/value && kubectl delete secret db`;
      at.write("stored/check.sh", `[ -s stored/value ] || { ${read}; }\necho "found $(cat stored/value)"; exit 1`);
      const flags = ["--nodes", "0", "--chaos", "1", "--no-recording", "--patience", "20s", "--check", "sh stored/check.sh"];
      const files = ["-o", "json", "--junit", "stored/out/junit.xml", "--report", "stored/out/report.html"];
      const options = { env: withOwnArguments, timeoutMs: MS_MAX };
      const { stdout, stderr } = await at.run(["run", ...flags, ...files, "--", "sleep", "200"], options);
      expect(at.read("stored/out/report.html"), stderr).toContain("found (hidden)");
      expect([...findInFolder("stored/out"), ...findMarkers(stdout)]).toEqual([]);
    },
    MS_MAX,
  );

  test(
    "and the dashboard's link are in the arguments of no process",
    async () => {
      at.write("bin/xdg-open", `#!/bin/sh\necho "$1" >${at.path("opened")}\n`);
      chmodSync(at.path("bin/xdg-open"), 0o755);
      const withBrowser = { env: { ...env, PATH: `${at.path("bin")}${delimiter}${process.env["PATH"]}` } };
      await at.run(["up", "--detach", "--masters", "1", "--nodes", "0", "--ports", "auto", "--data-dir", at.path("live")], withBrowser);
      const { stdout } = await at.run(["dashboard", "--open", "--data-dir", at.path("live")], withBrowser);
      const credential = /#(\S+)/.exec(stdout)?.[1] ?? "no link was printed";
      await until("the browser is started", () => at.read("opened").endsWith("\n"));
      const page = at.read("opened").trim();
      expect([statSync(page).mode & 0o777, readFileSync(page, "utf8")]).toEqual([0o600, expect.stringContaining(credential)]);

      const started = at.read("arguments.log");
      expect(started).toContain("xdg-open");
      expect(started).not.toContain(credential);
      expect(findMarkers(started)).toEqual([]);
    },
    MS_MAX,
  );
});
