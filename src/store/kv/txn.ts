import { assertDefined, NO_LEASE, utf8 } from "../../lib/base/index.ts";
import { type Compare, type OpResult, putRequest, type RequestOp, rangeRequest, type TxnRequest } from "../etcd/api/index.ts";
import { readers } from "../etcd/checked/index.ts";
import { optional, readKey, readLease, readRevision } from "./arguments.ts";
import { LockLost } from "./errors.ts";
import { type Conditions, oneKey, revisionEquals, sendWrite, toEntry, withPrefix } from "./keys.ts";
import type { Session } from "./session.ts";
import type { Entry, TxnOutcome } from "./types.ts";

// Implements `txn` of the handle, which is one transaction of etcd over several keys.

const { listOf, optionsObject, requireBoolean, requireBytes, requireObject, throwTypeError, withDefault } = readers;
type Validator<T> = readers.Validator<T>;
const flag = withDefault(requireBoolean, false);

const readConditionFields = optionsObject({
  key: readKey,
  revision: optional(readRevision),
  value: optional(requireBytes),
  exists: optional(requireBoolean),
});
const readCondition: Validator<Compare> = (input, path) => {
  const { key, revision, value, exists } = readConditionFields(input, path);
  // A condition whose only test is undefined must not count as true.
  if ([revision, value, exists].filter((test) => test !== undefined).length !== 1)
    throw new TypeError(`${path} must have exactly one of revision, value and exists`);
  if (value !== undefined) return { ...oneKey(key), result: "equal", target: { kind: "value", value } };
  return exists ? { ...revisionEquals(key, "mod", 0), result: "greater" } : revisionEquals(key, "mod", revision ?? 0);
};

const readGet = optionsObject({ get: readKey, prefix: flag });
const readPut = optionsObject({ put: readKey, value: requireBytes, lease: readLease, previous: flag });
const readDelete = optionsObject({ delete: readKey, prefix: flag, previous: flag });
const readOperation: Validator<RequestOp> = (input, path) => {
  const fields = requireObject(input, path);
  if ("put" in fields) {
    const { put, value, lease = NO_LEASE, previous } = readPut(input, path);
    return putRequest({ key: put, value, lease, prevKv: previous });
  }
  if ("delete" in fields) {
    const { delete: key, prefix, previous } = readDelete(input, path);
    return { kind: "deleteRange", ...(prefix ? withPrefix : oneKey)(key), prevKv: previous };
  }
  if (!("get" in fields)) throwTypeError(path, "an operation with get, put or delete", input);
  const { get, prefix } = readGet(input, path);
  return rangeRequest((prefix ? withPrefix : oneKey)(get));
};

const operations = withDefault(listOf(readOperation), []);
const readFields = optionsObject({ if: withDefault(listOf(readCondition), []), success: operations, failure: operations });
export const readTxn: Validator<TxnRequest> = (input, path) => {
  const fields = requireObject(input, path);
  // Conditions that are undefined by mistake must not become an unconditional write.
  if ("if" in fields && fields["if"] === undefined) throwTypeError(`${path}.if`, "a list of conditions", undefined);
  const { if: compare, success, failure } = readFields(fields, path);
  return { kind: "txn", compare, success, failure };
};

/** Returns what a read has found, or what a write has replaced if it was asked for that. */
export function listEntries(result: OpResult | undefined): Entry[] {
  if (result?.kind === "range") return result.kvs.map(toEntry);
  if (result?.kind === "deleteRange") return result.prevKvs.map(toEntry);
  return result?.kind === "put" && result.prevKv !== undefined ? [toEntry(result.prevKv)] : [];
}

export async function runTxn(session: Session, request: TxnRequest, { ifHeld, signal }: Conditions): Promise<TxnOutcome> {
  // A lost lock must run neither branch, so its condition encloses the transaction.
  const sent: TxnRequest =
    ifHeld === undefined
      ? request
      : { kind: "txn", compare: [revisionEquals(utf8(ifHeld.key), "create", ifHeld.fence)], success: [request], failure: [] };
  const response = await sendWrite(session, { description: "the transaction", signal }, (context) => session.api.txn(context, sent));
  if (ifHeld !== undefined && !response.succeeded) throw new LockLost(`the transaction was refused: "${ifHeld.key}" is not held any more`);
  const inner = ifHeld === undefined ? response : response.responses[0];
  const { succeeded, responses } = assertDefined(inner?.kind === "txn" ? inner : undefined, "the result of the enclosed transaction");
  return { succeeded, revision: response.header.revision, results: responses.map(listEntries) };
}
