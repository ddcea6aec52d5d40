import { type Bytes, index, NO_MEMBER } from "../../../../lib/base/index.ts";
import * as rpc from "../../../../lib/wire/gen/etcd-rpc.ts";
import { Command, LeaseCheckpointCommand } from "../../../../lib/wire/gen/trimast-command.ts";
import type { Backend } from "../../../backend/types.ts";
import type { BeginLoad } from "../../../mvcc/types.ts";
import type { Entry } from "../../../raft/types.ts";
import { type EtcdRequest, type EtcdTail, parseRequest, REQUEST_FIELD } from "../../database/index.ts";
import type { State } from "../applier.ts";
import { COMMAND_KINDS } from "../commands.ts";
import { LEASE_TTL_MIN_SECONDS, REQUEST_BYTES_MAX, TXN_OPS_MAX } from "../limits.ts";
import type { ClusterMembers } from "../membership/membership.ts";
import type { IncarnationSource } from "../membership/new-incarnation.ts";
import type { AuthParts } from "../options.ts";
import { SUPPORTED_CLUSTER_VERSION } from "../versions.ts";
import { loadAuth } from "./load.ts";

export interface Replay {
  /** A backend that holds a checkpoint and is not used by a running member. */
  readonly backend: Backend;
  readonly members: ClusterMembers;
  readonly beginLoad: BeginLoad;
  readonly mvccRange: { readonly from: string; readonly to: string };
  /** etcd 3.4 has passwords in its log. */
  readonly hashPassword: AuthParts["passwords"]["hash"];
}

/** Loads a restored checkpoint. The tail holds the entries that etcd had logged but not yet written to its database. */
export async function restoredSource(replay: Replay, { entries, alarms }: EtcdTail): Promise<IncarnationSource> {
  const { backend, members } = replay;
  const before = backend.checkpointed;
  if (before === undefined) throw new Error("the entries follow a checkpoint");
  const mvcc = await loadWithoutLimits(replay);
  const state: State = { mvcc, auth: await loadAuth(backend), members, appliedIndex: before.appliedIndex, appliedTerm: before.appliedTerm };
  // etcd logs writes that it then refuses because of an alarm. They must be refused here too.
  for (const { memberId, alarm } of alarms)
    mvcc.apply({ kind: "alarm", action: "activate", memberId, alarm: alarm === rpc.AlarmType.CORRUPT ? "corrupt" : "nospace" });
  async function* tail(): AsyncGenerator<Entry> {
    for (const entry of entries) {
      const request = parseRequest(entry);
      const data = request && (await toCommand(request, replay.hashPassword));
      // Counted from our checkpoint on, in its term: these numbers are the log's, not the keyspace's.
      if (data) yield { index: index(state.appliedIndex + 1), term: state.appliedTerm, kind: "command", data };
    }
  }
  return { kind: "restored", state, unappliedEntries: tail(), termAndVote: { term: state.appliedTerm, vote: NO_MEMBER } };
}

async function loadWithoutLimits({ backend, beginLoad, mvccRange }: Replay): Promise<State["mvcc"]> {
  // What was committed fitted into the quota of then.
  const options = {
    space: backend,
    quotaBytes: 0,
    fragmentBytesMax: REQUEST_BYTES_MAX,
    txnOpsMax: TXN_OPS_MAX,
    minLeaseTtlSeconds: LEASE_TTL_MIN_SECONDS,
  };
  const loader = beginLoad(options);
  for await (const pairs of backend.scan(mvccRange)) loader.load(pairs);
  return loader.finish("offline");
}

const KIND_OF = new Map<number, number>(
  Object.entries(REQUEST_FIELD).map(([name, field]) => [field, COMMAND_KINDS[name as keyof typeof REQUEST_FIELD]]),
);

/** As an entry of ours: the request is the same, byte for byte, but for a few. undefined: it changes nothing that is kept. */
async function toCommand({ field, body, user, authRevision }: EtcdRequest, hash: Replay["hashPassword"]): Promise<Bytes | undefined> {
  const kind = KIND_OF.get(field);
  if (kind === undefined || (field === REQUEST_FIELD.alarm && rpc.AlarmRequest.from(body).action === rpc.AlarmRequestAlarmAction.GET))
    return undefined;
  return Command.bytes({ version: SUPPORTED_CLUSTER_VERSION, user, authRevision, kind, body: await toBody(field, body, hash) });
}

async function toBody(field: number, body: Bytes, hash: Replay["hashPassword"]): Promise<Bytes> {
  switch (field) {
    case REQUEST_FIELD.leaseCheckpoint: {
      const { checkpoints } = rpc.LeaseCheckpointRequest.from(body);
      return LeaseCheckpointCommand.bytes({
        lease: checkpoints.map((c) => c.id),
        remainingSeconds: checkpoints.map((c) => c.remainingTtl),
      });
    }
    case REQUEST_FIELD.userAdd: {
      const request = rpc.AuthUserAddRequest.from(body);
      return rpc.AuthUserAddRequest.bytes({ ...request, password: "", hashedPassword: await hashOf(request, hash) });
    }
    case REQUEST_FIELD.userChangePassword: {
      const request = rpc.AuthUserChangePasswordRequest.from(body);
      return rpc.AuthUserChangePasswordRequest.bytes({ ...request, password: "", hashedPassword: await hashOf(request, hash) });
    }
    default:
      return body;
  }
}

async function hashOf(
  request: { readonly password: string; readonly hashedPassword: string },
  hash: Replay["hashPassword"],
): Promise<string> {
  if (request.hashedPassword !== "" || request.password === "") return request.hashedPassword;
  return Buffer.from(await hash(request.password)).toString("base64");
}
