import type { Backend, Space } from "../../../backend/types.js";
import type { Mvcc } from "../../../mvcc/types.js";
import type { LogPosition } from "../../../raft/types.js";
import { AUTH_FROM, AUTH_TO, AuthState } from "../../auth/index.js";
import type { State } from "../applier.js";
import type { ClusterMembers } from "../membership/membership.js";
import type { MemberParts } from "../options.js";
import type { StateStore } from "../state-store.js";

export interface StateHooks {
  /** Late-bound: the member proposes the alarm. */
  onQuotaExceeded: () => void;
}

export interface LoadParts extends Pick<MemberParts, "beginLoad" | "mvccRange"> {
  readonly config: Pick<MemberParts["config"], "requestBytesMax" | "txnOpsMax">;
}

export interface LoadSource {
  readonly store: StateStore;
  readonly hooks: StateHooks;
  readonly members: ClusterMembers;
  readonly at: LogPosition;
}

/** Reads the whole stored state, which verifies it. Throws BackendDamaged or StoreContradiction. */
export async function loadState(parts: LoadParts, { store, hooks, members, at }: LoadSource): Promise<State> {
  const mvcc = await loadMvcc(parts, store, store.recordSpace(), hooks);
  if (members.limits !== undefined) mvcc.setLimits(members.limits);
  return { mvcc, auth: await loadAuth(store), members, appliedIndex: at.index, appliedTerm: at.term };
}

async function loadMvcc(parts: LoadParts, backend: Backend, space: Space, hooks: StateHooks): Promise<Mvcc> {
  const { requestBytesMax, txnOpsMax } = parts.config;
  const loader = parts.beginLoad({
    space,
    // Limits that decide the outcome of an entry come from the replicated state alone.
    quotaBytes: 0,
    minLeaseTtlSeconds: 0,
    fragmentBytesMax: requestBytesMax + 512 * 1024,
    txnOpsMax,
    onQuotaExceeded: () => hooks.onQuotaExceeded(),
  });
  for await (const pairs of backend.scan(parts.mvccRange)) loader.load(pairs);
  return loader.finish();
}

/** Users and roles, as the backend has them. */
export async function loadAuth(backend: Backend): Promise<AuthState> {
  const auth = new AuthState(backend);
  for await (const pairs of backend.scan({ from: AUTH_FROM, to: AUTH_TO })) auth.load(pairs);
  return auth;
}
