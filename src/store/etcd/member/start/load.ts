import type { Backend, Space } from "../../../backend/types.ts";
import type { Mvcc } from "../../../mvcc/types.ts";
import type { LogPosition } from "../../../raft/types.ts";
import { AUTH_FROM, AUTH_TO, AuthState } from "../../auth/index.ts";
import type { State } from "../applier.ts";
import type { ClusterMembers } from "../membership/membership.ts";
import type { MemberDeps } from "../options.ts";
import type { StateStore } from "../state-store.ts";

// Builds a member's in-memory state (the MVCC index, users and roles) from its backend, at startup and after a snapshot is installed.

/** etcd allows a watch response to exceed the request size limit by this much before it is fragmented. */
const GRPC_OVERHEAD_BYTES = 512 * 1024;

export interface StateHooks {
  /**
   * Proposes the NOSPACE alarm. The member assigns this later, because the state is loaded before the member exists.
   */
  onQuotaExceeded: () => void;
}

export interface LoadDeps extends Pick<MemberDeps, "beginLoad" | "mvccRange"> {
  readonly config: Pick<MemberDeps["config"], "requestBytesMax" | "txnOpsMax">;
}

export interface LoadSource {
  /** The member's backend, which is the database with its applied state. */
  readonly store: StateStore;
  readonly hooks: StateHooks;
  readonly members: ClusterMembers;
  /** The last log entry that the stored state includes. */
  readonly applied: LogPosition;
}

/** Reads the whole stored state, which also verifies its checksums. Throws BackendDamaged or StoreContradiction if it is corrupt. */
export async function loadState(deps: LoadDeps, { store, hooks, members, applied }: LoadSource): Promise<State> {
  // `recordSpace` returns the synchronous key-value view of the backend, through which the MVCC store reads and writes its records.
  const mvcc = await loadMvcc(deps, store, store.recordSpace(), hooks);
  if (members.limits !== undefined) mvcc.setLimits(members.limits);
  return { mvcc, auth: await loadAuth(store), members, appliedIndex: applied.index, appliedTerm: applied.term };
}

/** Scans the MVCC records in the backend and feeds them to a loader (from `beginLoad`), which builds the MVCC store. */
async function loadMvcc(deps: LoadDeps, backend: Backend, space: Space, hooks: StateHooks): Promise<Mvcc> {
  const { requestBytesMax, txnOpsMax } = deps.config;
  const loader = deps.beginLoad({
    space,
    // These limits affect how entries are applied, so they must not come from local flags. `loadState` sets the replicated values.
    quotaBytes: 0,
    minLeaseTtlSeconds: 0,
    fragmentBytesMax: requestBytesMax + GRPC_OVERHEAD_BYTES,
    txnOpsMax,
    onQuotaExceeded: () => hooks.onQuotaExceeded(),
  });
  for await (const pairs of backend.scan(deps.mvccRange)) loader.load(pairs);
  return loader.finish();
}

/** Loads users and roles from the backend. */
export async function loadAuth(backend: Backend): Promise<AuthState> {
  const auth = new AuthState(backend);
  for await (const pairs of backend.scan({ from: AUTH_FROM, to: AUTH_TO })) auth.load(pairs);
  return auth;
}
