import type { ControlRoutes, MasterStatus } from "../../cluster/control/index.ts";
import { PutRequest } from "../../lib/wire/gen/etcd-rpc.ts";
import { AdminService } from "../../lib/wire/gen/trimast-admin.ts";
import { type CallContext, EtcdError, GRPC } from "../../store/etcd/api/index.ts";
import { putResponseBytes, toPut } from "../../store/etcd/codec/index.ts";
import { type MemberApi, type StoreMember, TRACE_FETCH_MS_MAX, UpgradeRefused } from "../../store/etcd/member/index.ts";
import { type ClientPort, RpcError, type RpcMethod, unary } from "../../store/etcd/rpc/index.ts";
import type { BackupFailed, BackupScheduler } from "../backups/index.ts";
import type { Departure } from "./departure.ts";
import { raiseServedKubernetes } from "./kubernetes-release.ts";

export interface AdminDependencies {
  readonly status: () => MasterStatus;
  readonly clientPorts: readonly ClientPort[];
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

/** An administrative call. Its `route` on the control socket is absent if only commands on other machines need the call. */
interface AdminCall {
  readonly method: RpcMethod;
  readonly route?: ControlRoutes;
}

export interface AdminCalls {
  /** The admin service on the client ports. gRPC reflection does not list it, so that it shows only etcd's services. */
  readonly methods: readonly RpcMethod[];
  readonly routes: ControlRoutes;
}

/**
 * Returns a master's administrative calls for both of their transports. The admin service rejects callers without etcd's root role,
 * and the control socket is protected by its file mode.
 */
export function createAdminCalls(member: StoreMember, api: MemberApi, deps: AdminDependencies): AdminCalls {
  const calls = listAdminCalls(member, api, deps);
  return {
    methods: calls.map(({ method }) => method),
    routes: Object.fromEntries(calls.flatMap(({ route = {} }) => Object.entries(route))),
  };
}

function listAdminCalls(member: StoreMember, api: MemberApi, deps: AdminDependencies): readonly AdminCall[] {
  const { status, restart, checkNextStart, backups, departure } = deps;
  const asRoot =
    <Response>(run: () => Promise<Response> | Response) =>
    async (context: CallContext): Promise<Response> => {
      await member.gate.admin(context);
      return run();
    };
  const leave = async (caller: { readonly usesClientPort: boolean }): Promise<{ hasLeft: true }> => {
    const { name, isWaiting } = status();
    if (isWaiting) throw new RpcError(GRPC.failedPrecondition, `${name} is still starting, and serves no clients yet`);
    await departure.leave(caller);
    return { hasLeft: true };
  };
  const exitToRestart = async (): Promise<object> => {
    if (restart === undefined) throw new RpcError(GRPC.failedPrecondition, "this master is not managed by a service that would restart it");
    await checkNextStart?.().catch((error: Error) => {
      throw restartRefusedError(status().name, error);
    });
    setTimeout(restart, RESTART_AFTER_MS);
    return {};
  };
  const backUp = async () => {
    // The response has `path` on success, `why` and `fix` on failure, and neither if backups are disabled.
    const saved = await backups?.save("upgrade").catch(({ message, fix }: BackupFailed) => ({ why: message, fix }));
    return { name: status().name, path: "", why: "", fix: "", ...saved };
  };
  return [
    {
      route: { "GET /status": () => withConnections(deps, 0) },
      method: unary(
        AdminService.status,
        asRoot(() => ({ json: JSON.stringify(withConnections(deps, 1)) })),
      ),
    },
    {
      route: { "POST /leave": () => leave({ usesClientPort: false }) },
      method: unary(
        AdminService.leave,
        asRoot(() => leave({ usesClientPort: true })),
      ),
    },
    { method: unary(AdminService.restart, asRoot(exitToRestart)) },
    { method: unary(AdminService.backUpForUpgrade, asRoot(backUp)) },
    { method: finishUpgradeMethod(member, api, deps) },
    {
      route: { "GET /raft": () => member.history.report() },
      method: unary(
        AdminService.raft,
        asRoot(() => ({ json: JSON.stringify(member.history.report()) })),
      ),
    },
    { method: tracePutMethod(member, api) },
  ];
}

function finishUpgradeMethod(member: StoreMember, api: MemberApi, { status }: AdminDependencies): RpcMethod {
  const raiseClusterVersion = (context: CallContext): Promise<boolean> =>
    api.finishUpgrade(context).catch((error: unknown) => {
      throw error instanceof UpgradeRefused ? new RpcError(GRPC.failedPrecondition, error.message) : error;
    });
  return unary(AdminService.finishUpgrade, async (context, { dryRun }) => {
    if (member.isLearner) throw new EtcdError("notForLearner");
    // `outOfService` is the error code of a member that has stopped serving, for example because its data is corrupt.
    if (member.outOfService !== undefined) throw new EtcdError(member.outOfService);
    await member.gate.admin(context);
    // Wait for a linearizable read barrier, so that the members' versions are up to date.
    await member.readable(context);
    const raised = !dryRun && (await raiseClusterVersion(context));
    // Only now is it certain that all masters can serve the latest release of Kubernetes.
    if (!dryRun && status().kubernetes !== undefined) await raiseServedKubernetes(member, api, context);
    const { release: kubernetes = "", isBehind: kubernetesIsBehind = false } = status().kubernetes ?? {};
    // `blockers` lists the members that prevent raising the cluster version to the newest one that this release supports.
    const { cluster: clusterVersion, newest: newestVersion, blockers } = member.versions;
    return { clusterVersion, newestVersion, raised, blockers: [...blockers], kubernetes, kubernetesIsBehind };
  });
}

const TIMEOUTS: readonly string[] = ["timeout", "timeoutLeaderFail", "timeoutConnectionLost"];

/** The put is checked and applied like any other. It ends somewhat before the caller's deadline, so that its trace still arrives. */
function tracePutMethod(member: StoreMember, api: MemberApi): RpcMethod {
  return unary(AdminService.tracePut, async (context, { put }) => {
    const request = toPut(decodePut(put));
    const { deadlineMonotonicMs: deadlineMs = Number.POSITIVE_INFINITY } = context;
    const marginMs = Math.min(2 * TRACE_FETCH_MS_MAX, (deadlineMs - member.nowMs()) / 2);
    const putContext = { ...context, deadlineMonotonicMs: deadlineMs - marginMs };
    const { outcome, trace } = await member.traces.follow(request, () => api.put(putContext, request));
    const traceJson = JSON.stringify(trace);
    if (outcome.status === "fulfilled") return { put: putResponseBytes(outcome.value), traceJson };
    if (outcome.reason instanceof EtcdError && TIMEOUTS.includes(outcome.reason.code)) return { error: outcome.reason.message, traceJson };
    throw outcome.reason;
  });
}

function decodePut(bytes: Uint8Array): PutRequest {
  try {
    return PutRequest.from(bytes);
  } catch {
    throw new RpcError(GRPC.invalidArgument, "the put is not a valid PutRequest");
  }
}

/** `own` is the number of connections that the request itself uses. */
function withConnections({ status, clientPorts }: AdminDependencies, own: number): MasterStatus {
  const open = clientPorts.reduce((sum, port) => sum + port.countConnections(), 0);
  return { ...status(), storeConnections: Math.max(0, open - own) };
}
