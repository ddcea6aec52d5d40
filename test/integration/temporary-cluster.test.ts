// Needs Unix: the commands are shell scripts, and etcdctl is a link.
// The commands of a temporary cluster must reach it, and not the cluster that the user's variables or working directory name.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { startCluster } from "../../src/testing/cluster/index.ts";
import { linkEtcdctl, TRIMAST } from "../beside/etcdctl/programs.ts";
import { Workshop } from "../kit/command-line.ts";

const shop = new Workshop();
const trimast = `'${process.execPath}' '${TRIMAST}'`;
const link = linkEtcdctl(shop.directory)
  .map((word) => `'${word}'`)
  .join(" ");
const SCRIPT = `set -e; ${trimast} kv del jobs/ --prefix >&2; ${trimast} etcdctl put jobs/b 1 >&2; ${link} put jobs/c 1 >&2
  ${link} get jobs/ --prefix --keys-only; env | grep -c foreign || true`;
const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);
let foreign: Record<string, string>;

/** The manual's table is the list of variables, so that it cannot promise one that is inherited. */
function listDocumentedVariables(): Record<string, string> {
  const rows = readFileSync("docs/testing/ci.md", "utf8").match(/^\| (kubectl|Helm|etcdctl|Trimast) \|.*/gm) ?? [];
  expect(rows).toHaveLength(4);
  return Object.fromEntries([...rows.join().matchAll(/`(\w+)`/g)].map(([, name]) => [name, "foreign"]));
}

beforeAll(async () => {
  await shop.done("up", "--masters", "1", "--roles", "store", "--ports", "auto", "--detach");
  await shop.done("kv", "put", "jobs/a", "kept");
  const [endpoint = ""] = (await shop.done("etcdctl", "endpoint", "status")).split(",");
  foreign = { ...listDocumentedVariables(), TRIMAST_ENDPOINTS: endpoint, ETCD_ENDPOINTS: endpoint, ETCDCTL_ENDPOINTS: endpoint };
}, 120_000);
afterAll(() => shop.close());

const expectOwnStoreUntouched = async (): Promise<void> =>
  expect(wordsOf(await shop.done("etcdctl", "get", "jobs/", "--prefix"))).toEqual(["jobs/a", "kept"]);

test.each([
  ["without TLS", "{}"],
  ["with TLS", "{ tls: { cluster: true } }"],
])("the command of run reaches only its cluster, %s", { timeout: 120_000 }, async (_, spec) => {
  shop.write("run.yaml", `{ apiVersion: trimast.dev/v1alpha1, kind: Cluster, spec: ${spec} }`);
  const args = ["run", "--masters", "1", "--roles", "store", "--config", "run.yaml", "--no-recording", "--", "sh", "-c", SCRIPT];
  const { code, stdout, stderr } = await shop.run(args, { env: foreign });
  expect([code, wordsOf(stdout)], stderr).toEqual([0, ["jobs/b", "jobs/c", "0"]]);
  await expectOwnStoreUntouched();
});

test("a child of trimast/testing reaches only its cluster, even beside ./.trimast", { timeout: 120_000 }, async () => {
  await using cluster = await startCluster({ masters: 1 });
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries({ ...foreign, HELM_DRIVER: "sql" })) vi.stubEnv(name, value);
  const env = await cluster.env();
  vi.unstubAllEnvs();
  expect(env["HELM_DRIVER"]).toBeUndefined();
  const { stdout } = await promisify(execFile)("sh", ["-c", `${SCRIPT}; ${trimast} down >&2 || true`], { env, cwd: shop.directory });
  expect(wordsOf(stdout)).toEqual(["jobs/b", "jobs/c", "0"]);
  await expectOwnStoreUntouched();
});
