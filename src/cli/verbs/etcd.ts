import { resolve } from "node:path";
import type { MasterFailure } from "../../cluster/control/index.ts";
import { isLoopback, stripHttpScheme, VERSION } from "../../cluster/settings/index.ts";
import {
  ACCEPTED,
  COMMANDS,
  describeIgnoredGates,
  type EtcdMemberConfig,
  etcdLog,
  etcdSettings,
  inUsersFormat,
  isTrue,
  prepareMember,
  REFUSED,
  readConfigFile,
  requireAuthentication,
  SUPPORTED,
  serviceManager,
  storeFlags,
  suggestFinishUpgrade,
  type TellServiceManager,
  waitForFormerPeers,
  warnOfOtherMembers,
  watchdogMs,
} from "../../compat/etcd/index.ts";
import { endpointOf, isSecure, type Log } from "../../lib/host/index.ts";
import { CliError, EXIT, type ExitCode, OF_FAILURE, refusalOf, toCliError } from "../errors.ts";
import type { Out } from "../out.ts";

/** One member that takes etcd's own flags and variables, so that a script made for etcd starts it unchanged. */
export async function etcd(args: readonly string[], out: Out): Promise<ExitCode> {
  const [name = "", ...rest] = args;
  if (Object.hasOwn(COMMANDS, name)) return command(name as keyof typeof COMMANDS, rest, out);
  if (args.some((a) => /^--?(h|help)$/.test(a))) return help(out);
  return runMember(args, out).catch((error: unknown) => Promise.reject(inUsersFormat(error, args, process.env)));
}

async function runMember(args: readonly string[], out: Out): Promise<ExitCode> {
  const given = etcdSettings(args, process.env);
  if (isTrue(given.settings.get("version"))) return version(out);
  const manager = serviceManager();
  const file = given.settings.get("config-file");
  const parsed = file ? await readConfigFile(file) : given;
  const { settings, notes } = parsed;
  const log = etcdLog(settings);
  for (const note of [...notes, ...describeIgnoredGates(settings)]) log[note.level](note.message, note.fields);
  const master = await prepareMember(parsed, log, process.env);
  log.info("starting an etcd server", { name: master.name, "data-dir": master.dataDir, ...storeFlags(master.cluster.store) });
  warnOfPlainText(master, log);
  await serve(master, { log, manager });
  return new Promise(() => {});
}

async function command(name: keyof typeof COMMANDS, args: readonly string[], out: Out): Promise<ExitCode> {
  const { FLAGS, run } = await COMMANDS[name]();
  if (!args.some((arg) => /^--?(h|help)$/.test(arg))) {
    await run(args);
    return EXIT.done;
  }
  const flags = Object.keys(FLAGS).toSorted();
  out.print(`Usage: trimast etcd ${name} start [flags]\n\n${flags.map((flag) => `  --${flag}`).join("\n")}`);
  return EXIT.done;
}

interface Told {
  readonly log: Log;
  readonly manager: TellServiceManager | undefined;
}
async function serve(master: EtcdMemberConfig, { log, manager }: Told): Promise<void> {
  const { runMaster, startFailureOf } = await import("../../master/process/index.ts");
  const { cluster, name, initialState, forceNewCluster, rootPassword } = master;
  try {
    const running = await runMaster(
      {
        cluster,
        name,
        initialState,
        inspect: async (member) => (master.waitsForFormerPeers ? waitForFormerPeers(member, master, log) : undefined),
        beforeServing: async (member, api) =>
          rootPassword === undefined ? undefined : requireAuthentication(member, api.auth, rootPassword, log),
        errorCodeOf: (error) => (refusalOf(error) === undefined ? undefined : toCliError(error).code),
        dataDecides: true,
        dataDir: resolve(master.dataDir),
        ...(forceNewCluster ? { forceNewCluster } : {}),
      },
      log,
    );
    warnOfOtherMembers(running.member.state.members.list(), master, log);
    whenLed(running.member, () => {
      ready(master, log);
      suggestFinishUpgrade(running.member, log);
      if (manager !== undefined) keepTold(manager);
    });
  } catch (error) {
    // Start scripts search the log for etcd's words, and then add the member again.
    if (error instanceof Error && error.name === "MemberRemoved")
      log.warn("server error", { error: "the member has been permanently removed from the cluster" });
    throw refusalOf(error) === undefined ? failed(startFailureOf(error), master) : error;
  }
}

