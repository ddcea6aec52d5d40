import type { MasterStatus } from "../../cluster/control/index.ts";
import {
  DEFAULT_NAMESPACE_KEY,
  formatReleaseRecord,
  KUBERNETES_MAJOR,
  LATEST_RELEASE,
  parseReleaseRecord,
  RELEASE_RECORD_KEY,
  UNRECORDED_MINOR,
} from "../../kube/meta/release/index.ts";
import { NO_BYTES, utf8, utf8Text } from "../../lib/base/index.ts";
import { type CallContext, type EtcdApi, putRequest, rangeRequest } from "../../store/etcd/api/index.ts";
import type { StoreMember } from "../../store/etcd/member/index.ts";

function readRecord(member: StoreMember) {
  const read = (key: string) => member.mvcc.peek(rangeRequest({ key: utf8(key) })).kvs[0];
  const stored = read(RELEASE_RECORD_KEY);
  if (stored === undefined) return read(DEFAULT_NAMESPACE_KEY) && { minor: UNRECORDED_MINOR, isChosen: false, revision: 0 };
  const record = parseReleaseRecord(utf8Text(stored.value));
  return record && { ...record, revision: stored.modRevision };
}

/** Reads the served release from this member's own state. Returns undefined if it is unknown, as before the first start of an API server. */
export function readServedKubernetes(member: StoreMember): MasterStatus["kubernetes"] {
  const record = readRecord(member);
  return record && { release: `${KUBERNETES_MAJOR}.${record.minor}`, isBehind: !record.isChosen && record.minor < LATEST_RELEASE.minor };
}

/** Makes all API servers serve the latest release, unless a user has chosen the present one. */
export async function raiseServedKubernetes(member: StoreMember, store: Pick<EtcdApi, "txn">, context: CallContext): Promise<void> {
  if (readServedKubernetes(member)?.isBehind !== true) return;
  const key = utf8(RELEASE_RECORD_KEY);
  const value = utf8(formatReleaseRecord({ minor: LATEST_RELEASE.minor, isChosen: false }));
  // The comparison keeps a choice that a starting master has stored meanwhile.
  const target = { kind: "mod", number: readRecord(member)?.revision ?? 0 } as const;
  const compare = [{ key, rangeEnd: NO_BYTES, result: "equal", target } as const];
  await store.txn(context, { kind: "txn", compare, success: [putRequest({ key, value })], failure: [] });
}
