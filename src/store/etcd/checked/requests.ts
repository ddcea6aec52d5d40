import { NO_BYTES, NO_LEASE, NO_MEMBER } from "../../../lib/base/index.ts";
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
} from "../api/index.ts";
import {
  listOf,
  objectOf,
  oneOf,
  requireBoolean,
  requireBytes,
  requireId,
  requireInteger,
  requireLeaseId,
  requireMemberId,
  requireNumber,
  requireObject,
  requireString,
  throwTypeError,
  type Validator,
  withDefault,
} from "./validators.ts";

// One validator for each request of the etcd API, for programs that embed the store. Each checks the caller's object
// and fills in the defaults that protobuf decoding would supply. A validator takes a value and its path for error messages, such as
// "request.success[0].key".

const falseByDefault = withDefault(requireBoolean, false);
const zeroByDefault = withDefault(requireInteger, 0);
const optional = <T>(validate: Validator<T>): Validator<T | undefined> => withDefault(validate, undefined);
const kind = <const K extends string>(name: K): Validator<K> => withDefault(oneOf(name), name);
const KEY_RANGE_FIELDS = { key: requireBytes, rangeEnd: withDefault(requireBytes, NO_BYTES) } as const;

const signal: Validator<AbortSignal> = (value, path) => {
  const { aborted, addEventListener } = requireObject(value, path);
  return typeof aborted === "boolean" && typeof addEventListener === "function"
    ? (value as AbortSignal)
    : throwTypeError(path, "an AbortSignal", value);
};

/** The store polls the `hasEnded` flag, and stops working on a request that was canceled or whose client has disconnected. */
const caller: Validator<Caller> = (value, path) =>
  typeof requireObject(value, path)["hasEnded"] === "boolean"
    ? (value as Caller)
    : throwTypeError(path, "an object with the flag hasEnded", value);

const nonNegativeInteger: Validator<number> = (value, path) =>
  requireInteger(value, path) >= 0 ? requireInteger(value, path) : throwTypeError(path, "0 or more", value);

export const context = objectOf({
  requestId: optional(requireString),
  user: optional(requireString),
  authRevision: optional(nonNegativeInteger),
  token: optional(requireString),
  commonName: optional(requireString),
  deadlineMonotonicMs: optional(requireNumber),
  signal: optional(signal),
  caller: optional(caller),
  requireLeader: optional(requireBoolean),
  // `encoded` holds a request's original protobuf bytes, which the store copies to the Raft log. Bytes from an embedding program would
  // bypass validation, so they are dropped, and the store encodes the validated request instead.
  encoded: (): CallContext["encoded"] => undefined,
}) as Validator<CallContext>;

export const range = objectOf<RangeRequest>({
  kind: kind("range"),
  ...KEY_RANGE_FIELDS,
  limit: zeroByDefault,
  revision: zeroByDefault,
  sortOrder: withDefault(oneOf("none", "ascend", "descend"), "none"),
  sortTarget: withDefault(oneOf("key", "version", "create", "mod", "value"), "key"),
  serializable: falseByDefault,
  keysOnly: falseByDefault,
  countOnly: falseByDefault,
  minModRevision: zeroByDefault,
  maxModRevision: zeroByDefault,
  minCreateRevision: zeroByDefault,
  maxCreateRevision: zeroByDefault,
});

const putFields = objectOf<PutRequest>({
  kind: kind("put"),
  key: requireBytes,
  value: requireBytes,
  lease: withDefault(requireLeaseId, NO_LEASE),
  prevKv: falseByDefault,
  ignoreValue: falseByDefault,
  ignoreLease: falseByDefault,
});

/** The value is required unless `ignoreValue` is set. An omitted value is probably a mistake, so it does not default to empty. */
export const put: Validator<PutRequest> = (value, path) => {
  const input = requireObject(value, path);
  return putFields(input["ignoreValue"] === true && input["value"] === undefined ? { ...input, value: NO_BYTES } : input, path);
};

export const deleteRange = objectOf<DeleteRangeRequest>({ kind: kind("deleteRange"), ...KEY_RANGE_FIELDS, prevKv: falseByDefault });

