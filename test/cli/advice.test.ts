import { afterAll, expect, test } from "vitest";
import { ERRORS } from "../../src/cli/errors.ts";
import { typedKind } from "../../src/cli/hints.ts";
import { advise, CLUSTER_KINDS, type ClusterKind, PROBLEMS, resolveFix } from "../../src/cluster/settings/advice.ts";
import { defaultClusterSpec } from "../../src/cluster/settings/index.ts";
import { Workshop } from "../kit/command-line.ts";

/** In any other kind of cluster, these commands would be refused or would create a second cluster. */
const ONLY_FOR: readonly (readonly [RegExp, readonly ClusterKind[]])[] = [
  [/trimast (up|start|down|reset|restart|resize)\b/, ["up"]],
  [/trimast (master|rejoin|snapshot restore)\b/, ["up", "master"]],
  [/--force-new-cluster/, ["up", "master", "etcd"]],
  [/systemctl|trimast recover/, ["init", "worker"]],
  [/etcdctl member/, ["etcd"]],
];

test.each(CLUSTER_KINDS)("no error and no problem advises a command of another kind than %s", (kind) => {
  const fixes = [...Object.values(ERRORS).map(({ fix }) => resolveFix(fix, kind)), ...PROBLEMS.map((problem) => advise(problem, kind))];
  expect(fixes.filter((fix) => ONLY_FOR.some(([command, kinds]) => command.test(fix) && !kinds.includes(kind)))).toEqual([]);
});

const at = new Workshop();
afterAll(() => at.close());
const cluster = { formatVersion: 1, spec: defaultClusterSpec(1), origin: "", masters: [{ name: "m1", pid: 0 }] };
const machine = { formatVersion: 1, phase: { kind: "ready" }, name: "a", address: "127.0.0.1" };

test.each<[string, ClusterKind, Record<string, object>]>([
  ["nothing", "up", {}],
  ["a stored kind", "master", { "cluster.json": { ...cluster, startedBy: "master" }, "run/m1.json": {} }],
  ["an earlier release's up", "up", { "cluster.json": cluster, "run/m1.json": {} }],
  ["an earlier release's master", "master", { "cluster.json": cluster }],
  ["a restored cluster", "up", { "cluster.json": { ...cluster, masters: [] }, "m1/identity.json": {} }],
  [
    "no data of the other masters",
    "master",
    { "cluster.json": { ...cluster, spec: defaultClusterSpec(3), masters: [] }, "m1/identity.json": {} },
  ],
  ["a machine's master", "init", { "cluster.json": cluster, "machine.json": { ...machine, role: "master" } }],
  ["a worker", "worker", { "machine.json": { ...machine, role: "worker" } }],
  ["a damaged machine.json", "unknown", { "machine.json": {} }],
  ["a damaged cluster.json", "unknown", { "cluster.json": { formatVersion: 1 } }],
])("a directory with %s gets advice for: %s", (name, kind, files) => {
  for (const [file, value] of Object.entries(files)) at.write(`${name}/${file}`, JSON.stringify(value));
  expect(typedKind(["status", "--data-dir", at.path(name)], {})).toBe(kind);
});

test("endpoints may be those of any cluster", () => {
  expect(typedKind(["kv", "get", "a", "--endpoints", "127.0.0.1:1"], {})).toBe("unknown");
});
