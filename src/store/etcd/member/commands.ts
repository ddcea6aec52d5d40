import { type Bytes, keptRoom, leaseId, NO_BYTES, utf8 } from "../../../lib/base/index.ts";
import * as rpc from "../../../lib/wire/gen/etcd-rpc.ts";
import * as log from "../../../lib/wire/gen/trimast-command.ts";
import { bytesFieldSize, fieldSize, putBytesField, putField, Reader, readCounter } from "../../../lib/wire/index.ts";
import type { ClusterLimits, MvccCommand } from "../../mvcc/types.ts";
import type { CallContext } from "../api/index.ts";
import type { AuthCommand } from "../auth/index.ts";
import {
  encodeRequest,
  fromAlarmKind,
  readLoggedTxn,
  simplePut,
  toAlarm,
  toCompact,
  toDelete,
  toLeaseGrant,
  toPut,
} from "../codec/index.ts";
import { AUTH_COMMAND_KINDS, AUTH_DECODERS, authBodyOf } from "./auth-commands.ts";
import { SUPPORTED_CLUSTER_VERSION } from "./versions.ts";

/** What the log can hold. The row's number is stored: never reuse one. */
export const COMMAND_KINDS = {
  put: 1,
  deleteRange: 2,
  txn: 3,
  compact: 4,
  leaseGrant: 5,
  leaseRevoke: 6,
  leaseCheckpoint: 7,
  alarm: 8,
  publish: 9,
  clusterVersion: 10,
  membership: 11,
  ...AUTH_COMMAND_KINDS,
} as const;

export type AlarmCommand = Extract<MvccCommand, { kind: "alarm" }> & { readonly isForDiskRoom?: boolean };

export type LogCommand =
  | Exclude<MvccCommand, { kind: "alarm" }>
  | AlarmCommand
  | AuthCommand
  | { readonly kind: "publish"; readonly publish: log.PublishCommand }
  | { readonly kind: "clusterVersion"; readonly version: number; readonly limits?: ClusterLimits | undefined }
  | { readonly kind: "membership"; readonly change: log.MembershipCommand };

function bodyOf(command: LogCommand, encoded: Bytes | undefined): Bytes {
  switch (command.kind) {
    case "put":
    case "deleteRange":
    case "txn":
    case "compact":
      return encoded ?? encodeRequest(command);
    case "leaseGrant":
      return rpc.LeaseGrantRequest.bytes({ id: command.id, ttl: command.ttl });
    case "leaseRevoke":
      return rpc.LeaseRevokeRequest.bytes({ id: command.id });
    case "leaseCheckpoint":
      return log.LeaseCheckpointCommand.bytes({
        lease: command.leases.map((l) => l.id),
        remainingSeconds: command.leases.map((l) => l.remainingTtl),
      });
    case "alarm":
      return encodeAlarm(command);
    case "publish":
      return log.PublishCommand.bytes(command.publish);
    case "clusterVersion":
      return log.ClusterVersionCommand.bytes(command);
    case "membership":
      return log.MembershipCommand.bytes(command.change);
    default:
      return authBodyOf(command);
  }
}

function encodeAlarm({ action, memberId, alarm, isForDiskRoom }: AlarmCommand): Bytes {
  const request = rpc.AlarmRequest.bytes({ action: action === "activate" ? 1 : 2, memberId, alarm: fromAlarmKind(alarm) });
  return Buffer.concat([request, log.AlarmCause.bytes({ isForDiskRoom })]);
}

function decodeAlarm(r: Reader): AlarmCommand {
  const { isForDiskRoom } = log.AlarmCause.from(r.buf.subarray(r.pos, r.len));
  const { action, memberId, alarm } = toAlarm(rpc.AlarmRequest.decode(r));
  return { kind: "alarm", action: action === "deactivate" ? action : "activate", memberId, alarm, ...(isForDiskRoom && { isForDiskRoom }) };
}

const FIELD = { version: 0x08, origin: 0x10, sequence: 0x18, user: 0x22, authRevision: 0x28, kind: 0x30, body: 0x3a } as const;

/** What every command of one origin begins with: encoded once, and enough for a member to recognize its own entries. */
export function headOf(origin: number, version: number): Bytes {
  const head = new Uint8Array(fieldSize(version) + fieldSize(origin));
  putField(head, putField(head, 0, FIELD.version, version), FIELD.origin, origin);
  return head;
}

/** A version below 128 takes one byte for the tag and one for the value. */
const VERSION_BYTES = 2;

/** Returns the command's sequence number if it has the same origin as `head`, whatever its version. Returns 0 otherwise. */
export function sequenceBehind(head: Bytes, data: Bytes): number {
  for (let i = VERSION_BYTES; i < head.length; i++) if (data[i] !== head[i]) return 0;
  if (data[head.length] !== FIELD.sequence) return 0;
  let sequence = 0;
  let unit = 1;
  for (let at = head.length + 1; at < data.length; at++, unit *= 0x80) {
    const byte = data[at] as number;
    sequence += (byte & 0x7f) * unit;
    if (byte < 0x80) return sequence;
  }
  return 0;
}

