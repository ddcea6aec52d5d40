import { describe, expect, test } from "vitest";
import { buildProvenance, type ClusterSpec, defaultClusterSpec, resolveSpec } from "../../../src/cluster/settings/index.ts";
import { parseClusterConfig } from "../../../src/cluster/settings/parse.ts";
import { type PlanInput, planCopy, planRestore } from "../../../src/operations/restore/plan.ts";

const MASTERS = [{ name: "m1", client: "127.0.0.1:2379", peer: "127.0.0.1:2380", apiserver: "127.0.0.1:16443" }];
function file(keys: object) {
  const text = JSON.stringify({
    apiVersion: "trimast.dev/v1alpha1",
    kind: "Cluster",
    metadata: { name: "c" },
    spec: { masters: MASTERS, ...keys },
  });
  return { spec: parseClusterConfig(text, "/c.yaml"), isFromFile: true, origin: "c.yaml" };
}
function recorded(keys: object) {
  const { spec: requested, ...source } = file(keys);
  const resolved = resolveSpec({ command: "up", requested, ...source });
  return { spec: resolved.spec, provenance: buildProvenance(resolved.spec, resolved), origin: "c.yaml" };
}
const THREE = { spec: defaultClusterSpec(3), isFromFile: false, origin: "three-masters.yaml" };
const FILES = { encryptionConfig: "/enc.yaml", admissionConfig: "/admission.yaml", auditPolicy: "/audit.yaml" };
const TLS = { tls: { cluster: true } };
const OPEN = recorded({ allowedUsers: "*" });
const PROTECTED = recorded({ ...FILES, ...TLS });
const ENCRYPTED = recorded({ encryptionConfig: "/old.yaml" });

/** Lists which of the settings under test are enabled in `spec`. */
const traitsOf = (spec: ClusterSpec): string =>
  Object.entries({
    encryption: spec.encryptionConfig,
    admission: spec.admissionConfig,
    audit: spec.auditPolicy,
    tls: spec.masters.every((m) => m.tls && [...m.clientUrls, ...m.advertisePeerUrls].every((url) => url.startsWith("https:"))),
    open: spec.masters[0]?.serving?.allowedUsers,
    dualStack: spec.dualStack,
  })
    .flatMap(([name, value]) => (value ? [name] : []))
    .join(" ");
const ALL = "encryption admission audit tls";

describe("the settings of a restored cluster", () => {
  test.each<[string, PlanInput, string]>([
    ["in place", { existing: PROTECTED, backup: OPEN }, ALL],
    ["in place, on other masters", { existing: PROTECTED, backup: OPEN, requested: THREE }, ALL],
    ["in place, with a file", { existing: PROTECTED, backup: OPEN, requested: file(TLS) }, ALL],
    ["in place, one member", { existing: PROTECTED, backup: OPEN, isOneMember: true }, ALL],
    ["in place, from an encrypted backup", { existing: OPEN, backup: PROTECTED }, "encryption open"],
    ["in place, from a dual-stack backup", { existing: OPEN, backup: recorded({ dualStack: true }) }, "open dualStack"],
    ["in place, with a file that chooses the keys", { existing: PROTECTED, backup: ENCRYPTED, requested: file({ ...FILES, ...TLS }) }, ALL],
    ["elsewhere", { backup: PROTECTED }, ALL],
    ["elsewhere, on other masters", { backup: PROTECTED, requested: THREE }, ALL],
    ["elsewhere, with a file that adds TLS", { backup: OPEN, requested: file(TLS) }, "tls"],
    ["elsewhere, with a file that removes TLS", { backup: PROTECTED, requested: file({ unset: ["tls"] }) }, "encryption admission audit"],
    ["elsewhere, with a file that removes encryption", { backup: ENCRYPTED, requested: file({ unset: ["encryptionConfig"] }) }, ""],
    ["from a snapshot alone", {}, ""],
  ])("%s", (_, input, traits) => expect(traitsOf(planRestore(input).spec)).toBe(traits));

  test.each<[string, PlanInput, string]>([
    ["a file without the directory's TLS", { existing: PROTECTED, backup: OPEN, requested: file({}) }, "the cluster has tls"],
    ["a file without the backup's TLS", { backup: PROTECTED, requested: file({}) }, "the cluster has tls"],
    [
      "other masters for the user's certificates",
      { backup: recorded({ tls: { client: { certFile: "/c", keyFile: "/k" } } }), requested: THREE },
      "tls",
    ],
    ["two different encryption files", { existing: PROTECTED, backup: ENCRYPTED }, "may lack its keys"],
    ["one member whose file lacks encryption", { backup: ENCRYPTED, requested: file({}), isOneMember: true }, "has encryptionConfig"],
    ["one member without a file", { backup: recorded({ auditPolicy: "/a" }), isOneMember: true }, "auditPolicy"],
    ["one encrypted member in a plain directory", { existing: OPEN, backup: ENCRYPTED, isOneMember: true }, "encryptionConfig"],
  ])("refuses %s", (_, input, message) => expect(() => planRestore(input)).toThrow(message));

  test.each<[string, PlanInput, readonly string[]]>([
    ["nothing", { existing: PROTECTED, backup: OPEN }, []],
    ["a wider grant", { existing: recorded({}), backup: OPEN, requested: file({ allowedUsers: "*" }) }, ["less restricted"]],
    ["the backup's encryption", { existing: recorded({}), backup: ENCRYPTED }, ["/old.yaml"]],
  ])("warns of %s", (_, input, parts) => expect(planRestore(input).warnings).toEqual(parts.map((part) => expect.stringContaining(part))));
});

test("a directory with weaker settings than the backup gets a warning, and is refused if it may hold another cluster", () => {
  const input = { existing: OPEN, backup: PROTECTED };
  expect(planRestore(input).warnings.join()).toContain("more restricted than this one, in tls, admissionConfig, auditPolicy, allowedUsers");
  expect(() => planRestore({ ...input, mayBeOtherCluster: true })).toThrow("would weaken the backup's tls, admissionConfig");
  expect(() => planRestore({ ...input, mayBeOtherCluster: true, requested: file({}) })).toThrow("the cluster has tls");
  expect(planRestore({ ...input, mayBeOtherCluster: true, requested: file({ ...FILES, ...TLS }) }).spec.auditPolicy).toBe(
    FILES.auditPolicy,
  );
});

test("a directory that runs containers without the backup's seccomp profile gets a warning", () => {
  const { spec, ...rest } = recorded({ runtime: "containers" });
  const { seccompDefault: _, ...withoutProfile } = spec;
  const { warnings } = planRestore({ existing: { origin: rest.origin, spec: withoutProfile }, backup: recorded({}) });
  expect(warnings).toEqual([expect.stringContaining("seccompDefault")]);
});

test("a copy has the store's settings of its backup, except for early suspicion", () => {
  const { store } = planCopy({ backup: recorded({ store: { earlySuspicion: false, maxTxnOps: 7 } }), requested: undefined }).spec;
  expect([store.earlySuspicion, store.txnOpsMax]).toEqual([undefined, 7]);
});
