import type { Member } from "../../api/index.ts";
import type { Peers, PeerView } from "../../peer/index.ts";
import type { MemberDeps } from "../options.ts";
import type { LeadershipPort, StatePort } from "../ports.ts";
import { SUPPORTED_CLUSTER_VERSION } from "../versions.ts";

// Tells which members have been upgraded. In its handshake, each peer announces the newest cluster version that it speaks.

/** The parts of the local member that are needed to compare its version and settings with those of its peers. */
export interface VersionDeps extends StatePort, LeadershipPort {
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly peers: Pick<Peers, "views">;
}

export interface OtherMember {
  readonly member: Member;
  /** The state of the connection to that member, and what it has announced about itself. */
  readonly view: PeerView | undefined;
}

export function listOtherMembers({ state, peers, id }: VersionDeps): readonly OtherMember[] {
  const views = peers.views();
  return state.members.list().flatMap((member) => (member.id === id ? [] : [{ member, view: views.find((v) => v.id === member.id) }]));
}

/** Whether the peer is connected and supports the newest cluster version that this member supports. */
export const runsCurrentVersion = ({ view }: OtherMember): boolean => view?.up === true && view.speaks >= SUPPORTED_CLUSTER_VERSION;