const numericTargetKind = oneOf("version", "create", "mod");
const numericTarget = objectOf({ kind: numericTargetKind, number: requireInteger });
const TARGETS: Readonly<Record<CompareTarget["kind"], Validator<CompareTarget>>> = {
  version: numericTarget,
  create: numericTarget,
  mod: numericTarget,
  value: objectOf({ kind: oneOf("value"), value: requireBytes }),
  lease: objectOf({ kind: oneOf("lease"), lease: requireLeaseId }),
  // The protobuf decoder produces this kind if the target matches none of the values of etcd's CompareTarget enum.
  mismatch: objectOf({ kind: oneOf("mismatch") }),
};
const targetKind = oneOf("version", "create", "mod", "value", "lease", "mismatch");
const compare = objectOf<Compare>({
  ...KEY_RANGE_FIELDS,
  // "unknown" represents a comparison operator that etcd does not recognize.
  result: oneOf("equal", "greater", "less", "notEqual", "unknown"),
  target: (value, path) => TARGETS[targetKind(requireObject(value, path)["kind"], `${path}.kind`)](value, path),
});

// "empty" stands for a RequestOp in which no request is set.
const opKind = oneOf("range", "put", "deleteRange", "txn", "empty");
const NON_TXN_OPS = { range, put, deleteRange, empty: objectOf({ kind: oneOf("empty") }) } as const;
const unvalidated: Validator<unknown> = (value) => value;
const txnFields = objectOf({
  kind: kind("txn"),
  compare: withDefault(listOf(compare), []),
  success: withDefault(listOf(unvalidated), []),
  failure: withDefault(listOf(unvalidated), []),
});

export const txn: Validator<TxnRequest> = (value, path) => validateTxn(value, path, 1);

/** The depth limit also stops the recursion for a transaction that contains itself. */
function validateTxn(value: unknown, path: string, depth: number): TxnRequest {
  if (depth > TXN_DEPTH_MAX) throw new EtcdError("tooManyOps", { more: `transactions nest at most ${TXN_DEPTH_MAX} levels deep` });
  const fields = txnFields(value, path);
  const branches = { success: [] as RequestOp[], failure: [] as RequestOp[] };
  for (const branch of ["success", "failure"] as const) {
    for (const [index, op] of fields[branch].entries()) {
      const opPath = `${path}.${branch}[${index}]`;
      const name = opKind(requireObject(op, opPath)["kind"], `${opPath}.kind`);
      branches[branch].push(name === "txn" ? validateTxn(op, opPath, depth + 1) : NON_TXN_OPS[name](op, opPath));
    }
  }
  return { kind: "txn", compare: fields.compare, ...branches };
}

export const compact = objectOf<CompactRequest>({ kind: kind("compact"), revision: requireInteger, physical: falseByDefault });

export const watchCreate = objectOf<WatchCreateRequest>({
  ...KEY_RANGE_FIELDS,
  startRevision: zeroByDefault,
  progressNotify: falseByDefault,
  filters: withDefault(listOf(oneOf("noPut", "noDelete")), []),
  prevKv: falseByDefault,
  watchId: withDefault(requireId, 0n),
  fragment: falseByDefault,
});

export const leaseGrant = objectOf<LeaseGrantRequest>({ id: withDefault(requireLeaseId, NO_LEASE), ttl: requireInteger });
export const leaseTimeToLive = objectOf({ id: requireLeaseId, keys: falseByDefault });

export const memberList = objectOf({ linearizable: falseByDefault });
export const memberAdd = objectOf({ peerUrls: listOf(requireString), isLearner: falseByDefault });
export const memberUpdate = objectOf({ id: requireMemberId, peerUrls: listOf(requireString) });

export const alarm = objectOf<AlarmRequest>({
  action: oneOf("get", "activate", "deactivate"),
  memberId: withDefault(requireMemberId, NO_MEMBER),
  alarm: withDefault(oneOf("none", "nospace", "corrupt"), "none"),
});
export const downgrade = objectOf({ action: oneOf("validate", "enable", "cancel"), version: withDefault(requireString, "") });

export const credentials = objectOf<Credentials>({ name: requireString, password: requireString });
export const passwordChange = objectOf<PasswordChange>({
  name: requireString,
  password: requireString,
  hashedPassword: optional(requireString),
});
export const userAdd = objectOf<UserAddRequest>({ name: requireString, password: requireString, noPassword: falseByDefault });
/** Validates a request to grant a role to a user, or to revoke it. */
export const roleOfUser = objectOf<RoleOfUser>({ user: requireString, role: requireString });
const permission = objectOf<Permission>({ type: oneOf("read", "write", "readwrite", "unknown"), ...KEY_RANGE_FIELDS });
export const rolePermission = objectOf<RolePermission>({ role: requireString, permission: optional(permission) });
/** Validates a request to revoke a role's permission for a key range. */
export const roleRange = objectOf<RoleRange>({ role: requireString, ...KEY_RANGE_FIELDS });
