import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hideSecretValues, isStoredSecret, SecretValues, withoutSecretQuery, withoutSecrets } from "../../src/kube/secrets/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";
import { findMarkers, MARKERS } from "../kit/markers.ts";

test("a known value is removed from JSON, and from base64 at any alignment", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "grapheme" }), fc.string({ unit: "grapheme" }), fc.string(), (before, after, inside) => {
      const value = `${MARKERS.value}${inside}"é`;
      const secrets = new SecretValues().addSecretData({ dsn: Buffer.from(value).toString("base64") });
      const text = `${before}${value}${after}`;
      for (const spelling of [text, JSON.stringify(JSON.stringify(text)), Buffer.from(text).toString("base64")]) {
        expect(secrets.occursIn(spelling)).toBe(true);
        expect(findMarkers(secrets.redact(spelling))).toEqual([]);
      }
    }),
  );
});

test.each([
  ['patch: Invalid value: "map[stringData:map[pw:x]]": cannot unmarshal', 'patch: Invalid value: "(hidden)'],
  ['bad: "{\\"data\\":{\\"pw\\":\\"x\\"},\\"kind\\":\\"Secret\\"}"\nnext line', 'bad: "(hidden)\nnext line'],
  ["kubectl create secret generic db --from-literal=a='x y' -n shop", "kubectl create secret generic db --from-literal=a=(hidden) -n shop"],
  ["dial postgres://shop:pw@db:5432/shop", "dial postgres://shop:(hidden)@db:5432/shop"],
  ["Authorization: Bearer abc.def-ghi", "Authorization: Bearer (hidden)"],
  ["host=db password=x user=shop", "host=db password=(hidden) user=shop"],
])("a credential with an unknown value is recognized in %j", (text, redacted) => {
  expect(new SecretValues().redact(text)).toBe(redacted);
  expect(new SecretValues().redact(redacted)).toBe(redacted);
});

test("harmless text stays, and each line of a key is removed", () => {
  const key = "-----BEGIN KEY-----\nAAAABBBBCCCC\nDDDDEEEEFFFF\n-----END KEY-----";
  const secrets = new SecretValues()
    .addSecretData({ namespace: btoa("kube-system"), short: btoa("def"), enabled: btoa("true"), "tls.key": btoa(key) })
    .addEnvironment({ TOKEN_FILE: "/var/run/token", HOME: "/home/somebody" });
  const harmless = "secrets/kube-system/db def true /var/run/token /home/somebody http://db:5432/a@b --from-literal=a=b {kind: ConfigMap}";
  expect(secrets.redact(harmless)).toBe(harmless);
  expect(secrets.redact("0.1 program DDDDEEEEFFFF")).toBe("0.1 program (hidden)");
});

test.each([
  ["etcdctl user add root:PW1 && etcdctl get a:b", "etcdctl user add root:... && etcdctl get a:b"],
  ["etcdctl user add --endpoints h:2379 --interactive=false root:PW1", "etcdctl user add --endpoints h:2379 --interactive=false root:..."],
  ["etcdctl user add root --new-user-password PW1", "etcdctl user add root --new-user-password ..."],
  ["worker=node w.js --password PW1;echo done", "worker=node w.js --password ...;echo done"],
  ["worker=ETCD_USER=root:PW1 node w.js", "worker=ETCD_USER=root:... node w.js"],
  ["DB_PASSWORD=PW1 node w.js", "DB_PASSWORD=... node w.js"],
  ["export DB_PASSWORD='PW1 PW2'; w", "export DB_PASSWORD='...'; w"],
  ["w --user='root:PW1 PW2' --name x", "w --user='root:...' --name x"],
  ["w --password \\\n  PW1", "w --password \\\n  ..."],
  ['sh -c "w --token \\"PW1 PW2\\" | tee log"', 'sh -c "w --token \\"...\\" | tee log"'],
  ["--check=curl -u root:PW1 https://root:PW2@db/", "--check=curl -u root:... https://root:...@db/"],
  ["w --password '$PW1'", "w --password '...'"],
  ["echo it's --password PW1", "echo it's --password ..."],
  [`w --password "$PW" --token $(cat file) --user "root:\${PW}"`, undefined],
  ["curl -uroot:PW1 -su root:PW2 --db-pass=PW3 --secret-key PW4", "curl -uroot:... -su root:... --db-pass=... --secret-key ..."],
  ["KEY=jobs/1 docker run -u 1000:1000 psql --no-password -h db; date -u +%H:%M", undefined],
  ["keys=w --user root --password-file f --prefix a:b", undefined],
])("the words of the shell command %j are searched as arguments", (command, shown = command) => {
  expect(withoutSecrets(["sh", "-c", command])).toEqual(["sh", "-c", shown]);
});

