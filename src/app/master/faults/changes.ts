import { type ChangesPage, type RevisionRange, readChanges } from "../../../faults/chaos/index.js";
import { type Bytes, utf8Text } from "../../../lib/base/index.js";
import type { StoreMember } from "../../../store/etcd/member/index.js";

const READ_MS_MAX = 20_000;
/** Longer than any name in a journal. */
const KEY_BYTES_MAX = 4_096;

/** This member's history without values, after it has caught up with the leader. Journals do not see this read. */
export async function changedKeys(member: StoreMember, { from, to }: RevisionRange): Promise<ChangesPage> {
  await member.readable({ deadlineMonotonicMs: member.nowMs() + READ_MS_MAX });
  const keyText = (key: Bytes): string => utf8Text(key.subarray(0, KEY_BYTES_MAX));
  const range = { from, to: Math.min(to, member.mvcc.revision()) };
  // A compaction may remove a deletion at its own revision.
  const revision = member.mvcc.compactRevision();
  if (from <= revision) return { kind: "compacted", revision };
  return readChanges((sink) => member.openWatch(sink, {}), {
    ...range,
    keyText,
    valueText: () => "",
    signal: AbortSignal.timeout(READ_MS_MAX),
  });
}
