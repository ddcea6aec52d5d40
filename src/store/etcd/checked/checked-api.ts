import type { AuthApi, CallContext, EtcdApi } from "../api/index.ts";
import type { Lifetime } from "./lifetime.ts";
import * as requests from "./requests.ts";
import type { KvApi, KvAuthApi } from "./types.ts";
import { requireInteger, requireLeaseId, requireMemberId, requireString, type Validator } from "./validators.ts";
import { checkedWatch } from "./watch.ts";

// Wraps the store's etcd API for programs that embed the store. Their calls bypass protobuf decoding, so the arguments
// are validated ("checked") here. Each function of the `requests` module, such as `requests.put` or `requests.context`, validates one
// type of argument, and returns the valid value or throws.

const noArgument: Validator<undefined> = () => undefined;

/**
 * Returns a function that wraps a method of `target`. The wrapper validates the call context and the method's argument, and reports
 * every failure as a rejected promise. `argumentName` is what validation errors call the argument, as in "leaseRevoke: id".
 */
function createMethodWrapper<T extends object>(target: T, lifetime: Lifetime) {
  return <K extends keyof T & string>(name: K, validate: Validator<ArgumentOf<T[K]>>, argumentName = "request") => {
    const method = target[name] as (context: CallContext, argument: ArgumentOf<T[K]>) => Promise<ResultOf<T[K]>>;
    return (context: unknown, argument?: unknown) =>
      lifetime.run(() =>
        method.call(target, requests.context(context, `${name}: context`), validate(argument, `${name}: ${argumentName}`)),
      );
  };
}
type ArgumentOf<M> = M extends (...args: infer A) => unknown ? A[1] : never;
type ResultOf<M> = M extends (...args: never) => Promise<infer R> ? R : never;

/** Validates the arguments of every call to `api`. Once the store has stopped, as tracked by `lifetime`, pending and later calls reject. */
export function checkedApi(api: EtcdApi, lifetime: Lifetime): KvApi {
  const wrap = createMethodWrapper(api, lifetime);
  return {
    range: wrap("range", requests.range),
    rangeStream: (context, request) =>
      streamWhileAlive(lifetime, () =>
        api.rangeStream(requests.context(context, "rangeStream: context"), requests.range(request, "rangeStream: request")),
      ),
    put: wrap("put", requests.put),
    deleteRange: wrap("deleteRange", requests.deleteRange),
    txn: wrap("txn", requests.txn),
    compact: wrap("compact", requests.compact),
    watch: checkedWatch(api, lifetime),
    leaseGrant: wrap("leaseGrant", requests.leaseGrant),
    leaseRevoke: wrap("leaseRevoke", requireLeaseId, "id"),
    leaseKeepAlive: wrap("leaseKeepAlive", requireLeaseId, "id"),
    leaseTimeToLive: wrap("leaseTimeToLive", requests.leaseTimeToLive),
    leaseLeases: wrap("leaseLeases", noArgument),
    memberList: wrap("memberList", requests.memberList),
    memberAdd: wrap("memberAdd", requests.memberAdd),
    memberRemove: wrap("memberRemove", requireMemberId, "id"),
    memberUpdate: wrap("memberUpdate", requests.memberUpdate),
    memberPromote: wrap("memberPromote", requireMemberId, "id"),
    auth: createCheckedAuthApi(api.auth, lifetime),
    alarm: wrap("alarm", requests.alarm),
    status: wrap("status", noArgument),
    defragment: wrap("defragment", noArgument),
    hash: wrap("hash", noArgument),
    hashKv: wrap("hashKv", requireInteger, "revision"),
    snapshot: (context) => streamWhileAlive(lifetime, () => api.snapshot(requests.context(context, "snapshot: context"))),
    moveLeader: wrap("moveLeader", requireMemberId, "target"),
    downgrade: wrap("downgrade", requests.downgrade),
  };
}

function createCheckedAuthApi(auth: AuthApi, lifetime: Lifetime): KvAuthApi {
  const wrap = createMethodWrapper(auth, lifetime);
  return {
    enable: wrap("enable", noArgument),
    disable: wrap("disable", noArgument),
    status: wrap("status", noArgument),
    authenticate: wrap("authenticate", requests.credentials),
    userAdd: wrap("userAdd", requests.userAdd),
    userGet: wrap("userGet", requireString, "name"),
    userList: wrap("userList", noArgument),
    userDelete: wrap("userDelete", requireString, "name"),
    userChangePassword: wrap("userChangePassword", requests.passwordChange),
    userGrantRole: wrap("userGrantRole", requests.roleOfUser),
    userRevokeRole: wrap("userRevokeRole", requests.roleOfUser),
    roleAdd: wrap("roleAdd", requireString, "role"),
    roleGet: wrap("roleGet", requireString, "role"),
    roleList: wrap("roleList", noArgument),
    roleDelete: wrap("roleDelete", requireString, "role"),
    roleGrantPermission: wrap("roleGrantPermission", requests.rolePermission),
    roleRevokePermission: wrap("roleRevokePermission", requests.roleRange),
  };
}

async function* streamWhileAlive<T>(lifetime: Lifetime, open: () => AsyncIterable<T>): AsyncGenerator<T> {
  const chunks = open()[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await lifetime.run(() => chunks.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    const closing = chunks.return?.();
    // After a failure the source may block forever, and its `return` would block with it.
    if (lifetime.error === undefined) await closing;
    else closing?.catch(() => {});
  }
}
