import { EtcdError, GRPC, isUnavailable } from "../../store/etcd/api/index.ts";
import { RemoteAdmin, RemoteError, type RemoteOptions } from "../../store/etcd/rpc/client/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import { toStoreOperationError } from "../observe/remote/index.ts";

const REQUEST_TIMEOUT_MS = 5_000;
/** The timeout for raising the version, which first makes every member hash its whole store. */
const RAISE_TIMEOUT_MS = 60_000;
/** The timeout for a backup, which reads the data twice. */
const BACKUP_TIMEOUT_MS = 15 * 60_000;

/** The cluster's version, the newest version that this release supports, and the members that block an upgrade. */
export type Versions = Awaited<ReturnType<RemoteAdmin["finishUpgrade"]>>;
export type UpgradeEvent = Warning | { readonly kind: "backupSaved"; readonly name: string; readonly path: string };

export interface UpgradeOptions {
  /** The connection options for each member. */
  readonly members: readonly RemoteOptions[];
  /** Replaces the default timeout of each step. */
  readonly timeoutMs: number | undefined;
  /** Prompts the user before the irreversible step. It is called only if the version can be raised. */
  readonly confirm: (versions: Versions) => Promise<boolean>;
  readonly report: Report<UpgradeEvent>;
}

/**
 * Finishes a rolling upgrade by raising the cluster version, as etcd does once all members run the new version.
 * Rollback is impossible afterwards, so the members save backups first. It is idempotent.
 */
export async function raiseClusterVersion({ members, timeoutMs, confirm, report }: UpgradeOptions): Promise<Versions | "declined"> {
  const { member, versions } = await findRespondingMember(members, timeoutMs ?? REQUEST_TIMEOUT_MS);
  if (versions.clusterVersion >= versions.newestVersion && !versions.kubernetesIsBehind) return versions;
  if (versions.blockers.length > 0)
    throw upgradeBlockedError(`not running this release, or not reachable: ${versions.blockers.join(", ")}`);
  if (!(await confirm(versions))) return "declined";

  const backups = await backUpAll(members, { required: member, timeoutMs: timeoutMs ?? BACKUP_TIMEOUT_MS }, report);
  for (const { name, path } of backups) report({ kind: "backupSaved", name, path });

  const raiseTimeoutMs = timeoutMs ?? RAISE_TIMEOUT_MS;
  return callFinishUpgrade(member, { dryRun: false, timeoutMs: raiseTimeoutMs }).catch((error: unknown) => {
    if (error instanceof RemoteError && error.code === GRPC.failedPrecondition) throw upgradeBlockedError(error.message);
    throw toStoreOperationError(error, member.endpoints, raiseTimeoutMs);
  });
}

async function callFinishUpgrade(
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

/**
 * Makes every member with backups enabled save one, and throws if a member reports that it cannot. A failed request is only a warning,
 * unless it went to `required`, the member through which the version will be raised.
 */
async function backUpAll(
  members: readonly RemoteOptions[],
  { required, timeoutMs }: { readonly required: RemoteOptions; readonly timeoutMs: number },
  report: Report<UpgradeEvent>,
): Promise<readonly { readonly name: string; readonly path: string }[]> {
  const backUp = async (member: RemoteOptions) => {
    const admin = new RemoteAdmin(member);
    const deadlineIn = (ms: number) => ({ deadlineMonotonicMs: performance.now() + ms });
    try {
      // Probe first with a short timeout, so that an unresponsive endpoint does not use up the long timeout of a
      // backup.
      await admin.status(deadlineIn(Math.min(timeoutMs, REQUEST_TIMEOUT_MS)));
      return [await admin.backUpForUpgrade(deadlineIn(timeoutMs))];
    } catch (error) {
      if (member === required) throw toStoreOperationError(error, member.endpoints, timeoutMs);
      report({ kind: "warning", text: `no backup at ${member.endpoints.join()}: ${(error as Error).message}` });
      return [];
    } finally {
      admin.close();
    }
  };
  const results = (await Promise.all(members.map(backUp))).flat();
  for (const { name, why: failure, fix } of results)
    if (failure !== "") throw new OperationError("upgradeBlocked", `${name} cannot save a backup first: ${failure}`, { fix });
  // A member on which backups are disabled returns no path.
  return results.filter(({ path }) => path !== "");
}

/** Returns the first member that responds. Others may be down, or run an older version. */
async function findRespondingMember(
  members: readonly RemoteOptions[],
  timeoutMs: number,
): Promise<{ readonly member: RemoteOptions; readonly versions: Versions }> {
  const attempts = members.map(async (member) => ({ member, versions: await callFinishUpgrade(member, { dryRun: true, timeoutMs }) }));
  try {
    return await Promise.any(attempts);
  } catch (failure) {
    throw chooseMostUsefulError((failure as AggregateError).errors, members, timeoutMs);
  }
}

/** Chooses what to report after the request has failed everywhere. `errors` has one entry for each of the `members`. */
function chooseMostUsefulError(errors: readonly unknown[], members: readonly RemoteOptions[], timeoutMs: number): unknown {
  const endpoints = members.flatMap((member) => member.endpoints);
  const rejection = errors.find((error) => error instanceof EtcdError && !isUnavailable(error));
  if (rejection !== undefined) return toStoreOperationError(rejection, endpoints, timeoutMs);

  const outdatedEndpoints = members.flatMap((member, index) => (hasGrpcCode(errors[index], GRPC.unimplemented) ? member.endpoints : []));
  if (outdatedEndpoints.length > 0) return upgradeBlockedError(`not running this release: ${outdatedEndpoints.join(", ")}`);

  const errorOfReachableMember = errors.find((error) => !hasGrpcCode(error, GRPC.unavailable));
  return toStoreOperationError(errorOfReachableMember ?? errors[0], endpoints, timeoutMs);
}

const hasGrpcCode = (error: unknown, code: number): boolean => error instanceof RemoteError && error.code === code;

const upgradeBlockedError = (why: string): OperationError => new OperationError("upgradeBlocked", why);
