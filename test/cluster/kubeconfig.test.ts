import { createPrivateKey } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";
import { ensurePki, kubeconfigPath } from "../../src/cluster/pki/index.ts";
import { contextName } from "../../src/cluster/pki/kubeconfig.ts";

const root = mkdtempSync(join(tmpdir(), "trimast-kubeconfig-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

test.each([
  { dataDir: "/projects/shop/.trimast", cluster: undefined, name: "trimast-shop" },
  { dataDir: "/projects/shop/.trimast", cluster: "trimast", name: "trimast-shop" },
  { dataDir: "/projects/shop/.trimast", cluster: "three-masters", name: "trimast-three-masters" },
  { dataDir: "/var/lib/trimast", cluster: undefined, name: "trimast" },
  { dataDir: "/srv/my friend's data", cluster: undefined, name: "trimast-my-friend-s-data" },
  { dataDir: "/", cluster: undefined, name: "trimast" },
])("a cluster $cluster in $dataDir has the context $name", ({ dataDir, cluster, name }) => {
  expect(contextName(dataDir, cluster)).toBe(name);
});

test("of two clusters' kubeconfigs, used together, every context leads to its own cluster with its own user", () => {
  const files = ["shop", "bank"].map((project) => {
    const dataDir = join(root, project, ".trimast");
    ensurePki(dataDir, { server: `https://${project}.example:6443`, ips: [] });
    return parse(readFileSync(kubeconfigPath(dataDir), "utf8"));
  });
  // As kubectl merges: the first entry of a name counts.
  const merged = (kind: string): Map<string, never> =>
    new Map([...files].reverse().flatMap((file) => file[kind].map((entry: { name: string }) => [entry.name, entry])));
  const contexts = merged("contexts") as unknown as Map<string, { context: { cluster: string; user: string } }>;
  expect([...contexts.keys()].sort()).toEqual(["trimast", "trimast-bank", "trimast-shop"]);
  const serverOf = (name: string): string => {
    const { cluster, user } = contexts.get(name)?.context ?? { cluster: "", user: "" };
    expect(user).toBe(cluster);
    return (merged("clusters") as unknown as Map<string, { cluster: { server: string } }>).get(cluster)?.cluster.server ?? "";
  };
  expect(serverOf("trimast-bank")).toBe("https://bank.example:6443");
  expect(serverOf("trimast-shop")).toBe("https://shop.example:6443");
  expect(serverOf("trimast")).toBe("https://shop.example:6443");
});

const WANTS = { server: "https://127.0.0.1:6443", ips: [] };
const base64 = (text: string): string => Buffer.from(text).toString("base64");

test("keys are written in SEC 1, the only form of an EC key that fabric8 reads", () => {
  const dataDir = join(root, "new");
  ensurePki(dataDir, WANTS);
  const files = readdirSync(join(dataDir, "pki")).filter((name) => name.endsWith(".key"));
  expect(files).toEqual(expect.arrayContaining(["admin.key", "ca.key", "sa.key"]));
  for (const name of files) expect(readFileSync(join(dataDir, "pki", name), "utf8")).toContain("BEGIN EC PRIVATE KEY");
  expect(readFileSync(kubeconfigPath(dataDir), "utf8")).toContain(base64(readFileSync(join(dataDir, "pki/admin.key"), "utf8")));
});

test("an earlier release's kubeconfig gets the same key in that form, and keeps what its user changed", () => {
  const dataDir = join(root, "old");
  ensurePki(dataDir, WANTS);
  const [keyFile, file] = [join(dataDir, "pki/admin.key"), kubeconfigPath(dataDir)];
  const key = readFileSync(keyFile, "utf8");
  const oldKey = createPrivateKey(key).export({ type: "pkcs8", format: "pem" }).toString();
  const changed = `${readFileSync(file, "utf8")}preferences: { colors: true }\n`;
  writeFileSync(keyFile, oldKey);
  writeFileSync(file, changed.replace(base64(key), base64(oldKey)));
  ensurePki(dataDir, WANTS);
  expect(readFileSync(file, "utf8")).toBe(changed);
  expect(readFileSync(keyFile, "utf8")).toBe(oldKey);
});
