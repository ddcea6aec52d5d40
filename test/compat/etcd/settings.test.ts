// Needs Unix: --wal-dir makes a symbolic link.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { etcdSettings, inUsersFormat, prepareMember, readConfigFile, storeFlags } from "../../../src/compat/etcd/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { OperationError } from "../../../src/operations/base/index.ts";

interface Input {
  readonly flags?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly file?: string;
  /** Paths in the data directory. Those that end with a slash are empty folders. */
  readonly paths?: readonly string[];
}

function makeDirectory(paths: readonly string[] = []): string {
  const folder = mkdtempSync(join(tmpdir(), "trimast-settings-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const path of paths) {
    mkdirSync(dirname(join(folder, "data", `${path}x`)), { recursive: true });
    if (!path.endsWith("/")) writeFileSync(join(folder, "data", path), "TWAL");
  }
  return folder;
}

async function prepare({ flags, env = {}, file, paths }: Input) {
  const folder = makeDirectory(paths);
  const [dataDir, config] = [join(folder, "data"), join(folder, "etcd.yml")];
  writeFileSync(config, `data-dir: ${dataDir}\n${file}`);
  const args = file === undefined ? (flags?.split(" ") ?? []).map((arg) => arg.replace("FOLDER", folder)) : ["--config-file", config];
  try {
    const parsed = file === undefined ? etcdSettings(args, { ...env, ETCD_DATA_DIR: dataDir }) : await readConfigFile(config);
    const warnings = parsed.notes.flatMap(({ level, message }) => (level === "warn" ? [message] : []));
    const { cluster, name, waitsForFormerPeers } = await prepareMember(parsed, {
      ...SILENT,
      warn: (message) => void warnings.push(message),
    });
    const members = cluster.masters.map((master) => `${master.name}=${master.advertisePeerUrls}`).join();
    return {
      ...cluster.store,
      ...cluster.masters.find((master) => master.name === name),
      members,
      waitsForFormerPeers,
      warnings: warnings.join(),
    };
  } catch (error) {
    throw inUsersFormat(error, args, env);
  }
}

const LOG = ["wal/0000000000000001.wal"];
const [A, B, C] = ["http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3"];
const MEMBER = `--name a --initial-advertise-peer-urls ${A}`;
const PEER = "peer-transport-security:\n  cert-file: c\n  key-file: k\n";
const TEMPLATE = "x-tls: &tls { cert-file: c, key-file: k, trusted-ca-file: ca, client-cert-auth: true }\n";
const CHECKS_PEERS = { tls: { peer: { clientCertAuth: true } } };
const warns = (text: string) => ({ warnings: expect.stringContaining(text) });

test.each<[string, Input, object]>([
  ["a restart with an old URL", { flags: `${MEMBER} --initial-cluster a=${C},b=${B}`, paths: LOG }, { members: `a=${A},b=${B}` }],
  ["a restart with a broken list", { flags: `${MEMBER} --initial-cluster x,old=${A},b=${B}`, paths: LOG }, { members: `b=${B},a=${A}` }],
  ["a restart with etcd 2's discovery", { flags: `--discovery ${C}`, paths: LOG }, warns("ignored")],
  ["a restart with a misspelt list", { file: `initial_cluster: a=${A}`, paths: LOG }, warns("unknown key")],
  ["a wait, if it bootstraps alone", { flags: MEMBER }, { waitsForFormerPeers: true }],
  ["a wait, in case its first start was interrupted", { flags: MEMBER, paths: LOG }, { waitsForFormerPeers: true }],
  ["a quoted list that is not indented", { file: `initial-cluster: 'default=http://localhost:2380'# one\nname: "a\nb"` }, { name: "a b" }],
  ["no wait if it can ask peers", { flags: `${MEMBER} --initial-cluster a=${A},b=${B}` }, { waitsForFormerPeers: false }],
  ["no wait under envtest", { flags: `--listen-peer-urls ${A}` }, { waitsForFormerPeers: false }],
  ["spare commas", { flags: `${MEMBER} --initial-cluster a=${A},,b=${B},` }, { members: `a=${A},b=${B}` }],
  ["a peer without a name", { flags: `${MEMBER} --initial-cluster a=${A},=${B}` }, { members: `a=${A},=${B}` }],
  ["two names of one address", { flags: `${MEMBER} --initial-cluster a=http://localhost:1` }, { members: "a=http://localhost:1" }],
  [
    "a join without advertised URLs",
    { flags: `--name a --initial-cluster a=${A} --initial-cluster-state existing` },
    { members: `a=${A}` },
  ],
  [
    "a name and the default list",
    { file: "name: a\ninitial-cluster: default=http://localhost:2380" },
    { members: "a=http://localhost:2380" },
  ],
  ["other forms of URLs", { flags: `--listen-peer-urls ${A},HTTP://127.0.0.1:1,unix:/s` }, { peerUrls: [A, "unix:///s"] }],
  ["Go's numbers, and obsolete flags", { flags: "--max-txn-ops 0x1_00 -vv --snapshot=x --" }, { txnOpsMax: 256 }],
  [
    "a duration of revisions",
    { flags: "--auto-compaction-mode revision --auto-compaction-retention 5m" },
    { autoCompaction: { retention: 3e11 }, ...warns("duration") },
  ],
  ["an empty retention", { flags: "--auto-compaction-retention=" }, { autoCompaction: { kind: "off" } }],
  [
    "no advertised client URLs",
    { file: `listen-client-urls: ${A}` },
    { advertiseClientUrls: ["http://localhost:2379"], ...warns("advertise") },
  ],
  ["yes and no", { file: "enable-pprof: yes\nstrict-reconfig-check: no\nname: no" }, { strictReconfigCheck: false, name: "no" }],
  ["a key twice", { file: "name: a\nname: b" }, { name: "b", ...warns("duplicate key") }],
  ["capitals, a merge and an empty document", { file: "<<: { Name: a }\n---\n" }, { name: "a", warnings: "" }],
  [
    "a flag in its section",
    { file: `${PEER}  peer-client-cert-auth: true\n  client-cert-auth: false` },
    { ...CHECKS_PEERS, ...warns("misplaced") },
  ],
  ["the same, switched off", { file: `${PEER}  client-cert-auth: true\n  peer-client-cert-auth: false` }, CHECKS_PEERS],
  ["underscores in a protection", { file: `${PEER}peer_client_cert_auth: true` }, CHECKS_PEERS],
  ["a section twice", { file: `${PEER}  client-cert-auth: true\n${PEER}` }, CHECKS_PEERS],
  ["a protection that its section switches off", { file: `peer-client-cert-auth: true\n${PEER}  client-cert-auth: false` }, CHECKS_PEERS],
  ["a protection that a duplicate switches off", { file: `${PEER}  client-cert-auth: true\n  client-cert-auth: false` }, CHECKS_PEERS],
  [
    "an old URL and a lost log",
    { flags: `${MEMBER} --initial-cluster a=${C}`, paths: ["backend/CURRENT", "promise.1"] },
    { members: `a=${A}` },
  ],
  ["a template for a section", { file: `${TEMPLATE}peer-transport-security: *tls` }, CHECKS_PEERS],
  [
    "a template whose CA one side replaces",
    { file: `${TEMPLATE}client-transport-security: *tls\npeer-transport-security: { <<: *tls, trusted-ca-file: other }` },
    { tls: { client: { trustedCaFile: "ca" }, peer: { trustedCaFile: "other", clientCertAuth: true } } },
  ],
  [
    "a template for one value",
    { file: `X-Files: { ca-file: &ca ca }\n${PEER}  trusted-ca-file: *ca` },
    { tls: { peer: { trustedCaFile: "ca" } } },
  ],
  [
    "a template's protection that a section of the file hides",
    { file: `x-base: &base { peer-transport-security: { client-cert-auth: true } }\n<<: *base\n${PEER}` },
    CHECKS_PEERS,
  ],
  ["an anchor that early releases took for a comment", { file: "# c\rx: &name a\nname: *name" }, { name: "a" }],
  ["ca-file", { file: `${PEER}  ca-file: ca` }, { tls: { peer: { trustedCaFile: "ca" } } }],
  ["another flag in a section", { file: `${PEER}  name: a` }, { name: "default", ...warns("unknown key") }],
  ["a check that needs certificate files", { flags: "--peer-auto-tls --peer-client-cert-auth" }, warns("not checked")],
  ["variables of a Service", { env: { ETCD_DISCOVERY_PORT: "1", ETCD_CLUSTER_DOMAIN: "d" } }, warns("unrecognized")],
  ["other files in a new directory", { paths: ["ssl/ca.pem", "new_member_envs"] }, warns("found invalid file")],
  ["data that rejoin has set aside", { paths: ["member/identity.json", "member/before-rejoin-1/promise.1"] }, { warnings: "" }],
  ["an emptied member folder", { paths: ["member/"] }, { warnings: "" }],
  ["a placeholder that a crash left unfinished", { paths: ["member/snap/db.7.tmp"] }, { warnings: "" }],
  ["an empty wal folder beside --wal-dir", { flags: "--wal-dir FOLDER/log", paths: ["wal/"] }, { warnings: "" }],
])("starts with %s", async (_title, input, expected) => {
  expect(await prepare(input)).toMatchObject(expected);
});

test.each<[string, Input, string]>([
  ["half of discovery, beside an empty wal folder", { flags: "--discovery-token t", paths: ["wal/"] }, "both --discovery-token and"],
  [
    "half of discovery in a file",
    { file: "discovery-config: { token: t }" },
    "both discovery-config.token and discovery-config.client.endpoints",
  ],
  ["misplaced discovery", { file: `discovery-config: { endpoints: ["${A}"] }` }, "discovery-config.endpoints is not understood"],
  ["a service without a domain", { flags: "--discovery-srv-name blue" }, "without --discovery-srv"],
  ["a misspelt key for members", { file: `initial_cluster: a=${A}` }, "initial_cluster is not understood"],
  ["an indented key for members", { file: `${PEER}  initial-cluster: a=${A}` }, "security.initial-cluster is not understood"],
  ["a misspelt variable for members", { env: { ETCD_INITAL_CLUSTER_STATE: "existing" } }, "ETCD_INITAL_CLUSTER_STATE is not understood"],
  ["a broken list", { flags: `${MEMBER} --initial-cluster a=${A},b` }, '"b" is not name='],
  ["a list of commas", { flags: "--initial-cluster ," }, "couldn't find local name"],
  ["one URL for two members", { flags: `${MEMBER} --initial-cluster a=${A},b=${A}` }, "duplicate url"],
  ["another address", { flags: `${MEMBER} --initial-cluster a=http://127.0.0.2:1` }, "--initial-cluster has a="],
  ["another scheme", { flags: `${MEMBER} --initial-cluster a=https://localhost:1` }, "--initial-cluster has a="],
  ["an unknown key in a section", { file: `${PEER}  client-auth: true` }, "fix: remove it, or write one of cert-file"],
  ["a protection without a side", { file: "allowed-cn: [a]" }, "allowed-cn is in no security section"],
  ["a template that nothing uses", { file: TEMPLATE }, "x-tls.trusted-ca-file is in no security section"],
  ...["client_transport_security", "clinet-transport-security", "client-tls"].map((key): [string, Input, string] => [
    `an anchor on ${key}, which leaves clients unchecked`,
    { file: `${TEMPLATE.replace("x-tls", key)}peer-transport-security: *tls` },
    `${key}.trusted-ca-file`,
  ]),
  ["a template in a misspelt section", { file: `${TEMPLATE}peer-security: *tls` }, "peer-security.trusted-ca-file is in no"],
  ["an unknown key from a template", { file: "x: &x { client-auth: true }\npeer-transport-security: *x" }, "has no key client-auth"],
  ["misspelt members from a template", { file: `x: &x { initial_cluster: "a=${A}" }\n<<: *x` }, "initial_cluster is not understood"],
  ["a misspelt section", { file: "peer-security: { client-cert-auth: true }" }, "is in no security section"],
  ["a misplaced CA without effect", { file: "peer-transport-security: { auto-tls: true, ca-file: ca }" }, "has no cert-file"],
  ["members that a duplicate blanks", { file: `initial-cluster: a=${A},b=${B}\ninitial-cluster:` }, "initial-cluster is not understood"],
  ["a variable as a key", { file: `ETCD_INITIAL_CLUSTER: a=${A}` }, "is not understood"],
  ["a longer key for members", { file: `initial-cluster-members: a=${A}` }, "is not understood"],
  ["two CAs", { file: `${PEER}  ca-file: a\n  trusted-ca-file: b` }, "fix: remove one of them"],
  ["another program's log", { paths: ["wal/notes"] }, "not Trimast's"],
  ["another program's member folder", { paths: ["member/notes"] }, "not Trimast's"],
  ["the directory of a cluster", { paths: ["started/m1.json"] }, "not Trimast's"],
  ["a wrong value in a file", { file: "enable-pprof: maybe" }, "for enable-pprof: it is a bool; fix: enable-pprof: VALUE"],
  ["a wrong variable", { env: { ETCD_ELECTION_TIMEOUT: "1" } }, "fix: ETCD_ELECTION_TIMEOUT=1000"],
  ["another log folder in a file", { file: "wal-dir: /a--name", paths: LOG }, "not in /a--name; fix: leave wal-dir out"],
  ["another log folder in a variable", { env: { ETCD_WAL_DIR: "/other" }, paths: LOG }, "fix: leave ETCD_WAL_DIR out"],
  ["a wrong flag", { flags: "--election-timeout 1" }, "fix: --election-timeout 1000"],
])("refuses %s", async (_title, input, expected) => {
  const error = await prepare(input).catch((thrown: unknown) => thrown);
  expect(error instanceof OperationError ? `${error.message}; fix: ${error.fix}` : JSON.stringify(error)).toContain(expected);
});

const fixOf = (input: Input): Promise<string> =>
  prepare(input).then(
    () => expect.unreachable(),
    (error) => error.fix,
  );

test.each([
  ["election-timeout", "1"],
  ["heartbeat-interval", "900"],
  ["auto-compaction-mode", "daily"],
  ["initial-cluster-state", "old"],
])("the advice for %s=%s can be pasted into flags, variables and a file", async (flag, value) => {
  const flags = `--${flag} ${value}`;
  await prepare({ flags: `${flags} ${await fixOf({ flags })}` });
  const file = `${flag}: ${value}`;
  await prepare({ file: [file, ...(await fixOf({ file })).split(" and ")].join("\n") });
  const env = { [`ETCD_${flag.toUpperCase().replaceAll("-", "_")}`]: value };
  const assignments = (await fixOf({ env })).split(" and ").map((assignment) => assignment.split("="));
  await prepare({ env: { ...env, ...Object.fromEntries(assignments) } });
});

test("advice to run etcdutl keeps its flags for a user who gave a file", () => {
  const fix = "etcdutl snapshot restore FILE --data-dir d --name a";
  const error = new OperationError("wrongDirectory", "d was restored for b", { fix });
  expect(inUsersFormat(error, ["--config-file", "etcd.yml"], {})).toMatchObject({ fix });
});

test("the log shows each time in the unit of its flag", async () => {
  const given = "--auth-token-ttl 7 --election-timeout 2000 --watch-progress-notify-interval 3s";
  expect(storeFlags(await prepare({ flags: given }))).toMatchObject({
    "auth-token-ttl": 7,
    "election-timeout": 2000,
    "watch-progress-notify-interval": "3000ms",
  });
});
