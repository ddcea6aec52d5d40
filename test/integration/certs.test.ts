// The folders that `trimast certs` makes for masters on several machines.
// Tier change: it is cheap for its folder.
import { X509Certificate } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";

let at: Workshop;
beforeAll(() => {
  at = new Workshop();
});
afterAll(() => at.close());

const configOf = (
  masters: readonly (readonly [name: string, host: string])[],
  tls = "{ cluster: true }",
) => `apiVersion: trimast.dev/v1alpha1
kind: Cluster
spec:
  front: api.example.com:6443
  tls: ${tls}
  masters:
${masters.map(([name, host]) => `    - { name: ${name}, client: "${host}:2379", peer: "${host}:2380", apiserver: "0.0.0.0:6443" }`).join("\n")}
`;
const FIRST = [
  ["m1", "10.1.0.1"],
  ["m2", "two.example.com"],
  ["m3", "10.1.0.3"],
] as const;
const certificate = (path: string): X509Certificate => new X509Certificate(at.read(path));

test("each machine gets the same authorities, and certificates for its own names; a later one joins them", async () => {
  at.write("c.yaml", configOf(FIRST));
  await at.done("certs", "--config", "c.yaml", "--out", "out");
  for (const file of ["ca.key", "sa.key", "etcd-ca.key", "front-proxy-ca.key", "front-proxy-client.key"])
    for (const name of ["m2", "m3"]) expect(at.read(`out/${name}/pki/${file}`)).toBe(at.read(`out/m1/pki/${file}`));
  for (const file of ["apiserver.crt", "etcd.crt"]) {
    expect(certificate(`out/m1/pki/${file}`).checkIP("10.1.0.1")).toBeDefined();
    expect(certificate(`out/m1/pki/${file}`).checkIP("10.1.0.3")).toBeUndefined();
    expect(certificate(`out/m2/pki/${file}`).checkHost("two.example.com")).toBeDefined();
    expect(certificate(`out/m2/pki/${file}`).checkHost("api.example.com")).toBeDefined();
  }
  expect(at.read("out/kubeconfig")).toContain("server: https://api.example.com:6443");
  const first = at.read("out/m1/pki/apiserver.crt");
  at.write("c.yaml", configOf([...FIRST.slice(0, 2), ["m4", "10.1.0.4"]]));
  expect(await at.done("certs", "--config", "c.yaml", "--out", "out")).toContain("the authorities are those of out/m1");
  expect(at.read("out/m1/pki/apiserver.crt")).toBe(first);
  expect(certificate("out/m4/pki/etcd.crt").verify(certificate("out/m1/pki/etcd-ca.crt").publicKey)).toBe(true);
});

test("only their owner can read them", () => {
  const files = readdirSync(at.path("out"), { recursive: true, encoding: "utf8" }).map((name) => join(at.path("out"), name));
  expect([at.path("out"), ...files].filter((path) => (statSync(path).mode & 0o077) !== 0)).toEqual([]);
});

test("without TLS for the store the command says how to get it", async () => {
  at.write("open.yaml", configOf(FIRST, "{ peer: { auto: true } }"));
  const { code, stderr } = await at.run(["certs", "--config", "open.yaml", "--out", "other"]);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/TE0102 10\.1\.0\.1:2379[\s\S]*cluster: true/)]);
});
