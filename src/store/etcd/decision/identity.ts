import type { Member } from "../api/index.js";
import { objectToEtcd } from "./birth.js";
import type { Evidence, Flags, Identity, Ids } from "./evidence.js";
import { type Effect, type Inquiry, type Refuse, refuse } from "./outcome.js";
import { askUnasked, hasStarted, knownPeers, listsOf, type PeerList, questionsAfter } from "./peers.js";

interface Identified {
  readonly kind: "identified";
  readonly identity: Identity;
  readonly effects: readonly Effect[];
}

const identified = (identity: Identity, ...effects: readonly Effect[]): Identified => ({ kind: "identified", identity, effects });
const asFounder = ({ id, clusterId, members }: Flags): Identity => ({ id, clusterId, members, founder: true, isRestored: false });

/**
 * Determines the member ID and cluster ID with which a member starts. The IDs of a founder (an initial member) are
 * derived from the flags. A member that was added later requests its ID from the cluster once, and stores it. The
 * result may also be a refusal, or a request for more information from peers.
 */
export function identify(evidence: Evidence): Identified | Inquiry | Refuse {
  const { flags, directory } = evidence;
  const { owner, identityFile: file } = directory;
  const withIds = ({ id, clusterId }: Ids): Identity => ({
    id,
    clusterId,
    members: flags.members.map((m) => (m.id === flags.id ? { ...m, id } : m)),
    founder: false,
    isRestored: typeof file === "object" && file.founders !== undefined,
  });
  const goesByData = flags.initialState === "existing" || flags.identityFromData;
  if (goesByData && owner !== undefined)
    return identified(owner.id === flags.id && owner.clusterId === flags.clusterId ? asFounder(flags) : withIds(owner));
  if (file === "damaged")
    return owner === undefined ? refuse({ rule: "identityUnknown" }) : identified(withIds(owner), { kind: "storeIdentity", ids: owner });
  if (file === "absent") return flags.initialState === "existing" ? findEntry(evidence) : identified(asFounder(flags));
  const isHeldToFlags = !goesByData && file.founders !== undefined;
  if (isHeldToFlags && (file.founders !== flags.clusterId || file.id !== flags.id))
    return refuse({ rule: "otherConfiguration", stored: file });
  return identified(withIds(file));
}

/**
 * Finds the entry that `member add` has created for this address. That must work without a quorum, because the quorum may need this
 * member. The peers' local lists are therefore enough if they agree; a linearizable list is used only if they are inconclusive.
 */
function findEntry(evidence: Evidence): Identified | Inquiry | Refuse {
  const { flags, replies, mayWait } = evidence;
  const peers = knownPeers(evidence);
  // If the flags name no peer, the member starts with the ids from its flags, and waits until the others dial it.
  if (peers.length === 0) return identified({ ...asFounder(flags), founder: false });
  const etcd = objectToEtcd(evidence);
  if (etcd !== undefined) return etcd;
  const entryIn = ({ members }: PeerList): Member | undefined =>
    members.find((m) => m.peerUrls.some((url) => flags.peerUrls.includes(url)));
  const lists = listsOf(replies, "members", peers);
  const areAgreed = new Set(lists.map((list) => entryIn(list)?.id)).size === 1 && lists.every((list) => isUnstarted(entryIn(list)));
  const ask = areAgreed ? undefined : askUnasked(replies, questionsAfter(lists, "quorum"));
  if (ask !== undefined) return ask;
  const current = listsOf(replies, "quorum", peers);
  const entries = (current.length > 0 ? current : lists).flatMap((list) => {
    const entry = entryIn(list);
    return entry === undefined ? [] : [{ entry, list }];
  });
  const unstarted = entries.filter(({ entry }) => isUnstarted(entry));
  // An entry that has already started is selected only so that the refusal can give that reason.
  const [found, ...others] = unstarted.length > 0 ? unstarted : entries;
  if (found !== undefined && others.every(({ entry }) => entry.id === found.entry.id)) {
    const ids = { id: found.entry.id, clusterId: found.list.clusterId };
    return identified({ ...ids, members: found.list.members, founder: false, isRestored: false }, { kind: "storeIdentity", ids });
  }
  if (current.length > 0) return refuse({ rule: "notAdded", lists: "current" });
  return mayWait ? { kind: "wait", rule: "notAdded" } : refuse({ rule: "notAdded", lists: lists.length > 0 ? "stale" : "none" });
}

const isUnstarted = (entry: Member | undefined): boolean => entry !== undefined && !hasStarted(entry);
