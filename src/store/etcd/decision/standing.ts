import { hexId, type MemberId, memberId, utf8, utf8Text } from "../../../lib/base/index.js";
import { type Ballot, decideElection, type Electorate } from "../../raft/index.js";

// A member's "standing" is a status report in JSON, which peers request when they decide whether to start or to keep
// running. A successor is a cluster that --force-new-cluster or `trimast recover` created from the member's own.

export const STANDING_BYTES_MAX = 64 * 1024;

/** Whether a member lacks entries that it acknowledged. */
export type Loss = "none" | "possible" | "proven";

/** The status that a member reports to a peer that it has no link with. IDs are hexadecimal. Releases before 0.5.0 do not report it. */
export interface Standing {
  readonly name: string;
  readonly clusterId: string;
  readonly memberIds: readonly string[];
  /** How long the member's cluster has had a quorum, or 0 if it has none. */
  readonly quorumAgeMs: number;
  readonly loss: Loss;
  /** The IDs of the successors in spite of which the member keeps running. */
  readonly overruled: readonly string[];
  /** Present if the member's cluster was created by `recover`. */
  readonly recovery?: { readonly ageMs: number; readonly ancestors: readonly string[] } | undefined;
  /** During a membership change, this is `next` of Raft's `Electorate`. */
  readonly nextVoters?: readonly string[] | "unknown" | undefined;
  /** False if the cluster was bootstrapped empty, as far as the member knows. Release 0.5.0 omits the field. */
  readonly isRestored?: boolean;
}

export const encodeStanding = (standing: Standing | undefined): Uint8Array => utf8(JSON.stringify(standing ?? null));

const isId = (value: unknown): boolean => typeof value === "string" && /^[0-9a-f]{1,16}$/.test(value);
const areIds = (value: unknown): boolean => Array.isArray(value) && value.every(isId);

/** Returns undefined for an invalid report. IDs are validated because they become file names. */
export function decodeStanding(bytes: Uint8Array): Standing | undefined {
  if (bytes.length > STANDING_BYTES_MAX) return undefined;
  try {
    const standing = JSON.parse(utf8Text(bytes)) as Standing;
    const { name, clusterId, memberIds, quorumAgeMs, overruled, nextVoters = [], recovery = { ageMs: 0, ancestors: [] } } = standing;
    const hasIds = [[clusterId], memberIds, overruled, recovery.ancestors, nextVoters === "unknown" ? [] : nextVoters].every(areIds);
    return hasIds && typeof name === "string" && [quorumAgeMs, recovery.ageMs].every(Number.isFinite) ? standing : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Classifies a member's data loss. `floor` is set if its log may have been truncated below entries that it
 * acknowledged.
 */
export function classifyLoss(hasState: boolean, floor: { readonly isProven: boolean } | undefined): Loss {
  if (!hasState || floor?.isProven) return "proven";
  return floor === undefined ? "none" : "possible";
}

export const encodeNextVoters = ({ next }: Electorate): Standing["nextVoters"] => (next === "unknown" ? next : next?.map(hexId));
export const decodeNextVoters = (next: Standing["nextVoters"]): Electorate["next"] =>
  next === "unknown" ? next : next?.map((id) => memberId(BigInt(`0x${id}`)));

const BALLOTS = { none: true, possible: "doubt", proven: "loss" } as const satisfies Record<Loss, Ballot>;

/** Whether the member with the best log wins an election in which only these members vote. A member's loss may make it object. */
export function canElect(electorate: Electorate, losses: ReadonlyMap<MemberId, Loss>): boolean {
  return decideElection(electorate, new Map([...losses].map(([id, loss]) => [id, BALLOTS[loss]]))) === "won";
}

/**
 * Whether the report comes from this member's cluster. A peer that was started with --force-new-cluster has the same
 * cluster ID, but no longer lists this member.
 */
export const isFromOwnCluster = (
  own: { readonly id: bigint; readonly clusterId: bigint },
  standing: Standing | undefined,
): standing is Standing => standing?.clusterId === hexId(own.clusterId) && standing.memberIds.includes(hexId(own.id));
