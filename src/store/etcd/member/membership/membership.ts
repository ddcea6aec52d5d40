import { type Bytes, type ClusterId, clusterId, type MemberId, memberId } from "../../../../lib/base/index.ts";
import {
  MembershipCommandKind as Kind,
  type MemberRecord,
  MemberState,
  MembershipCommand,
  type PublishCommand,
} from "../../../../lib/wire/gen/trimast-command.ts";
import type { ClusterLimits } from "../../../mvcc/types.ts";
import type { Entry, Membership, MembershipChange } from "../../../raft/types.ts";
import { type EtcdCode, EtcdError, type Member } from "../../api/index.ts";
import { decodeBody, decodeEnvelope } from "../commands.ts";

/** The members of the cluster, as the log says: replicated state, stored with every checkpoint. */
export class ClusterMembers {
  readonly clusterId: ClusterId;
  readonly #members = new Map<MemberId, Member>();
  readonly #removed = new Set<MemberId>();
  readonly #speaks = new Map<MemberId, number>();
  clusterVersion = 0;
  /** The limits that apply enforces. Undefined until the first leader of a new cluster has set them. */
  limits: ClusterLimits | undefined;
  /** Members whose NOSPACE alarm was raised for low disk space. Such an alarm is cleared automatically. */
  readonly shortOfRoom = new Set<bigint>();

  constructor(id: ClusterId, members: readonly Member[]) {
    this.clusterId = id;
    for (const m of members) this.#members.set(m.id, m);
  }

  static decode(bytes: Bytes): ClusterMembers {
    const m = MemberState.from(bytes);
    const state = new ClusterMembers(clusterId(m.clusterId), m.members.map(toMember));
    for (const id of m.removedId) state.#removed.add(memberId(id));
    for (const s of m.speaks) state.#speaks.set(memberId(s.id), s.version);
    state.clusterVersion = m.clusterVersion;
    state.limits = m.limits;
    for (const id of m.shortOfRoom) state.shortOfRoom.add(id);
    return state;
  }

