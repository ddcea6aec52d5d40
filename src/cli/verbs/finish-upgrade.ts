import { pick } from "../../cluster/settings/index.js";
import { clusterIn } from "../../operations/observe/index.js";
import { EtcdError, GRPC, isUnavailable } from "../../store/etcd/api/index.js";
import { RemoteAdmin, RemoteError, type RemoteOptions } from "../../store/etcd/rpc/client/index.js";
import { isConfirmed } from "../confirm.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { endpointsOf, explained, type KvFlags, remotesFor } from "../kv/kv.js";
import { FINISH_UPGRADE_TIMEOUT_MS, KV_TIMEOUT_MS, UPGRADE_BACKUP_TIMEOUT_MS } from "../limits.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { ok, warn } from "../style.js";
import { durationOf } from "./faults.js";

export interface FinishUpgradeFlags extends KvFlags {
  readonly yes?: boolean;
}
type Versions = Awaited<ReturnType<RemoteAdmin["finishUpgrade"]>>;

const NO_WAY_BACK = "release 0.3.0 and earlier ones can no longer open this cluster's data";

/** Raises the cluster's version. Repeating it changes nothing. */
export async function finishUpgrade(flags: FinishUpgradeFlags, out: Out): Promise<ExitCode> {
  // This cannot be undone, so etcd's default address is not tried: it may be another cluster's.
  if (pick(flags.endpoints, "endpoints", process.env) === undefined) clusterIn(dataDirOf(flags.dataDir, process.env));
  const endpoints = endpointsOf(flags);
  const timeoutMs = durationOf(flags.timeout, "--timeout");
  const optionsFor = remotesFor(flags);
  const members = endpoints.map((endpoint) => optionsFor([endpoint]));
  const { member, versions } = await findMember(members, timeoutMs ?? KV_TIMEOUT_MS);
  if (versions.clusterVersion >= versions.newestVersion) return report(versions, flags, out);
  if (versions.blockers.length > 0) throw refused(`not running this release, or not reachable: ${versions.blockers.join(", ")}`);
  if (!flags.yes && !(await confirmed())) {
    out.complain(warn(out.errorStyle, "nothing was changed"));
    return EXIT.failed;
  }
  const backups = await backUpAll(members, { required: member, timeoutMs: timeoutMs ?? UPGRADE_BACKUP_TIMEOUT_MS }, out);
  if (flags.output !== "json") for (const { name, path } of backups) out.print(ok(out.style, `${name} saved ${path}`));
  const raiseMs = timeoutMs ?? FINISH_UPGRADE_TIMEOUT_MS;
  const raised = await call(member, { dryRun: false, timeoutMs: raiseMs }).catch((error: unknown) => {
    if (error instanceof RemoteError && error.code === GRPC.failedPrecondition) throw refused(error.message);
    throw explained(error, member.endpoints, raiseMs);
  });
  return report(raised, flags, out);
}

async function call(
  member: RemoteOptions,
  { dryRun, timeoutMs }: { readonly dryRun: boolean; readonly timeoutMs: number },
): Promise<Versions> {
  const admin = new RemoteAdmin(member);
  try {
    return await admin.finishUpgrade({ deadlineMonotonicMs: performance.now() + timeoutMs }, { dryRun });
  } finally {
    admin.close();
  }
}

/** Each member that keeps backups saves one. The client ports of some may not be reachable from here, but that of `required` was. */
async function backUpAll(
  members: readonly RemoteOptions[],
  { required, timeoutMs }: { readonly required: RemoteOptions; readonly timeoutMs: number },
  out: Out,
): Promise<readonly { readonly name: string; readonly path: string }[]> {
  const backUp = async (member: RemoteOptions) => {
    const admin = new RemoteAdmin(member);
    const within = (ms: number) => ({ deadlineMonotonicMs: performance.now() + ms });
    try {
      // A backup may take minutes; an endpoint that is silent must not.
      await admin.status(within(Math.min(timeoutMs, KV_TIMEOUT_MS)));
      return [await admin.backUpForUpgrade(within(timeoutMs))];
    } catch (error) {
      if (member === required) throw explained(error, member.endpoints, timeoutMs);
      out.complain(warn(out.errorStyle, `no backup at ${member.endpoints.join()}: ${(error as Error).message}`));
      return [];
    } finally {
      admin.close();
    }
  };
  const answers = (await Promise.all(members.map(backUp))).flat();
  const failed = answers.find(({ why }) => why !== "");
  if (failed !== undefined) throw new CliError("TE0208", `${failed.name} cannot save a backup first: ${failed.why}`, { fix: failed.fix });
  return answers.filter(({ path }) => path !== "");
}

/** The first that can answer: others may be down, or of an earlier release. */
async function findMember(
  members: readonly RemoteOptions[],
  timeoutMs: number,
): Promise<{ readonly member: RemoteOptions; readonly versions: Versions }> {
  const attempts = members.map(async (member) => ({ member, versions: await call(member, { dryRun: true, timeoutMs }) }));
  try {
    return await Promise.any(attempts);
  } catch (failure) {
    const errors: readonly unknown[] = (failure as AggregateError).errors;
    const endpoints = members.flatMap((member) => member.endpoints);
    const isEarlier = (error: unknown): boolean => error instanceof RemoteError && error.code === GRPC.unimplemented;
    const earlier = endpoints.filter((_, at) => isEarlier(errors[at]));
    const refusal = errors.find((error) => error instanceof EtcdError && !isUnavailable(error));
    if (refusal === undefined && earlier.length > 0) throw refused(`not running this release: ${earlier.join(", ")}`);
    const isAway = (error: unknown): boolean => error instanceof RemoteError && error.code === GRPC.unavailable;
    throw explained(refusal ?? errors.find((error) => !isAway(error)) ?? errors[0], endpoints, timeoutMs);
  }
}

const refused = (why: string): CliError => new CliError("TE0208", why);

async function confirmed(): Promise<boolean> {
  if (!process.stdin.isTTY) throw new CliError("TE0205", `after finish-upgrade, ${NO_WAY_BACK}`, { fix: "repeat it with --yes" });
  return isConfirmed(`afterwards ${NO_WAY_BACK}. Finish the upgrade?`);
}

function report({ clusterVersion, raised }: Versions, flags: FinishUpgradeFlags, out: Out): ExitCode {
  const text = raised
    ? `the cluster's version is now ${clusterVersion}: ${NO_WAY_BACK}`
    : `the cluster's version is ${clusterVersion} already`;
  out.print(flags.output === "json" ? JSON.stringify({ clusterVersion, raised }) : ok(out.style, text));
  return EXIT.done;
}
