import { hexId, type MemberId, memberId, utf8, utf8Text } from "../../../lib/base/index.js";
import { type Ballot, decideElection, type Electorate } from "../../raft/index.js";

// The JSON status report that members request from each other when they decide whether to start or to keep running.

export const PEER_STATUS_BYTES_MAX = 64 * 1024;

/** Whether a member has lost log entries that it had acknowledged. */
export type DataLoss = "none" | "possible" | "proven";

/**
 * The status that a member reports to a peer that has no Raft connection to it. IDs are hexadecimal. Versions before
 * 0.5.0 do not report it.
 */
export interface PeerStatus {
  readonly name: string;
  readonly clusterId: string;
  readonly memberIds: readonly string[];
  /** How long the member's cluster has had a quorum, or 0 if it has none. */
  readonly quorumAgeMs: number;
  readonly loss: DataLoss;
  /** The IDs of forced or recovered clusters that were meant to replace the member's cluster, and that the member ignores. */
  readonly overruled: readonly string[];
  /** Present if the member's cluster was created by `trimast recover`. `ancestors` are the IDs of the clusters that it replaces. */
  readonly recovery?: { readonly ageMs: number; readonly ancestors: readonly string[] } | undefined;
  /** During a membership change, the voters after the change, or "unknown" if the member cannot determine them. */
  readonly nextVoters?: readonly string[] | "unknown" | undefined;
  /** False if the cluster was bootstrapped empty and not restored from a backup. Version 0.5.0 omits the field. */
  readonly isRestored?: boolean;
}

export const encodePeerStatus = (status: PeerStatus | undefined): Uint8Array => utf8(JSON.stringify(status ?? null));

const isId = (value: unknown): boolean => typeof value === "string" && /^[0-9a-f]{1,16}$/.test(value);
const areIds = (value: unknown): boolean => Array.isArray(value) && value.every(isId);

/** Returns undefined for an invalid report. IDs are validated because they become file names. */
export function decodePeerStatus(bytes: Uint8Array): PeerStatus | undefined {
  if (bytes.length > PEER_STATUS_BYTES_MAX) return undefined;
  try {
    const status = JSON.parse(utf8Text(bytes)) as PeerStatus;
    const { name, clusterId, memberIds, quorumAgeMs, overruled, nextVoters = [], recovery = { ageMs: 0, ancestors: [] } } = status;
    const hasIds = [[clusterId], memberIds, overruled, recovery.ancestors, nextVoters === "unknown" ? [] : nextVoters].every(areIds);
    return hasIds && typeof name === "string" && [quorumAgeMs, recovery.ageMs].every(Number.isFinite) ? status : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Classifies a member's data loss. `hasState` is false if it has no applied state. `logTruncation` is set if its log may
 * have lost entries that it acknowledged.
 */
export function classifyLoss(hasState: boolean, logTruncation: { readonly isProven: boolean } | undefined): DataLoss {
  if (!hasState || logTruncation?.isProven) return "proven";
  return logTruncation === undefined ? "none" : "possible";
}

export const encodeNextVoters = ({ next }: Electorate): PeerStatus["nextVoters"] => (next === "unknown" ? next : next?.map(hexId));
export const decodeNextVoters = (next: PeerStatus["nextVoters"]): Electorate["next"] =>
  next === "unknown" ? next : next?.map((id) => memberId(BigInt(`0x${id}`)));

/**
 * How a member votes for the candidate with the best log. A member that may have lost entries ("doubt") or has lost some
 * ("loss") casts a conditional vote, which counts only if the election is unanimous.
 */
const VOTE_BY_DATA_LOSS = { none: true, possible: "doubt", proven: "loss" } as const satisfies Record<DataLoss, Ballot>;

/** Whether the member with the most up-to-date log would win an election in which only the members in `losses` vote. */
export function canElect(electorate: Electorate, losses: ReadonlyMap<MemberId, DataLoss>): boolean {
  return decideElection(electorate, new Map([...losses].map(([id, loss]) => [id, VOTE_BY_DATA_LOSS[loss]]))) === "won";
}

/**
 * Whether the report comes from this member's cluster. A peer that was started with --force-new-cluster has the same
 * cluster ID, but no longer lists this member.
 */
export const isFromOwnCluster = (
  own: { readonly id: bigint; readonly clusterId: bigint },
  status: PeerStatus | undefined,
): status is PeerStatus => status?.clusterId === hexId(own.clusterId) && status.memberIds.includes(hexId(own.id));
