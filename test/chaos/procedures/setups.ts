import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestCa } from "../../kit/certificates.ts";
import { clusterFlag } from "../../kit/etcd-member.ts";
import { until } from "../../kit/until.ts";
import type { Machine, Site } from "../accidents/site.ts";
import { addMember, changeMember } from "./members.ts";

export interface Cluster {
  readonly site: Site;
  readonly machines: readonly [Machine, ...Machine[]];
  readonly ca: TestCa;
}

export interface Setup {
  readonly size: 1 | 3 | 5;
  /** Gives a machine its settings before its first start. */
  configure?(machine: Machine, cluster: Cluster): void;
  /** By default all members start at once. */
  found?(cluster: Cluster): Promise<void>;
  /** By default the member is added as a voter. `members` includes it. */
  join?(machine: Machine, members: Cluster["machines"]): Promise<void>;
  /** Runs before a member restarts while the others run. */
  beforeRestart?(machine: Machine, members: Cluster["machines"]): Promise<void>;
  /** If set, wiping and restoring touch only `member`, and leave the rest of the data directory. */
  readonly replacesOnlyMember?: boolean;
}

/** Each flag must be followed by its value. */
const toPairs = (args: readonly string[]) => args.flatMap((arg, at) => (at % 2 === 0 ? [[arg.slice(2), args[at + 1] ?? ""] as const] : []));

const asVariables: Machine["launch"] = (args) => ({
  args: [],
  env: Object.fromEntries(toPairs(args).map(([flag, value]) => [`ETCD_${flag.toUpperCase().replaceAll("-", "_")}`, value])),
});

function asFile({ disk }: Machine, args: readonly string[], extraLines: readonly string[]): ReturnType<Machine["launch"]> {
  writeFileSync(join(disk, "etcd.yml"), [...extraLines, ...toPairs(args).map(([key, value]) => `${key}: ${value}`)].join("\n"));
  return { args: ["--config-file", join(disk, "etcd.yml")] };
}

function securePeerUrl(machine: Machine, ca: TestCa) {
  machine.peerUrl = machine.peerUrl.replace("http:", "https:");
  const { certFile, keyFile } = ca.issue(machine.name);
  return Object.entries({ "cert-file": certFile, "key-file": keyFile, "trusted-ca-file": ca.caFile });
}

async function joinAsLearner(machine: Machine, members: Cluster["machines"]): Promise<void> {
  await addMember(machine, members, { isLearner: true });
  machine.start();
  await changeMember(members[0], machine.peerUrl, { verb: "promote", isDone: (member) => member !== undefined && !member.isLearner });
}

async function registerAgainIfEmpty(machine: Machine, members: Cluster["machines"]): Promise<void> {
  if (existsSync(join(machine.dataDir, "member/snap/db"))) return;
  await changeMember(members[0], machine.peerUrl, { verb: "remove", isDone: (member) => !member });
  await addMember(machine, members);
}

export const SETUPS: Readonly<Record<string, Setup>> = {
  single: { size: 1 },
  // The log has a folder of its own.
  flags: {
    size: 5,
    configure(machine) {
      machine.launch = (args) => ({ args: [...args, "--wal-dir", join(machine.disk, "log")] });
    },
  },
  // As in Compose files: variables, host names, a token, and a list that a template has ended with a comma.
  compose: {
    size: 3,
    configure(machine) {
      machine.peerUrl = machine.peerUrl.replace("127.0.0.1", "localhost");
      machine.launch = (args) => asVariables([...args.map((arg) => (arg.includes("=") ? `${arg},` : arg)), "--initial-cluster-token", "t"]);
    },
  },
  // As in installation guides: a duplicate key, `no` for a switch, a misplaced protection, and a folder in the data directory.
  file: {
    size: 3,
    configure(machine, { ca }) {
      const tls = securePeerUrl(machine, ca).map(([key, value]) => `  ${key}: ${value}`);
      const lines = ["name: overridden", "enable-pprof: no", "peer-transport-security:", ...tls, "  peer-client-cert-auth: true"];
      machine.launch = (args) => asFile(machine, args, ["enable-grpc-gateway: true", ...lines]);
      mkdirSync(join(machine.dataDir, "ssl"), { recursive: true, mode: 0o700 });
    },
  },
  // The first member has its discovery settings in a file, and the others in flags. All have an empty `wal` folder.
  discovery: {
    size: 3,
    async found({ site, machines }) {
      const registry = await site.addMachine();
      registry.start();
      await until("the size is stored", () => registry.call("kv/put", { key: btoa("/_etcd/registry/t/_config/size"), value: btoa("3") }));
      const [first, ...others] = machines;
      first.flags = [];
      first.launch = (args) => asFile(first, args, [`discovery-config: { token: t, client: { endpoints: ["${registry.clientUrl}"] } }`]);
      for (const machine of others) machine.flags = ["--discovery-token", "t", "--discovery-endpoints", registry.clientUrl];
      for (const machine of machines) {
        mkdirSync(join(machine.dataDir, "wal"), { recursive: true, mode: 0o700 });
        machine.start();
      }
      for (const machine of machines) await until(`${machine.name} serves`, () => machine.call("kv/range", { key: btoa("k") }));
      await registry.stop();
    },
  },
  // The cluster grows through learners, so each member's flags name only those before it. Peers check certificates.
  kubeadm: {
    size: 3,
    configure(machine, { ca }) {
      const tls = securePeerUrl(machine, ca).map(([key, value]) => `--peer-${key}=${value}`);
      machine.launch = (args) => ({ args: [...args, ...tls, "--peer-client-cert-auth=true", "--snapshot-count=10000"] });
    },
    async found({ machines: [first, ...others] }) {
      first.flags = clusterFlag([first]);
      first.start();
      for (const [at, machine] of others.entries()) await joinAsLearner(machine, [first, ...others.slice(0, at + 1)]);
    },
    join: joinAsLearner,
  },
  // As in HyperShift, a member without a database file is taken for one that has lost its disk.
  hypershift: { size: 3, beforeRestart: registerAgainIfEmpty, join: registerAgainIfEmpty, replacesOnlyMember: true },
  // As in kubeasz, a restore is made elsewhere, and its `member` is copied. The log's usual place is named explicitly.
  kubeasz: {
    size: 3,
    replacesOnlyMember: true,
    configure(machine) {
      machine.launch = (args) => ({ args: [...args, `--wal-dir=${join(machine.dataDir, "member/wal")}`] });
    },
  },
  // An initializer deletes a directory that lacks etcd's folders. Gardener's begins so, but then opens the files, which cannot work.
  initializer: {
    size: 1,
    async beforeRestart({ dataDir }) {
      if (!["snap", "wal"].every((name) => existsSync(join(dataDir, "member", name)))) rmSync(dataDir, { recursive: true });
    },
  },
  // The chart's script keeps the output of `member add` in the data directory, and reads the log of a trial start before each restart.
  bitnami: {
    size: 3,
    configure(machine) {
      machine.launch = asVariables;
    },
    async join(machine, members) {
      await addMember(machine, members);
      mkdirSync(machine.dataDir, { mode: 0o700 });
      writeFileSync(join(machine.dataDir, "new_member_envs"), `ETCD_NAME=${machine.name}\n`);
    },
    async beforeRestart(machine) {
      const logStart = machine.log.length;
      machine.start();
      await until("a peer is connected", () => machine.log.includes("established TCP streaming connection with remote peer", logStart));
      await machine.stop("SIGTERM");
    },
  },
};
