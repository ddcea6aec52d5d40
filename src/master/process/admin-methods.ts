import type { MasterStatus } from "../../cluster/control/index.js";
import { AdminService } from "../../lib/wire/gen/trimast-admin.js";
import { type CallContext, EtcdError, GRPC } from "../../store/etcd/api/index.js";
import { type MemberApi, type StoreMember, UpgradeRefused } from "../../store/etcd/member/index.js";
import { RpcError, type RpcMethod, unary } from "../../store/etcd/rpc/index.js";
import type { BackupFailed, BackupScheduler } from "../backups/index.js";
import type { Departure } from "./departure.js";

export interface AdminDependencies {
  readonly status: () => MasterStatus;
  /** Exits this master (the control-plane process), so that systemd restarts it. It is undefined if no service manager runs the master. */
  readonly restart: (() => void) | undefined;
  /** Validates the current settings, and rejects if the master would fail to start with them. */
  readonly checkNextStart?: (() => Promise<void>) | undefined;
  readonly backups: BackupScheduler | undefined;
  readonly departure: Pick<Departure, "leave">;
}
/** The delay lets the response be sent before the restart. */
const RESTART_AFTER_MS = 50;

/**
 * Builds the error for a rejected restart. The suggested fix is appended to the message, because that is the only field
 * that all CLI versions print.
 */
function restartRefusedError(name: string, { message, fix }: Error & { readonly fix?: unknown }): RpcError {
  const advice = typeof fix === "string" ? `   fix: on ${name}, ${fix}` : "";
  return new RpcError(GRPC.failedPrecondition, `${name} keeps running, because its next start would fail: ${message}${advice}`);
}

/**
 * Returns the admin RPCs that Trimast adds to a member's etcd client port: status, restart, leave, and the steps of a rolling upgrade. Each
 * rejects callers without the etcd root role. gRPC reflection does not list these RPCs, so that it shows only etcd's services.
 */
export function adminMethods(member: StoreMember, api: MemberApi, deps: AdminDependencies): readonly RpcMethod[] {
  const { status, restart, checkNextStart, backups, departure } = deps;
  const requireRootRole = (context: CallContext) => member.gate.admin(context);
  const raiseClusterVersion = (context: CallContext): Promise<boolean> =>
    api.finishUpgrade(context).catch((error: unknown) => {
      throw error instanceof UpgradeRefused ? new RpcError(GRPC.failedPrecondition, error.message) : error;
    });
  return [
    unary(AdminService.status, async (context) => {
      await requireRootRole(context);
      return { json: JSON.stringify(status()) };
    }),
    unary(AdminService.restart, async (context) => {
      await requireRootRole(context);
      if (restart === undefined)
        throw new RpcError(GRPC.failedPrecondition, "this master is not managed by a service that would restart it");
      await checkNextStart?.().catch((error: Error) => {
        throw restartRefusedError(status().name, error);
      });
      setTimeout(restart, RESTART_AFTER_MS);
      return {};
    }),
    unary(AdminService.leave, async (context) => {
      await requireRootRole(context);
      // The departure waits for the calls on this port, so this call cannot wait for it. The stop that follows reports any error.
      departure.leave().catch(() => {});
      return {};
    }),
    unary(AdminService.backUpForUpgrade, async (context) => {
      await requireRootRole(context);
      // The response has `path` on success, `why` and `fix` on failure, and neither if backups are disabled.
      const saved = await backups?.save("upgrade").catch(({ message, fix }: BackupFailed) => ({ why: message, fix }));
      return { name: status().name, path: "", why: "", fix: "", ...saved };
    }),
    unary(AdminService.finishUpgrade, async (context, { dryRun }) => {
      if (member.isLearner) throw new EtcdError("notForLearner");
      // `outOfService` is the error code of a member that has stopped serving, for example because its data is corrupt.
      if (member.outOfService !== undefined) throw new EtcdError(member.outOfService);
      await requireRootRole(context);
      // Wait for a linearizable read barrier, so that the members' versions are up to date.
      await member.readable(context);
      const raised = !dryRun && (await raiseClusterVersion(context));
      // `blockers` lists the members that prevent raising the cluster version to the newest one that this release supports.
      const { cluster: clusterVersion, newest: newestVersion, blockers } = member.versions;
      return { clusterVersion, newestVersion, raised, blockers: [...blockers] };
    }),
  ];
}