function keepTold(tell: TellServiceManager): void {
  tell("READY=1");
  const everyMs = watchdogMs();
  if (everyMs !== undefined) setInterval(() => tell("WATCHDOG=1"), everyMs).unref();
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => tell("STOPPING=1"));
}

interface Led {
  readonly status: { readonly leader: bigint };
  observe(run: (status: { readonly leader: bigint }) => void): { stop(): void };
}
/** etcd says that it is ready when the first leader is known. */
function whenLed(member: Led, run: () => void): void {
  if (member.status.leader !== 0n) return run();
  const watch = member.observe(({ leader }) => {
    if (leader === 0n) return;
    watch.stop();
    run();
  });
}

function ready({ cluster, name }: EtcdMemberConfig, log: Log): void {
  log.info("ready to serve client requests");
  const { clientUrls = [], httpUrls = [] } = cluster.masters.find((m) => m.name === name) ?? {};
  const grpc = httpUrls.length > 0 ? "grpc" : "grpc+http";
  for (const { url, traffic } of [
    ...clientUrls.map((u) => ({ url: u, traffic: grpc })),
    ...httpUrls.map((u) => ({ url: u, traffic: "http" })),
  ]) {
    if (isSecure(url)) log.info("serving client traffic securely", { traffic, address: stripHttpScheme(url) });
    else log.info("serving client traffic insecurely; this is strongly discouraged!", { traffic, address: stripHttpScheme(url) });
  }
}

const failed = (failure: MasterFailure, master: EtcdMemberConfig): CliError =>
  new CliError(
    OF_FAILURE[failure.code],
    `${failure.message}\ndata directory: ${master.dataDir}`,
    failure.code === "locked" ? { fix: "end that process, or name another --data-dir" } : {},
  );

/** Here etcd's scripts decide: it is warned of and obeyed. */
function warnOfPlainText({ cluster, name, rootPassword }: EtcdMemberConfig, log: Log): void {
  const mine = cluster.masters.find((m) => m.name === name);
  for (const url of [...(mine?.clientUrls ?? []), ...(mine?.peerUrls ?? [])]) {
    const hasPassword = rootPassword !== undefined && mine?.clientUrls.includes(url);
    const risk = hasPassword ? "can intercept passwords and data" : "can read and write everything";
    const endpoint = endpointOf(url);
    if (endpoint.kind === "tcp" && !endpoint.secure && !isLoopback(endpoint.host))
      log.warn(`plain text off loopback: everybody on this network ${risk}`, { address: stripHttpScheme(url) });
  }
}

function version(out: Out): ExitCode {
  out.print(
    `etcd Version: ${etcdVersion()}\nGit SHA: trimast-${VERSION}\nGo Version: node ${process.version}\nGo OS/Arch: ${process.platform}/${process.arch === "x64" ? "amd64" : process.arch}`,
  );
  return EXIT.done;
}
/** The etcd release whose interface is served; test/cli/etcd-flags.test.ts holds it equal to the member's. */
export const etcdVersion = (): string => "3.7.1";

function help(out: Out): ExitCode {
  const lines = (rows: Readonly<Record<string, string>>): string =>
    Object.entries(rows)
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, why]) => `  --${name}${why === "" ? "" : `: ${why}`}`)
      .join("\n");
  const whyOf = <T>(table: Readonly<Record<string, T>>, why: (row: T) => string): Readonly<Record<string, string>> =>
    Object.fromEntries(Object.entries(table).map(([name, row]) => [name, why(row)]));
  out.print(`Usage: trimast etcd [flags]     etcd's own flags and ETCD_ variables; --flag=value, --flag value, -flag\n`);
  out.print(`Supported:\n${lines(whyOf(SUPPORTED, () => ""))}\n`);
  out.print(`Accepted; what happens here instead:\n${lines(whyOf(ACCEPTED, (row) => row.means))}\n`);
  out.print(`Refused:\n${lines(whyOf(REFUSED, (row) => row.why))}`);
  return EXIT.done;
}