test.each([
  [
    "curl -H 'Authorization: Bearer abcdefghi' 'http://a/?token=PW1&b=c'",
    "curl -H 'Authorization: Bearer (hidden)' 'http://a/?token=(hidden)&b=c'",
  ],
  [
    `curl -H 'Authorization: Basic abcdefghi' -d '{"password":"PW1"}'`,
    `curl -H 'Authorization: Basic (hidden)' -d '{"password":"(hidden)"}'`,
  ],
  [
    "w --from-literal=a=PW1 --set a=1,db.password=PW2 from-the-environment",
    "w --from-literal=a=(hidden) --set a=1,db.password=(hidden) (hidden)",
  ],
  ["npm test && go run main.go", undefined],
  [`w --password "\${PW:?unset}" --from-literal=a="$PW" "http://a:$PW@b/?token=$PW" "{\\"password\\":\\"$PW\\"}"`, undefined],
])("the command %j is saved without secrets, and otherwise so that it runs again", (command, saved = command) => {
  const secrets = new SecretValues().addEnvironment({ DB_PASSWORD: "test", CACHE_KEY: "main", API_TOKEN: "from-the-environment" });
  expect(secrets.redactShellCommand(command)).toBe(saved);
});

test("a password is found in output, whatever its length and wherever it was given", () => {
  const env = { ETCD_USER: "root:four", USER: "ann", DB_PASSWORD: "x", PW: "indirect", KEY_COUNT: "1" };
  const secrets = new SecretValues()
    .addEnvironment(env)
    .addArguments(["--check", `w --password 'a b' --token "$PW"`], env)
    .addSecretData({ pin: btoa("4711") });
  expect(secrets.redact(`root:four x, "a b" indirect 4711 ${btoa("4711")} OTHER_USER=bob:unknown`)).toBe(
    'root:(hidden) (hidden), "(hidden)" (hidden) (hidden) (hidden) OTHER_USER=bob:(hidden)',
  );
  const harmless = "ann root 1 fourth four-a ns/four exit 47110";
  expect(secrets.redact(harmless)).toBe(harmless);
});

test("a Secret keeps its keys and labels, and loses its values and annotations", () => {
  const secret = { metadata: { labels: { a: "b" }, annotations: { copy: "x" } }, type: "Opaque", data: { "a.b": "x" } };
  const hidden = { metadata: { labels: { a: "b" }, annotations: { copy: "(hidden)" } }, type: "Opaque", data: { "a.b": "(hidden)" } };
  expect([hideSecretValues(secret), hideSecretValues("x", "data.a"), hideSecretValues("x", "type")]).toEqual([hidden, "(hidden)", "x"]);
});

test.each([
  ["/registry/secrets/a/b", "k8s:enc:aescbc", true],
  ["/kubernetes.io/secrets/a/b", "k8s\0\n\f\n\x02v1\x12\x06Secret\x12", true],
  ["/other/secrets/a/b", '{"kind":"Secret","apiVersion":"v1","metadata":{}}', true],
  ["/registry/configmaps/secrets/b", '{"kind":"ConfigMap","apiVersion":"v1"}', false],
])("a Secret in the store is recognized under any prefix: %s", (key, value, isSecret) => {
  expect(isStoredSecret(utf8(key), utf8(value))).toBe(isSecret);
});

test("a URL loses the command of an exec, and a token", () => {
  expect(withoutSecretQuery("/pods/a/exec?command=mysql&command=-px", { subresource: "exec" })).toBe("/pods/a/exec");
  expect(withoutSecretQuery("/pods?limit=1&access_token=x&watch=1", { subresource: "" })).toBe(
    "/pods?limit=1&access_token=(hidden)&watch=1",
  );
});