  encode(): Bytes {
    return MemberState.bytes({
      clusterId: this.clusterId,
      members: this.list(),
      removedId: this.removed(),
      clusterVersion: this.clusterVersion,
      limits: this.limits,
      shortOfRoom: [...this.shortOfRoom].sort(compareIds),
      speaks: [...this.#speaks].sort(([a], [b]) => compareIds(a, b)).map(([id, version]) => ({ id, version })),
    });
  }

  /** Earlier releases begin with 0, which means the same as 1. */
  get version(): number {
    return Math.max(1, this.clusterVersion);
  }

  /** Sorted by id, as etcd lists them. */
  list(): readonly Member[] {
    return [...this.#members.values()].sort((a, b) => compareIds(a.id, b.id));
  }
  get(id: MemberId): Member | undefined {
    return this.#members.get(id);
  }
  removed(): readonly MemberId[] {
    return [...this.#removed].sort(compareIds);
  }
  wasRemoved(id: MemberId): boolean {
    return this.#removed.has(id);
  }

  raftMembership(): Membership {
    const all = this.list();
    return { voters: all.filter((m) => !m.isLearner).map((m) => m.id), learners: all.filter((m) => m.isLearner).map((m) => m.id) };
  }

  publish(p: PublishCommand): void {
    const id = memberId(p.id);
    const known = this.#members.get(id);
    if (!known) return;
    this.#members.set(id, { ...known, name: p.name, clientUrls: p.clientUrls });
    this.#speaks.set(id, p.speaks);
  }

  /** Why the change cannot be made to this state, or undefined. The same on every member: decided when applied. */
  refusal(change: MembershipCommand): EtcdCode | undefined {
    const id = memberId(change.member?.id ?? 0n);
    const known = this.#members.get(id);
    if (this.#removed.has(id)) return "memberNotFound";
    switch (change.kind) {
      case Kind.ADD_VOTER:
      case Kind.ADD_LEARNER:
        if (known) return "memberExists";
        return this.#urlTaken(change.member?.peerUrls ?? [], id) ? "peerUrlExists" : undefined;
      case Kind.UPDATE:
        if (!known) return "memberNotFound";
        return this.#urlTaken(change.member?.peerUrls ?? [], id) ? "peerUrlExists" : undefined;
      case Kind.PROMOTE:
        if (!known) return "memberNotFound";
        return known.isLearner ? undefined : "notLearner";
      case Kind.DEMOTE:
        if (!known || known.isLearner) return "memberNotFound";
        return this.raftMembership().voters.length > 1 ? undefined : "notEnoughStarted";
      case Kind.REMOVE:
        return known ? undefined : "memberNotFound";
      default:
        return "memberNotFound";
    }
  }

  /** Makes a change that `refusal` has nothing against; returns what raft must know of it, or null. */
  apply(change: MembershipCommand): MembershipChange | null {
    const record = change.member;
    if (!record) return null;
    const id = memberId(record.id);
    const known = this.#members.get(id);
    switch (change.kind) {
      case Kind.ADD_VOTER:
      case Kind.ADD_LEARNER:
        this.#members.set(id, { ...toMember(record), isLearner: change.kind === Kind.ADD_LEARNER });
        break;
      case Kind.PROMOTE:
      case Kind.DEMOTE:
        if (known) this.#members.set(id, { ...known, isLearner: change.kind === Kind.DEMOTE });
        break;
      case Kind.UPDATE:
        if (known) this.#members.set(id, { ...known, peerUrls: record.peerUrls });
        break;
      case Kind.REMOVE:
        this.#members.delete(id);
        this.#speaks.delete(id);
        this.#removed.add(id);
    }
    return raftChangeOf(change);
  }

  /** Undoes a member's removal. Only --force-new-cluster may do that, for the survivor. */
  readmit(member: Member): void {
    this.#removed.delete(member.id);
    if (!this.#members.has(member.id)) this.#members.set(member.id, member);
  }

  /** The quorum is lost for good: all other members are removed. */
  keepOnly(id: MemberId): void {
    for (const other of [...this.#members.keys()])
      if (other !== id) this.apply(membershipCommand("REMOVE", { ...EMPTY_MEMBER, id: other }));
    const self = this.#members.get(id);
    if (self) this.#members.set(id, { ...self, isLearner: false });
  }

  #urlTaken(urls: readonly string[], except: MemberId): boolean {
    return this.list().some((m) => m.id !== except && m.peerUrls.some((u) => urls.includes(u)));
  }
}

const RAFT_CHANGES: Readonly<Partial<Record<number, MembershipChange["kind"]>>> = {
  [Kind.ADD_VOTER]: "addVoter",
  [Kind.ADD_LEARNER]: "addLearner",
  [Kind.PROMOTE]: "promote",
  [Kind.DEMOTE]: "addLearner",
  [Kind.REMOVE]: "remove",
};

function raftChangeOf({ kind, member }: MembershipCommand): MembershipChange | null {
  const change = RAFT_CHANGES[kind];
  return change === undefined || member === undefined ? null : { kind: change, member: memberId(member.id) };
}

/** Decodes the membership change in an entry, so that Raft knows it before it is applied. */
export function decodeChange({ data }: Entry): MembershipChange | null {
  const command = decodeBody(decodeEnvelope(data));
  return command.kind === "membership" ? raftChangeOf(command.change) : null;
}

const changesIn = (entries: readonly Entry[]) =>
  entries.flatMap(({ kind, data }) => {
    const command = kind === "membership" ? decodeBody(decodeEnvelope(data)) : undefined;
    return command?.kind === "membership" && command.change.member !== undefined
      ? [{ isRemoval: command.change.kind === Kind.REMOVE, member: toMember(command.change.member) }]
      : [];
  });

/** Returns the members that these entries name, at the addresses that each entry gives. A removal counts too, because it may never commit. */
export const listMembersInEntries = (entries: readonly Entry[]): readonly Member[] => changesIn(entries).map(({ member }) => member);
export const listRemovedMemberIds = (entries: readonly Entry[]): readonly MemberId[] =>
  changesIn(entries).flatMap(({ isRemoval, member }) => (isRemoval ? [member.id] : []));

const EMPTY_MEMBER = { name: "", peerUrls: [], clientUrls: [], isLearner: false } as const;
const compareIds = (a: bigint, b: bigint): number => (a < b ? -1 : a > b ? 1 : 0);

const toMember = (m: MemberRecord): Member => ({
  id: memberId(m.id),
  name: m.name,
  peerUrls: m.peerUrls,
  clientUrls: m.clientUrls,
  isLearner: m.isLearner,
});

export function membershipCommand(kind: keyof typeof Kind, member: Member): MembershipCommand {
  return MembershipCommand.from(MembershipCommand.bytes({ kind: Kind[kind], member }));
}

/** http://host:port without a path: anything else is "given member URLs are invalid". What passes is dialled by every member, so it has to be
 *  an address that can be. */
export function checkPeerUrls(urls: readonly string[]): void {
  if (urls.length === 0) throw new EtcdError("memberBadUrls");
  for (const url of urls) {
    const isAddress = /^unixs?:\/\/[^/\s]+:\d{1,5}$/.test(url) || (/^https?:\/\/[^/\s?#@]+:\d+$/.test(url) && URL.canParse(url));
    if (!isAddress) throw new EtcdError("memberBadUrls");
  }
}