/** By hand, because every write passes here: the same bytes as the generated codec gives (a test compares). `head`: of its origin. */
export function encodeCommand(command: LogCommand, head: Bytes, sequence: number, context: CallContext): Bytes {
  const body = bodyOf(command, context.encoded);
  const user = context.user ? utf8(context.user) : NO_BYTES;
  const authRevision = context.authRevision ?? 0;
  const kind = COMMAND_KINDS[command.kind];
  const numbers = head.length + fieldSize(sequence) + fieldSize(authRevision) + fieldSize(kind);
  const out = keptRoom(numbers + bytesFieldSize(user.length) + bytesFieldSize(body.length), "log");
  for (let i = 0; i < head.length; i++) out[i] = head[i] as number;
  let at = putField(out, head.length, FIELD.sequence, sequence);
  at = putBytesField(out, at, FIELD.user, user);
  at = putField(out, at, FIELD.authRevision, authRevision);
  at = putField(out, at, FIELD.kind, kind);
  putBytesField(out, at, FIELD.body, body);
  return out;
}

const DECODERS: Readonly<Record<number, (r: Reader) => LogCommand>> = {
  [COMMAND_KINDS.put]: (r) => toPut(rpc.PutRequest.decode(r)),
  [COMMAND_KINDS.deleteRange]: (r) => toDelete(rpc.DeleteRangeRequest.decode(r)),
  [COMMAND_KINDS.txn]: readLoggedTxn,
  [COMMAND_KINDS.compact]: (r) => toCompact(rpc.CompactionRequest.decode(r)),
  [COMMAND_KINDS.leaseGrant]: (r) => ({ kind: "leaseGrant", ...toLeaseGrant(rpc.LeaseGrantRequest.decode(r)) }),
  [COMMAND_KINDS.leaseRevoke]: (r) => ({ kind: "leaseRevoke", id: leaseId(rpc.LeaseRevokeRequest.decode(r).id) }),
  [COMMAND_KINDS.leaseCheckpoint]: (r) => {
    const m = log.LeaseCheckpointCommand.decode(r);
    return { kind: "leaseCheckpoint", leases: m.lease.map((id, i) => ({ id: leaseId(id), remainingTtl: m.remainingSeconds[i] ?? 0 })) };
  },
  [COMMAND_KINDS.alarm]: decodeAlarm,
  [COMMAND_KINDS.publish]: (r) => ({ kind: "publish", publish: log.PublishCommand.decode(r) }),
  [COMMAND_KINDS.clusterVersion]: (r) => ({ kind: "clusterVersion", ...log.ClusterVersionCommand.decode(r) }),
  [COMMAND_KINDS.membership]: (r) => ({ kind: "membership", change: log.MembershipCommand.decode(r) }),
  ...AUTH_DECODERS,
};

/** The entry was written by a newer program: applying a guess would make members differ. */
export class CommandTooNew extends Error {
  override readonly name = "CommandTooNew";
}

/** What an entry says before its request; the request lies at [bodyFrom, bodyTo) of its bytes. */
export interface Envelope extends Omit<log.Command, "body"> {
  readonly data: Bytes;
  bodyFrom: number;
  bodyTo: number;
}

/** The envelope alone: enough to find the waiting request, whose decoded form is then used. By hand, because every entry passes here: as
 *  the generated codec reads it (a test compares), without a view of the body. Throws RangeError for bytes that are no envelope. */
export function decodeEnvelope(data: Bytes): Envelope {
  const e: Envelope = { version: 0, origin: 0, sequence: 0, user: "", authRevision: 0, kind: 0, data, bodyFrom: 0, bodyTo: 0 };
  const r = new Reader(data);
  while (r.pos < r.len) {
    const tag = readCounter(r);
    if (tag === FIELD.version) e.version = readCounter(r);
    else if (tag === FIELD.origin) e.origin = readCounter(r);
    else if (tag === FIELD.sequence) e.sequence = readCounter(r);
    else if (tag === FIELD.user) e.user = r.string();
    else if (tag === FIELD.authRevision) e.authRevision = readCounter(r);
    else if (tag === FIELD.kind) e.kind = readCounter(r);
    else if (tag === FIELD.body) {
      const length = readCounter(r);
      e.bodyFrom = r.pos;
      e.bodyTo = r.pos += length;
    } else r.skipType(tag & 7);
  }
  if (r.pos !== r.len) throw new RangeError("a command runs past its end");
  return e;
}

export function decodeBody(envelope: Envelope): LogCommand {
  const decode = DECODERS[envelope.kind];
  if (envelope.version > SUPPORTED_CLUSTER_VERSION || decode === undefined) {
    throw new CommandTooNew(
      `log entry of command format ${envelope.version}, kind ${envelope.kind}: this program speaks format ${SUPPORTED_CLUSTER_VERSION}; run the newer version`,
    );
  }
  const put = envelope.kind === COMMAND_KINDS.put ? simplePut(envelope.data, envelope.bodyFrom, envelope.bodyTo) : undefined;
  if (put !== undefined) return put;
  const r = Reader.create(envelope.data);
  r.pos = envelope.bodyFrom;
  r.len = envelope.bodyTo;
  return decode(r);
}
