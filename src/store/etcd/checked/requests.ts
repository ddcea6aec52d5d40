import { NO_BYTES, NO_LEASE, NO_MEMBER } from "../../../lib/base/index.js";
import {
  type AlarmRequest,
  type CallContext,
  type Caller,
  type CompactRequest,
  type Compare,
  type CompareTarget,
  type Credentials,
  type DeleteRangeRequest,
  EtcdError,
  type LeaseGrantRequest,
  type PasswordChange,
  type Permission,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  type RoleOfUser,
  type RolePermission,
  type RoleRange,
  TXN_DEPTH_MAX,
  type TxnRequest,
  type UserAddRequest,
  type WatchCreateRequest,
} from "../api/index.js";
import {
  bytes,
  fieldsOf,
  flag,
  id,
  integer,
  lease,
  listOf,
  member,
  number,
  oneOf,
  orElse,
  type Read,
  record,
  refuse,
  text,
} from "./readers.js";

// One validator for each request of the etcd API, for programs that embed the store. Each checks the caller's object
// and fills in the defaults that protobuf decoding would supply.

const off = orElse(flag, false);
const zero = orElse(integer, 0);
const optional = <T>(read: Read<T>): Read<T | undefined> => orElse(read, undefined);
const kind = <const K extends string>(name: K): Read<K> => orElse(oneOf(name), name);
const KEYS = { key: bytes, rangeEnd: orElse(bytes, NO_BYTES) } as const;

const signal: Read<AbortSignal> = (value, path) => {
  const { aborted, addEventListener } = fieldsOf(value, path);
  return typeof aborted === "boolean" && typeof addEventListener === "function"
    ? (value as AbortSignal)
    : refuse(path, "an AbortSignal", value);
};
const caller: Read<Caller> = (value, path) =>
  typeof fieldsOf(value, path)["hasEnded"] === "boolean" ? (value as Caller) : refuse(path, "an object with the flag hasEnded", value);
const counter: Read<number> = (value, path) => (integer(value, path) >= 0 ? integer(value, path) : refuse(path, "0 or more", value));

export const context = record({
  requestId: optional(text),
  user: optional(text),
  authRevision: optional(counter),
  token: optional(text),
  commonName: optional(text),
  deadlineMonotonicMs: optional(number),
  signal: optional(signal),
  caller: optional(caller),
  requireLeader: optional(flag),
  // Drop the caller's encoding, which would enter the log unvalidated. It is only an optimization: the validated request is encoded instead.
  encoded: (): CallContext["encoded"] => undefined,
}) as Read<CallContext>;

export const range = record<RangeRequest>({
  kind: kind("range"),
  ...KEYS,
  limit: zero,
  revision: zero,
  sortOrder: orElse(oneOf("none", "ascend", "descend"), "none"),
  sortTarget: orElse(oneOf("key", "version", "create", "mod", "value"), "key"),
  serializable: off,
  keysOnly: off,
  countOnly: off,
  minModRevision: zero,
  maxModRevision: zero,
  minCreateRevision: zero,
  maxCreateRevision: zero,
});

const putFields = record<PutRequest>({
  kind: kind("put"),
  key: bytes,
  value: bytes,
  lease: orElse(lease, NO_LEASE),
  prevKv: off,
  ignoreValue: off,
  ignoreLease: off,
});
/** A missing value is a mistake, not an empty value, unless the put keeps the old one. */
export const put: Read<PutRequest> = (value, path) => {
  const input = fieldsOf(value, path);
  return putFields(input["ignoreValue"] === true && input["value"] === undefined ? { ...input, value: NO_BYTES } : input, path);
};

export const deleteRange = record<DeleteRangeRequest>({ kind: kind("deleteRange"), ...KEYS, prevKv: off });

const NUMBERED = oneOf("version", "create", "mod");
const numbered = record({ kind: NUMBERED, number: integer });
const TARGETS: Readonly<Record<CompareTarget["kind"], Read<CompareTarget>>> = {
  version: numbered,
  create: numbered,
  mod: numbered,
  value: record({ kind: oneOf("value"), value: bytes }),
  lease: record({ kind: oneOf("lease"), lease }),
  mismatch: record({ kind: oneOf("mismatch") }),
};
const targetKind = oneOf("version", "create", "mod", "value", "lease", "mismatch");
const compare = record<Compare>({
  ...KEYS,
  result: oneOf("equal", "greater", "less", "notEqual", "unknown"),
  target: (value, path) => TARGETS[targetKind(fieldsOf(value, path)["kind"], `${path}.kind`)](value, path),
});

const opKind = oneOf("range", "put", "deleteRange", "txn", "empty");
const PLAIN_OPS = { range, put, deleteRange, empty: record({ kind: oneOf("empty") }) } as const;
const anything: Read<unknown> = (value) => value;
const txnFields = record({
  kind: kind("txn"),
  compare: orElse(listOf(compare), []),
  success: orElse(listOf(anything), []),
  failure: orElse(listOf(anything), []),
});

export const txn: Read<TxnRequest> = (value, path) => txnAt(value, path, 1);
/** The depth limit also stops the recursion for a transaction that contains itself. */
function txnAt(value: unknown, path: string, depth: number): TxnRequest {
  if (depth > TXN_DEPTH_MAX) throw new EtcdError("tooManyOps", { more: `transactions nest at most ${TXN_DEPTH_MAX} levels deep` });
  const fields = txnFields(value, path);
  const branches = { success: [] as RequestOp[], failure: [] as RequestOp[] };
  for (const branch of ["success", "failure"] as const) {
    for (const [at, op] of fields[branch].entries()) {
      const opPath = `${path}.${branch}[${at}]`;
      const name = opKind(fieldsOf(op, opPath)["kind"], `${opPath}.kind`);
      branches[branch].push(name === "txn" ? txnAt(op, opPath, depth + 1) : PLAIN_OPS[name](op, opPath));
    }
  }
  return { kind: "txn", compare: fields.compare, ...branches };
}

export const compact = record<CompactRequest>({ kind: kind("compact"), revision: integer, physical: off });

export const watchCreate = record<WatchCreateRequest>({
  ...KEYS,
  startRevision: zero,
  progressNotify: off,
  filters: orElse(listOf(oneOf("noPut", "noDelete")), []),
  prevKv: off,
  watchId: orElse(id, 0n),
  fragment: off,
});

export const leaseGrant = record<LeaseGrantRequest>({ id: orElse(lease, NO_LEASE), ttl: integer });
export const leaseTimeToLive = record({ id: lease, keys: off });

export const memberList = record({ linearizable: off });
export const memberAdd = record({ peerUrls: listOf(text), isLearner: off });
export const memberUpdate = record({ id: member, peerUrls: listOf(text) });

export const alarm = record<AlarmRequest>({
  action: oneOf("get", "activate", "deactivate"),
  memberId: orElse(member, NO_MEMBER),
  alarm: orElse(oneOf("none", "nospace", "corrupt"), "none"),
});
export const downgrade = record({ action: oneOf("validate", "enable", "cancel"), version: orElse(text, "") });

export const credentials = record<Credentials>({ name: text, password: text });
export const passwordChange = record<PasswordChange>({ name: text, password: text, hashedPassword: optional(text) });
export const userAdd = record<UserAddRequest>({ name: text, password: text, noPassword: off });
export const roleOfUser = record<RoleOfUser>({ user: text, role: text });
const permission = record<Permission>({ type: oneOf("read", "write", "readwrite", "unknown"), ...KEYS });
export const rolePermission = record<RolePermission>({ role: text, permission: optional(permission) });
export const roleRange = record<RoleRange>({ role: text, ...KEYS });
