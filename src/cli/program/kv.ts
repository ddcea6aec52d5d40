import { type Command, Option } from "commander";
import type { ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { addClusterSelectionFlags } from "../which-cluster.ts";

type Done = (code: ExitCode) => void;
const keys = () => import("../kv/keys.ts");
const leases = () => import("../kv/leases.ts");
const snapshot = () => import("../restore/snapshot.ts");
const restore = () => import("../restore/restore.ts");
const many = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];

export function addStore(program: Command, out: Out, done: Done): void {
  const store = program.command("kv");
  addKeys(store, out, done);
  addLeases(store.command("lease"), out, done);
  addSnapshots(program.command("snapshot"), out, done);
  addImport(program, out, done);
  addUpkeep(program, out, done);
}

function addUpkeep(program: Command, out: Out, done: Done): void {
  const output = (): Option => new Option("-o, --output <format>", "text or json").choices(["text", "json"]);
  withConnection(program.command("verify"), { dataDir: "a cluster's directory, or one member's (default: .trimast)" })
    .addOption(output())
    .action(async (flags) => done(await (await import("../status/verify.ts")).verify(flags, out)));
  withConnection(program.command("finish-upgrade"), { timeout: "60s" })
    .option("-y, --yes", "do not ask for confirmation")
    .addOption(output())
    .action(async (flags) => done(await (await import("../verbs/finish-upgrade.ts")).finishUpgrade(flags, out)));
}

function connected(command: Command): Command {
  return withConnection(command).addOption(
    new Option("-o, --output <format>", "output format; value leaves out keys, and prints only a lease's ID or seconds").choices([
      "text",
      "json",
      "value",
    ]),
  );
}
export function withConnection(
  command: Command,
  { dataDir = "cluster whose endpoints are used (default: .trimast)", timeout = "5s" } = {},
): Command {
  return withStoreCredentials(
    addClusterSelectionFlags(command, dataDir)
      .option("--endpoints <list>", "client addresses (default: those of the data directory, or TRIMAST_ENDPOINTS)")
      .option("--timeout <duration>", `request timeout (default: ${timeout})`),
  );
}
export function withStoreCredentials(command: Command): Command {
  return command
    .option("--user <name[:password]>", "user, if authentication is on (or TRIMAST_USER)")
    .option("--password <password>", "password of --user (or TRIMAST_PASSWORD)")
    .option("--password-file <file>", "read the password from a file; - is standard input")
    .option("--cacert <file>", "CA certificate (default: that of the data directory's cluster)")
    .option("--cert <file>", "client certificate")
    .option("--key <file>", "key of the client certificate")
    .option("--insecure-skip-tls-verify", "do not verify the server's certificate");
}
const ranged = (command: Command): Command =>
  connected(command).option("--prefix", "all keys with this prefix").option("--from-key", "all keys from this one on");

function addKeys(store: Command, out: Out, done: Done): void {
  ranged(store.command("get <key> [rangeEnd]"))
    .option("--rev <revision>", "read the keys as they were at this revision")
    .option("--limit <n>", "maximum number of keys")
    .option("--keys-only", "print the keys without their values")
    .option("--count-only", "print only the number of keys")
    .option("--serializable", "read the member's own copy, which may be stale but needs no quorum")
    .action(async (key, end, flags) => done(await (await keys()).get(key, end, flags, out)));
  connected(store.command("put <key> [value]"))
    .option("--lease <id>", "attach to a lease (hexadecimal)")
    .option("--prev-kv", "print the previous value")
    .option("--trace", "show the way of this write through Raft, with measured times")
    .action(async (key, value, flags) => done(await (await keys()).put(key, value, flags, out)));
  ranged(store.command("del <key> [rangeEnd]"))
    .option("--prev-kv", "print the previous value")
    .action(async (key, end, flags) => done(await (await keys()).del(key, end, flags, out)));
  ranged(store.command("watch <key> [rangeEnd]"))
    .option("--rev <revision>", "start at this revision")
    .option("--prev-kv", "print previous values too")
    .option("--resync", "after a compaction, print RESET and the current keys and go on, instead of failing")
    .action(async (key, end, flags) => done(await (await import("../kv/watch.ts")).watch(key, end, flags, out)));
  connected(store.command("txn"))
    .option("--if <compare>", 'a comparison, such as version(a)=0, mod(a)>5, value(a)="x"', many)
    .option("--then <operation>", "the operation to run if all comparisons hold: put KEY VALUE, get KEY or del KEY", many)
    .option("--else <operation>", "the operation to run if a comparison fails", many)
    .action(async (flags) => done(await (await keys()).txn(flags, out)));
}

function addLeases(lease: Command, out: Out, done: Done): void {
  connected(lease.command("grant <ttl>")).action(async (ttl, flags) => done(await (await leases()).grant(ttl, flags, out)));
  connected(lease.command("revoke <id>")).action(async (id, flags) => done(await (await leases()).revoke(id, flags, out)));
  connected(lease.command("keep-alive <id>"))
    .option("--once", "renew the lease once, and exit")
    .action(async (id, flags) => done(await (await leases()).keepAlive(id, flags, out)));
  connected(lease.command("ttl <id>"))
    .option("--keys", "also list the keys that are attached to the lease")
    .action(async (id, flags) => done(await (await leases()).timeToLive(id, flags, out)));
  connected(lease.command("list")).action(async (flags) => done(await (await leases()).list(flags, out)));
}

function addSnapshots(command: Command, out: Out, done: Done): void {
  connected(command.command("save <file>"))
    .option("--volumes", "also save the files of PVCs, into FILE.volumes")
    .action(async (file, flags) => done(await (await snapshot()).saveSnapshot(file, flags, out)));
  command
    .command("status <file>")
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json"]))
    .action(async (file, flags) => done(await (await snapshot()).printSnapshotStatus(file, flags, out)));
  newCluster(
    command
      .command("restore <file>")
      .option("--data-dir <dir>", "directory of the restored cluster, for up --data-dir (default with --in-place: .trimast)"),
  )
    .option("--in-place", "replace the data of a cluster of up, which may be running; its addresses, keys and former data are kept")
    .option("-y, --yes", "with --in-place: do not ask for confirmation")
    .option(
      "--from <path>",
      "take roles, nodes, ports and keys from this data directory or FILE.cluster (default: the one beside the backup)",
    )
    .option(
      "--bump-revision <n>",
      "raise the revision by this amount, for clients that saw newer ones (default for Kubernetes: 1000000000, plus an amount that grows with the clock unless --name is given; 0: none)",
    )
    .option("--mark-compacted", "with --bump-revision: watchers of older revisions must list again")
    .action(async (file, flags) => done(await (await restore()).restore(file, flags, out)));
}

function newCluster(command: Command): Command {
  return command
    .option("--config <file>", "the configuration of the new cluster")
    .option("--masters <n>", "number of masters: 1, 3 or 5")
    .option("--ports <auto>", "auto: free ports instead of those that the cluster had")
    .option("--name <name>", "create only this member; create the others on their machines, from the same file");
}

function addImport(program: Command, out: Out, done: Done): void {
  newCluster(program.command("import <etcd-data-dir>"))
    .option("--data-dir <dir>", "directory of the new cluster (default: .trimast)")
    .option("--wal-dir <dir>", "that etcd's WAL directory, if not in the directory")
    .action(async (directory, flags) => done(await (await restore()).importData(directory, flags, out)));
}
