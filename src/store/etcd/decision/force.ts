import type { Member } from "../api/index.js";
import type { Evidence, Identity, Surveyed } from "./evidence.js";
import { type Decision, type Objection, refuse } from "./outcome.js";
import { askUnasked, canElectWith, knownPeers, listsMember, listsOf, namesOf, questionsAfter, questionsTo, urlsOf } from "./peers.js";

// Decides whether a start with --force-new-cluster may proceed. The functions do no I/O: if they need a reply from a
// peer or a scan of the data directory ("survey"), they return that request and are called again with the result.

const othersIn = (survey: Surveyed, { id }: Identity): readonly Member[] =>
  survey.kind === "used" ? (survey.members ?? []).filter((m) => m.id !== id) : [];

const eachOnce = (members: readonly Member[]): readonly Member[] =>
  members.filter((member) => members.find(({ id }) => id === member.id) === member);

/** A forced start removes the other members. It is refused if that would split a cluster that has a quorum or can regain one. */
export function decideForce(identity: Identity, evidence: Evidence): Decision {
  const { survey, replies } = evidence;
  if (survey?.kind !== "used") return { kind: "survey", identity };
  const named = [...othersIn(survey, identity), ...(survey.logged ?? [])];
  const peers = knownPeers(evidence, named);
  const ours = (topic: "members" | "quorum") =>
    listsOf(replies, topic, peers).filter(({ clusterId, memberId }) => clusterId === identity.clusterId && memberId !== identity.id);
  const [lists, quorumLists] = [ours("members"), ours("quorum")];
  const without = lists.filter((list) => !listsMember(list, identity.id));
  const ask = askUnasked(
    replies,
    questionsTo(urlsOf(peers), "members"),
    questionsAfter(lists, "standing"),
    questionsAfter(without, "quorum"),
  );
  if (ask !== undefined) return ask;
  const excluding = quorumLists.filter((list) => !listsMember(list, identity.id));
  // The flag may be in every member's systemd unit. Mark it as used, or a restart would create a second cluster whenever the forced one is down.
  if (excluding.length > 0)
    return refuse({ rule: "quorumNotLost", finding: "goesOnWithout", names: namesOf(excluding) }, { kind: "spendForce" });
  // A member without its log might not vote. Starting it to find out is unsafe: if this directory is a copy, peers would then reject the original.
  const own = { id: identity.id, loss: evidence.directory.hasLog ? survey.loss : undefined, isChanging: survey.isChanging };
  if (canElectWith(replies, lists, own)) return refuse({ rule: "quorumNotLost", finding: "canElect", names: namesOf(lists) });
  const askForLeader = askUnasked(replies, questionsAfter(lists, "quorum"));
  if (askForLeader !== undefined) return askForLeader;
  if (quorumLists.length > 0) return refuse({ rule: "quorumNotLost", finding: "hasLeader", names: namesOf(quorumLists) });
  const removed = eachOnce(named).filter(({ id }) => id !== identity.id && !survey.gone?.includes(id));
  const silent = removed.filter(({ id }) => !lists.some(({ memberId }) => memberId === id));
  return { kind: "force", identity, effects: removed.length > 0 ? [{ kind: "warnOfLoss", removed, silent }] : [] };
}

/** Handles a force flag that has already taken effect. The member itself would ignore it with a warning. */
export function objectToSpentForce(identity: Identity, { flags, survey }: Evidence): Objection {
  if (!flags.forceNewCluster || !flags.refusesSpentForce) return undefined;
  if (survey === undefined) return { kind: "survey", identity };
  return othersIn(survey, identity).length > 0 ? refuse({ rule: "forceSpent" }) : undefined;
}
