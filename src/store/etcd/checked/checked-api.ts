import type { AuthApi, CallContext, EtcdApi } from "../api/index.js";
import type { Lifetime } from "./lifetime.js";
import { integer, lease, member, type Read, text } from "./readers.js";
import * as requests from "./requests.js";
import type { KvApi, KvAuthApi } from "./types.js";
import { checkedWatch } from "./watch.js";

// Wraps the store's etcd API for programs that embed the store. Their calls bypass protobuf decoding, so the arguments
// are validated here.

const nothing: Read<undefined> = () => undefined;

/** Returns a function that wraps a method of `target`. The wrapper validates both arguments, and reports every failure as a rejection. */
function methodsOf<T extends object>(target: T, lifetime: Lifetime) {
  return <K extends keyof T & string>(name: K, read: Read<ArgumentOf<T[K]>>, what = "request") => {
    const method = target[name] as (context: CallContext, argument: ArgumentOf<T[K]>) => Promise<ResultOf<T[K]>>;
    return (context: unknown, argument?: unknown) =>
      lifetime.run(() => method.call(target, requests.context(context, `${name}: context`), read(argument, `${name}: ${what}`)));
  };
}
type ArgumentOf<M> = M extends (...args: infer A) => unknown ? A[1] : never;
type ResultOf<M> = M extends (...args: never) => Promise<infer R> ? R : never;

/** Validates the arguments of every call to `api`. Once `lifetime` has ended, pending and later calls reject. */
export function checkedApi(api: EtcdApi, lifetime: Lifetime): KvApi {
  const method = methodsOf(api, lifetime);
  return {
    range: method("range", requests.range),
    rangeStream: (context, request) =>
      chunksOf(lifetime, () =>
        api.rangeStream(requests.context(context, "rangeStream: context"), requests.range(request, "rangeStream: request")),
      ),
    put: method("put", requests.put),
    deleteRange: method("deleteRange", requests.deleteRange),
    txn: method("txn", requests.txn),
    compact: method("compact", requests.compact),
    watch: checkedWatch(api, lifetime),
    leaseGrant: method("leaseGrant", requests.leaseGrant),
    leaseRevoke: method("leaseRevoke", lease, "id"),
    leaseKeepAlive: method("leaseKeepAlive", lease, "id"),
    leaseTimeToLive: method("leaseTimeToLive", requests.leaseTimeToLive),
    leaseLeases: method("leaseLeases", nothing),
    memberList: method("memberList", requests.memberList),
    memberAdd: method("memberAdd", requests.memberAdd),
    memberRemove: method("memberRemove", member, "id"),
    memberUpdate: method("memberUpdate", requests.memberUpdate),
    memberPromote: method("memberPromote", member, "id"),
    auth: checkedAuth(api.auth, lifetime),
    alarm: method("alarm", requests.alarm),
    status: method("status", nothing),
    defragment: method("defragment", nothing),
    hash: method("hash", nothing),
    hashKv: method("hashKv", integer, "revision"),
    snapshot: (context) => chunksOf(lifetime, () => api.snapshot(requests.context(context, "snapshot: context"))),
    moveLeader: method("moveLeader", member, "target"),
    downgrade: method("downgrade", requests.downgrade),
  };
}

function checkedAuth(auth: AuthApi, lifetime: Lifetime): KvAuthApi {
  const method = methodsOf(auth, lifetime);
  return {
    enable: method("enable", nothing),
    disable: method("disable", nothing),
    status: method("status", nothing),
    authenticate: method("authenticate", requests.credentials),
    userAdd: method("userAdd", requests.userAdd),
    userGet: method("userGet", text, "name"),
    userList: method("userList", nothing),
    userDelete: method("userDelete", text, "name"),
    userChangePassword: method("userChangePassword", requests.passwordChange),
    userGrantRole: method("userGrantRole", requests.roleOfUser),
    userRevokeRole: method("userRevokeRole", requests.roleOfUser),
    roleAdd: method("roleAdd", text, "role"),
    roleGet: method("roleGet", text, "role"),
    roleList: method("roleList", nothing),
    roleDelete: method("roleDelete", text, "role"),
    roleGrantPermission: method("roleGrantPermission", requests.rolePermission),
    roleRevokePermission: method("roleRevokePermission", requests.roleRange),
  };
}

async function* chunksOf<T>(lifetime: Lifetime, open: () => AsyncIterable<T>): AsyncGenerator<T> {
  const chunks = open()[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await lifetime.run(() => chunks.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    const released = chunks.return?.();
    // After a failure the source may block forever, and its `return` would block with it.
    if (lifetime.error === undefined) await released;
    else released?.catch(() => {});
  }
}
