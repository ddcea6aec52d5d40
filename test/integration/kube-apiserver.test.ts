import { execFileSync } from "node:child_process";
import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import { chmodSync, existsSync, readdirSync } from "node:fs";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { FLAGS } from "../../src/compat/apiserver-flags/index.ts";
import { TokenKey } from "../../src/control-plane/apiserver/tokens/index.ts";
import { utf8, utf8Text } from "../../src/lib/base/index.ts";
import { rangeRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { TestCa } from "../kit/certificates.ts";
import { Workshop } from "../kit/command-line.ts";
import { type Caller, call, Launched } from "../kit/envtest.ts";
import { TestIssuer } from "../kit/issuer.ts";
import { missingIpv6, missingLinux, missingProgram, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { serveWebhook } from "../kit/webhook.ts";

const UPSTREAM = ".clients/control-plane/bin/kube-apiserver";
const NAMESPACES = "/api/v1/namespaces";
const SELF = "POST /apis/authentication.k8s.io/v1/selfsubjectreviews";
const READY = "ready to serve client requests";

describe.skipIf(lacks(missingLinux()))("in envtest's place", () => {
  let [shop, ca] = [] as unknown as [Workshop, TestCa];
  let [assets, storeUrl] = ["", ""];
  let store: Launched;
  let admin: Caller;
  const ends: (() => unknown)[] = [];

  async function startStore(program: string, name: string): Promise<[Launched, string]> {
    const [url, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
    const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peer}`];
    const started = new Launched(program, [`--data-dir=${shop.path(name)}`, ...urls]);
    await started.logs(READY);
    return [started, url];
  }
  beforeAll(async () => {
    [shop, ca] = [new Workshop(), new TestCa()];
    assets = (await shop.done("envtest", "--dir", "it's assets")).trim();
    [store, storeUrl] = await startStore(`${assets}/etcd`, "store");
    const { certPem, keyPem } = ca.issue("admin", { organizations: ["system:masters"] });
    admin = { cert: certPem, key: keyPem };
    ca.issue("signer");
  });
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });
  afterAll(async () => {
    await store.stop();
    await shop.close();
    ca.remove();
  });

  /** Each server has its own prefix in the one store. */
  const required = (port: number): string[] => [
    ...["--bind-address=127.0.0.1", `--secure-port=${port}`, `--cert-dir=${shop.path(`certs-${port}`)}`, `--client-ca-file=${ca.caFile}`],
    ...[
      `--etcd-prefix=/of-${port}`,
      "--service-account-issuer=https://issuer.test",
      `--service-account-signing-key-file=${ca.directory}/signer.key`,
    ],
  ];
  async function serve(flags: readonly string[], { env = {}, url = storeUrl } = {}) {
    const [port = 0] = await freePorts(1);
    const server = new Launched(`${assets}/kube-apiserver`, [...required(port), `--etcd-servers=${url}`, ...flags], env);
    ends.push(() => server.stop());
    await server.logs("serving securely");
    const trusted = shop.read(`certs-${port}/apiserver.crt`);
    const as = (caller: Caller, line: string, body?: object) => call(port, { ca: trusted, ...caller }, line, body);
    const create = async (path: string, body: object) => {
      const reply = await as(admin, `POST ${path}`, body);
      expect(reply, JSON.stringify(reply.body)).toMatchObject({ code: 201 });
      return reply.body;
    };
    const who = async (caller: Caller) => (await as(caller, SELF, {})).body.status?.userInfo;
    return { server, port, as, create, who, get: (path: string) => as(admin, `GET ${path}`) };
  }
  const bearer = (token: string): Caller => ({ headers: { authorization: `Bearer ${token}` } });
  const pod = (name: string, container = {}, spec = {}) => ({
    metadata: { name },
    spec: { ...spec, containers: [{ name: "c", image: "i", ...container }] },
  });
  const kubeconfigOf = ({ url, caBundle }: { url: string; caBundle: string }): string =>
    JSON.stringify({
      clusters: [{ name: "c", cluster: { server: url, "certificate-authority-data": caBundle } }],
      users: [{ name: "u", user: {} }],
      contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
      "current-context": "x",
    });

  test("the folder can be made again and concurrently, and other files stay", async () => {
    shop.write("path/kubectl", '#!/bin/sh\necho "kubectl $1"\n');
    chmodSync(shop.path("path/kubectl"), 0o755);
    const env = { XDG_CACHE_HOME: shop.path("cache"), PATH: shop.path("path") };
    const runs = await Promise.all([1, 2, 3].map(() => shop.run(["envtest"], { env })));
    const folder = runs[0]?.stdout.trim() ?? "";
    expect(runs).toEqual(Array(3).fill({ code: 0, stdout: `${folder}\n`, stderr: "" }));
    expect([folder.startsWith(shop.path("cache")), readdirSync(folder).sort()]).toEqual([true, ["etcd", "kube-apiserver", "kubectl"]]);
    const run = (name: string) => execFileSync(`${folder}/${name}`, ["--version"], { encoding: "utf8" });
    expect([run("kubectl"), run("kube-apiserver")]).toEqual(["kubectl --version\n", "Kubernetes v1.37.0\n"]);
    // The generated kubectl launcher must not be mistaken for a real kubectl on the PATH.
    expect((await shop.run(["envtest"], { env: { ...env, PATH: folder } })).stderr).toContain("no kubectl on the PATH");

    shop.write("theirs/kube-apiserver", "a binary");
    expect(await shop.run(["envtest", "--dir", "theirs"])).toMatchObject({ code: 2, stdout: "" });
    expect([readdirSync(shop.path("theirs")), shop.read("theirs/kube-apiserver")]).toEqual([["kube-apiserver"], "a binary"]);
  });

  test("the defaults are kube-apiserver's, no controller runs, and SIGTERM ends it", async () => {
    const { server, port, as, create, get, who } = await serve(["--profiling=false", "--disable-admission-plugins=ServiceAccount"]);
    expect(server.output).toMatch(/flag has no effect flag=--profiling instead=/);
    const { certPem: cert, keyPem: key } = ca.issue("anybody");
    expect([(await as({ cert, key }, `GET ${NAMESPACES}`)).code, (await as({}, "GET /version")).code]).toEqual([200, 401]);
    expect((await get(`${NAMESPACES}/default/services/kubernetes`)).body.spec.clusterIP).toBe("10.0.0.1");
    const privileged = await as(admin, `POST ${NAMESPACES}/default/pods`, pod("p", { securityContext: { privileged: true } }));
    expect(privileged.body.message).toBe(
      'Pod "p" is invalid: spec.containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy',
    );
    const data = { "token-id": "abcdef", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true" };
    const secret = { metadata: { name: "bootstrap-token-abcdef" }, type: "bootstrap.kubernetes.io/token", stringData: data };
    await create(`${NAMESPACES}/kube-system/secrets`, secret);
    expect(await who(bearer("abcdef.0123456789abcdef"))).toBeUndefined();
    expect((await get("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/trimast-controllers")).code).toBe(404);

    const etcd = new RemoteEtcd({ endpoints: [storeUrl] });
    ends.push(() => etcd.close());
    const { kvs } = await etcd.range({}, rangeRequest({ key: utf8("/"), rangeEnd: utf8("0"), keysOnly: true }));
    const keys = kvs.map((kv) => utf8Text(kv.key));
    expect([keys.includes(`/of-${port}/namespaces/default`), keys.filter((one) => !one.startsWith("/of-"))]).toEqual([true, []]);
    expect(await server.stop()).toBe(0);
  });

  test("the flags of authentication and authorization have their effects", async () => {
    const proxies = new TestCa("proxies");
    const issuer = await TestIssuer.start(ca.issue("issuer"));
    const hook = await serveWebhook(({ body }) => {
      const { token, user } = body["spec"] as { token?: string; user?: string };
      return {
        ...body,
        status: token ? { authenticated: token === "hooked", user: { username: "of-hook" } } : { allowed: user === "jane" },
      };
    });
    ends.push(() => Promise.all([proxies.remove(), issuer.stop(), hook.stop()]));
    const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs1", format: "pem" });
    const [earlier, hookFile] = [ca.issue("earlier"), ca.write("hook", kubeconfigOf(hook))];
    const { as, create, get, who } = await serve([
      ...["--authorization-mode=AlwaysDeny,RBAC,Webhook", `--authorization-webhook-config-file=${hookFile}`, "--anonymous-auth=false"],
      ...[`--token-auth-file=${ca.write("tokens", 'secret,jane,7,"a,b"\n')}`, `--authentication-token-webhook-config-file=${hookFile}`],
      ...[
        `--oidc-issuer-url=${issuer.url}`,
        "--oidc-client-id=trimast",
        `--oidc-ca-file=${ca.caFile}`,
        "--oidc-signing-algs=ES256",
        "--oidc-required-claim=hd=x",
      ],
      ...[`--requestheader-client-ca-file=${proxies.caFile}`, "--requestheader-username-headers=X-Remote-User"],
      ...[
        `--service-account-signing-key-file=${ca.write("rsa", rsa)}`,
        `--service-account-key-file=${earlier.certFile}`,
        "--api-audiences=api",
      ],
      ...["--service-account-issuer=earlier", "--service-account-max-token-expiration=1h"],
    ]);
    expect(await who(bearer("secret"))).toEqual({ username: "jane", uid: "7", groups: ["a", "b", "system:authenticated"] });
    expect((await who(bearer("hooked"))).username).toBe("of-hook");
    const codes = await Promise.all([bearer("secret"), bearer("hooked"), {}].map(async (one) => (await as(one, `GET ${NAMESPACES}`)).code));
    expect(codes).toEqual([200, 403, 401]);
    expect(new Set(hook.asked.map(({ body }) => String(body["apiVersion"]).split("/")[1]))).toEqual(new Set(["v1beta1"]));
    expect((await who(bearer(issuer.token({ sub: "joe", hd: "x" })))).username).toBe(`${issuer.url}#joe`);
    expect(await who(bearer(issuer.token({ sub: "joe" })))).toBeUndefined();

    const proxy = proxies.issue("any-proxy");
    const headers = { "x-remote-user": "behind", "x-remote-group": "system:masters" };
    expect(await who({ cert: proxy.certPem, key: proxy.keyPem, headers })).toEqual({
      username: "behind",
      groups: ["system:authenticated"],
    });
    expect((await who({ ...admin, headers })).username).toBe("admin");

    await create(`${NAMESPACES}/default/serviceaccounts`, { metadata: { name: "sa" } });
    const { token } = (await create(`${NAMESPACES}/default/serviceaccounts/sa/token`, { spec: { expirationSeconds: 7_200 } })).status;
    const claims = JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString());
    expect([claims.iss, claims.aud, claims.exp - claims.iat]).toEqual(["https://issuer.test", ["api"], 3_600]);
    const review = await create("/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token } });
    expect(review.status).toMatchObject({ authenticated: true, audiences: ["api"] });
    const signed = (iss: string) => bearer(new TokenKey(earlier.keyPem).sign({ ...claims, iss }));
    expect([(await who(signed("earlier")))?.username, await who(signed("other"))]).toEqual(["system:serviceaccount:default:sa", undefined]);
    expect((await get("/.well-known/openid-configuration")).body.id_token_signing_alg_values_supported).toEqual(["ES256", "RS256"]);
  });

  test("the flags of services, admission, audit, encryption and TLS have their effects", async () => {
    const policy = ca.write("policy", JSON.stringify({ apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata" }] }));
    const providers = [{ aescbc: { keys: [{ name: "k", secret: Buffer.alloc(32, 1).toString("base64") }] } }];
    const encryption = {
      apiVersion: "apiserver.config.k8s.io/v1",
      kind: "EncryptionConfiguration",
      resources: [{ resources: ["secrets"], providers }],
    };
    const { server, port, as, create } = await serve([
      ...["--service-cluster-ip-range=192.0.2.0/28,2001:db8::/120", "--service-node-port-range=40000-40000", "--allow-privileged"],
      ...["--admission-control=DefaultTolerationSeconds,AlwaysPullImages", "--default-unreachable-toleration-seconds=5"],
      ...[`--audit-policy-file=${policy}`, `--audit-log-path=${shop.path("logs/audit")}`, "--tls-min-version=VersionTLS13"],
      ...[
        "--etcd-prefix=registry",
        `--encryption-provider-config=${ca.write("encryption", JSON.stringify(encryption))}`,
        "--shutdown-delay-duration=1h",
      ],
    ]);
    const spec = { type: "NodePort", ipFamilyPolicy: "RequireDualStack", ports: [{ port: 80 }] };
    expect((await create(`${NAMESPACES}/default/services`, { metadata: { name: "s" }, spec })).spec).toMatchObject({
      clusterIPs: [expect.stringContaining("192.0.2."), expect.stringContaining("2001:db8::")],
      ports: [{ nodePort: 40_000 }],
    });
    expect(
      (await create(`${NAMESPACES}/default/pods`, pod("p", { image: "i:1", securityContext: { privileged: true } }))).spec,
    ).toMatchObject({
      containers: [{ imagePullPolicy: "Always" }],
      tolerations: [{ tolerationSeconds: 300 }, { tolerationSeconds: 5 }],
    });
    await create(`${NAMESPACES}/default/secrets`, { metadata: { name: "s" } });
    const etcd = new RemoteEtcd({ endpoints: [storeUrl] });
    ends.push(() => etcd.close());
    const { kvs } = await etcd.range({}, rangeRequest({ key: utf8("/registry/secrets/default/s") }));
    expect(Buffer.from(kvs[0]?.value ?? []).toString("latin1")).toMatch(/^k8s:enc:aescbc:v1:k:/);
    await expect(as({ ...admin, maxVersion: "TLSv1.2" }, "GET /version")).rejects.toThrow();

    const renewed = ca.issue("renewed");
    shop.write(`certs-${port}/apiserver.key`, renewed.keyPem);
    shop.write(`certs-${port}/apiserver.crt`, renewed.certPem);
    const trusting = { ...admin, ca: ca.ca.certPem };
    await until("the new certificate is served", () => as(trusting, "GET /readyz"));
    await until("the write is audited", () => shop.read("logs/audit").includes(`"requestURI":"${NAMESPACES}/default/secrets"`));
    const stopped = server.stop();
    await until("/readyz fails while requests are served", async () => (await as(trusting, "GET /readyz")).code === 500);
    // A second signal ends it without the delay.
    await Promise.all([stopped, server.stop()]);
  });

  test.skipIf(lacks(missingIpv6()))("0.0.0.0 includes IPv6, and IPv4 clients keep their address in the audit log", async () => {
    const policy = ca.write("policy", JSON.stringify({ apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata" }] }));
    const { as } = await serve(["--bind-address=0.0.0.0", `--audit-policy-file=${policy}`, `--audit-log-path=${shop.path("wildcard")}`]);
    for (const [at, host] of ["::1", "127.0.0.1"].entries()) {
      const path = `${NAMESPACES}/absent-${at}`;
      expect((await as({ ...admin, host, servername: "localhost" }, `GET ${path}`)).code).toBe(404);
      const event = await until("it is audited", () =>
        shop
          .read("wildcard")
          .split("\n")
          .find((line) => line.includes(path)),
      );
      expect(event).toContain(`"sourceIPs":["${host}"]`);
    }
  });

  test.skipIf(lacks(missingIpv6()))("0.0.0.0 stays IPv4 with anonymous access, and :: serves both", async () => {
    const overIpv6 = { host: "::1", servername: "localhost" };
    const narrow = await serve(["--bind-address=0.0.0.0", "--authorization-mode=RBAC"]);
    await expect(narrow.as(overIpv6, "GET /version")).rejects.toThrow("ECONNREFUSED");
    await narrow.server.logs("serves both");
    const wide = await serve(["--bind-address=::", "--authorization-mode=RBAC"]);
    for (const caller of [admin, { ...admin, ...overIpv6 }]) expect((await wide.as(caller, "GET /version")).code).toBe(200);
  });

  test("TRIMAST_CONTROLLERS collects garbage, and namespaces go with their PVCs and their pods on nodes", async () => {
    const env = { TRIMAST_CONTROLLERS: "garbage-collector,namespace" };
    const { as, create, get, server } = await serve(["--authorization-mode=AlwaysDeny", "--disable-admission-plugins=ServiceAccount"], {
      env,
    });
    const here = `${NAMESPACES}/n`;
    await create(NAMESPACES, { metadata: { name: "n" } });
    const { uid } = (await create(`${here}/configmaps`, { metadata: { name: "owner" } })).metadata;
    await create(`${here}/secrets`, {
      metadata: { name: "owned", ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }] },
    });
    await as(admin, `DELETE ${here}/configmaps/owner`);
    await until("the dependent is gone", async () => (await get(`${here}/secrets/owned`)).code === 404);

    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await create(`${here}/persistentvolumeclaims`, { metadata: { name: "data" }, spec: claim });
    const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
    await create(`${here}/pods`, pod("p", {}, { nodeName: "n1", terminationGracePeriodSeconds: 3_600, volumes }));
    await as(admin, `DELETE ${here}`);
    await until("the namespace is gone", async () => (await get(here)).code === 404);
    expect(await server.stop()).toBe(0);
  });

  test("wrong settings are refused before a file is written", async () => {
    const [port = 0] = await freePorts(1);
    const otherKey = createPrivateKey(ca.issue("other").keyPem).export({ type: "pkcs8", format: "pem" });
    const cases: readonly (readonly [flags: string, why: string, controllers?: string])[] = [
      ["--v=1", 'there is no controller "gc"', "namespace,gc"],
      ["--authorization-mode=ABAC", "ABAC is not supported"],
      ["--enable-admission-plugins=Nothing", 'plugin "Nothing" is unknown'],
      [`--token-auth-file=${ca.write("short", "token,user\n")}`, "line 1: expected token,user,uid"],
      [`--tls-cert-file=${ca.caFile} --tls-private-key-file=${ca.write("other", otherKey)}`, "is not the PEM key of"],
      [`--requestheader-client-ca-file=${ca.caFile}`, "overlap"],
      [`--service-account-key-file=${shop.path("none")}`, "--service-account-key-file: ENOENT"],
    ];
    for (const [flags, why, controllers = ""] of cases) {
      const args = ["kube-apiserver", ...required(port), `--etcd-servers=${storeUrl}`, ...flags.split(" ")];
      expect(await shop.run(args, { env: { TRIMAST_CONTROLLERS: controllers } })).toMatchObject({
        code: 2,
        stderr: expect.stringContaining(why),
      });
    }
    expect(existsSync(shop.path(`certs-${port}`))).toBe(false);
  });

  test.skipIf(lacks(missingProgram("etcd")))("it runs on etcd, and stops although etcd has gone first", async () => {
    const [etcd, url] = await startStore("etcd", "real");
    ends.push(() => etcd.stop());
    const { as, create, get, server } = await serve([], { url, env: { TRIMAST_CONTROLLERS: "namespace" } });
    await create(NAMESPACES, { metadata: { name: "n" } });
    await as(admin, `DELETE ${NAMESPACES}/n`);
    await until("the namespace is gone", async () => (await get(`${NAMESPACES}/n`)).code === 404);
    await etcd.stop("SIGKILL");
    expect(await server.stop()).toBe(0);
  });

  test.skipIf(lacks(missingUnless(existsSync(UPSTREAM), "kube-apiserver")))("the table has every flag of kube-apiserver's help", () => {
    const flags = [...execFileSync(UPSTREAM, ["--help"], { encoding: "utf8" }).matchAll(/^ {2}(?:-\w,| {3}) --([\w-]+)/gm)];
    expect(flags.length).toBeGreaterThan(150);
    expect(flags.map(([, name = ""]) => name).filter((name) => !Object.hasOwn(FLAGS, name))).toEqual([]);
  });
});
