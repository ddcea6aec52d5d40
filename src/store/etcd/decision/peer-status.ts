import { hexId, type MemberId, memberId, utf8, utf8Text } from "../../../lib/base/index.ts";
import { type Ballot, decideElection, type Electorate } from "../../raft/index.ts";

// Defines the JSON status report that store members request from each other. A member uses the reports to answer two questions:
// - Must it stop, because its cluster has a successor? A successor is a new cluster that `trimast recover` or --force-new-cluster has
//   created from the old cluster's data.
// - Could the members still elect a leader, although some of them have lost data?

export const PEER_STATUS_BYTES_MAX = 64 * 1024;

/**
 * Whether a member has lost data that it had acknowledged. The loss is only "possible" if the missing end of its log may be a torn write,
 * which was never acknowledged.
 */
export type DataLoss = "none" | "possible" | "proven";

/**
 * A member's status report. It is exchanged outside of Raft, so the peer that asks for it may still be starting, or may belong to another
 * cluster. IDs are hexadecimal.
 */
export interface PeerStatus {
  readonly name: string;
  readonly clusterId: string;
  readonly memberIds: readonly string[];
  /** How long the member's cluster has had a quorum, or 0 if it has none. */
  readonly quorumAgeMs: number;
  readonly loss: DataLoss;
  /**
   * The successors that this member ignores instead of stopping. It ignores one on an operator's instruction, or if its own cluster
   * never needed replacing because its quorum is older than the successor.
   *
   * Each entry is the successor's cluster ID. For --force-new-cluster, which keeps that ID, the entry identifies the use of the flag.
   */
  readonly overruled: readonly string[];
  /**
   * Present if the member's cluster was created by `trimast recover`. `ageMs` is the time since then, and `ancestors` are the IDs of the
   * clusters that it replaces.
   */
  readonly recovery?: { readonly ageMs: number; readonly ancestors: readonly string[] } | undefined;
  /** During a membership change, the voters after the change, or "unknown" if the member cannot determine them. */
  readonly nextVoters?: readonly string[] | "unknown" | undefined;
  /** True if the cluster was restored from a backup, and false if it started empty. */
  readonly isRestored: boolean;
}

export const encodePeerStatus = (status: PeerStatus | undefined): Uint8Array => utf8(JSON.stringify(status ?? null));

const isId = (value: unknown): boolean => typeof value === "string" && /^[0-9a-f]{1,16}$/.test(value);
const areIds = (value: unknown): boolean => Array.isArray(value) && value.every(isId);

/** Returns undefined for an invalid report. IDs are validated because they are used in file names, such as `replaced-<cluster ID>`. */
export function decodePeerStatus(bytes: Uint8Array): PeerStatus | undefined {
  if (bytes.length > PEER_STATUS_BYTES_MAX) return undefined;
  try {
    const status = JSON.parse(utf8Text(bytes)) as PeerStatus;
    const { name, clusterId, memberIds, quorumAgeMs, overruled, nextVoters = [], recovery = { ageMs: 0, ancestors: [] } } = status;
    const idLists = [[clusterId], memberIds, overruled, recovery.ancestors, nextVoters === "unknown" ? [] : nextVoters];
    const ages = [quorumAgeMs, recovery.ageMs];
    const isValid = idLists.every(areIds) && typeof name === "string" && ages.every(Number.isFinite);
    return isValid ? status : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Classifies a member's data loss. `hasState` is false if its key-value data is missing. `logTruncation` is set if the end of its Raft
 * log may have been lost, and `isProven` is true if acknowledged entries are known to be missing.
 */
export function classifyLoss(hasState: boolean, logTruncation: { readonly isProven: boolean } | undefined): DataLoss {
  if (!hasState || logTruncation?.isProven) return "proven";
  return logTruncation === undefined ? "none" : "possible";
}

// An `Electorate` lists the members whose votes decide an election: the current `voters`, and the `next` voters during a membership
// change. These two functions convert `next` to and from the report's `nextVoters`.
export const encodeNextVoters = ({ next }: Electorate): PeerStatus["nextVoters"] => (next === "unknown" ? next : next?.map(hexId));
export const decodeNextVoters = (next: PeerStatus["nextVoters"]): Electorate["next"] =>
  next === "unknown" ? next : next?.map((id) => memberId(BigInt(`0x${id}`)));

/**
 * Trimast extends Raft so that a granted vote also states the voter's data loss. An intact member casts an ordinary vote (`true`).
 * The others cast a "doubt" or "loss" vote, which counts only if every voter takes part.
 */
const VOTE_BY_DATA_LOSS = { none: true, possible: "doubt", proven: "loss" } as const satisfies Record<DataLoss, Ballot>;

/**
 * Predicts whether the member with the most up-to-date log would win an election. `losses` has an entry for each member that takes
 * part, with "none" for an intact one. The candidate wins in either of two cases:
 * - The intact members that vote are a majority.
 * - Every voter votes, and fewer than a majority have a proven loss. For example, a committed entry is stored on at least two of
 *   three members. If only one member has lost data, another still has the entry, and rejects any candidate that lacks it.
 */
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
