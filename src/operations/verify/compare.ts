import type { HashKvResult } from "../../store/etcd/api/index.ts";
import {
  type Check,
  CLUSTER_SUBJECT,
  checksFor,
  errorMessage,
  type Finding,
  soundFinding,
  unknownFinding,
  unsoundFinding,
} from "./checks.ts";

// This is the part of `trimast verify` that compares the store members' data by their MVCC hashes, like etcd's corruption check.
// `comparePairs` compares every two members, and `evaluateComparisons` decides which members are wrong: those that differ from a majority.
//
// The result is a list of `Check`s, the lines of the report. Each has a subject (a member or the cluster) and a `Finding`, whose verdict
// is sound (passed), unsound (failed) or unknown.

/** One member's data: a running member's, or the checkpoint of a stopped one. */
export interface Replica {
  readonly name: string;
  /** The member's directory, if it is known. */
  readonly directory: string | undefined;
  readonly appliedIndex: number;
  /** The member's revision at `appliedIndex`. */
  readonly revision: number;
  /**
   * The highest revision at which to hash this member. For a stopped member, it equals `revision`. Running members keep applying writes,
   * so theirs is capped at a revision that is chosen once for all of them.
   */
  readonly compareRevision: number;
  hashAt(revision: number): Promise<HashKvResult>;
}

export type Outcome =
  | { readonly kind: "same"; readonly revision: number }
  | { readonly kind: "different"; readonly why: string }
  | { readonly kind: "unknown"; readonly why: string };

export interface ComparedPair {
  readonly a: Replica;
  readonly b: Replica;
  readonly outcome: Outcome;
}

/** Compares every two replicas at the newest revision that both have. Each hash is computed once. */
export function comparePairs(replicas: readonly Replica[]): Promise<readonly ComparedPair[]> {
  const cached = replicas.map(withCache);
  return Promise.all(cached.flatMap((a, index) => cached.slice(index + 1).map(async (b) => ({ a, b, outcome: await comparePair(a, b) }))));
}

function withCache(replica: Replica): Replica {
  const hashes = new Map<number, Promise<HashKvResult>>();
  const hashAt = (revision: number): Promise<HashKvResult> => {
    const hash = hashes.get(revision) ?? replica.hashAt(revision).catch((error) => Promise.reject(hashError(replica, revision, error)));
    hashes.set(revision, hash);
    return hash;
  };
  return { ...replica, hashAt };
}

const hashError = ({ name }: Replica, revision: number, cause: unknown): Error =>
  new Error(`${name} returned no hash for revision ${revision}: ${errorMessage(cause)}`, { cause });

/**
 * Returns true if `a` has applied at least as many Raft entries as `b`, but has a lower revision. `a` has then lost its latest writes.
 * Hashes would not show that, because they match at every revision that `a` has.
 */
const isMissingWrites = (a: Replica, b: Replica): boolean => a.appliedIndex >= b.appliedIndex && a.revision < b.revision;

async function comparePair(a: Replica, b: Replica): Promise<Outcome> {
  if (isMissingWrites(a, b) || isMissingWrites(b, a)) {
    const describePosition = ({ name, revision, appliedIndex }: Replica): string =>
      `${name} has revision ${revision} at index ${appliedIndex}`;
    return { kind: "different", why: `${describePosition(a)}, ${describePosition(b)}` };
  }
  const revision = Math.min(a.compareRevision, b.compareRevision);
  try {
    const [hashA, hashB] = await Promise.all([a.hashAt(revision), b.hashAt(revision)]);
    // A hash covers the history since the last compaction, so hashes with different compaction revisions are not comparable.
    if (hashA.compactRevision !== hashB.compactRevision)
      return { kind: "unknown", why: `${a.name} is compacted at revision ${hashA.compactRevision}, ${b.name} at ${hashB.compactRevision}` };
    if (hashA.hash === hashB.hash) return { kind: "same", revision };
    return { kind: "different", why: `at revision ${revision} ${a.name} has the hash ${hashA.hash}, ${b.name} ${hashB.hash}` };
  } catch (error) {
    return { kind: "unknown", why: errorMessage(error) };
  }
}

const includesMember = ({ a, b }: ComparedPair, name: string): boolean => a.name === name || b.name === name;

const peersWithOutcome = (pairs: readonly ComparedPair[], name: string, kind: Outcome["kind"]): readonly string[] =>
  pairs
    .filter((pair) => includesMember(pair, name) && pair.outcome.kind === kind)
    .map(({ a, b }) => (a.name === name ? b.name : a.name))
    .sort();

/** Returns a majority of members that agree with each other and differ from this member, or undefined if there is none. */
function findDisagreeingMajority(pairs: readonly ComparedPair[], name: string, voterCount: number): readonly string[] | undefined {
  const differingPeers = peersWithOutcome(pairs, name, "different");
  const isMajority = (group: readonly string[]): boolean => group.length > voterCount / 2;
  for (const peer of differingPeers) {
    const withSameData = [peer, ...peersWithOutcome(pairs, peer, "same")];
    const group = differingPeers.filter((other) => withSameData.includes(other));
    if (isMajority(group)) return group;
  }
  return undefined;
}

const rebuildFix = ({ name, directory = "DATA-DIR" }: Replica): string =>
  `stop ${name}; move ${directory}/backend out of the data directory, and keep it: it may hold writes that the others lack; start ${name}: it rebuilds its state from its log or from the others; then trimast etcdctl alarm disarm`;
const NO_MAJORITY_FIX =
  "bring all members up and verify again. If there is still no majority: stop writing, save a snapshot of each member, and restore the cluster from the one whose data is right";
const COMPARE_FIX = "verify again while all members run";

/**
 * Turns the comparisons into checks for the report. `voterCount` counts all voters of the cluster, including those that
 * were not compared.
 */
export function evaluateComparisons(replicas: readonly Replica[], pairs: readonly ComparedPair[], voterCount: number): readonly Check[] {
  // A member that differs from a majority is wrong. If the other members still differ, it is impossible to tell which of them is right.
  const isOutvoted = ({ name }: Replica): boolean => findDisagreeingMajority(pairs, name, voterCount) !== undefined;
  const remainingPairs = pairs.filter(({ a, b }) => !isOutvoted(a) && !isOutvoted(b));
  const unresolvedDifferences = reasonsFor(remainingPairs, "different");
  if (unresolvedDifferences.length > 0)
    return checksFor(
      CLUSTER_SUBJECT,
      unsoundFinding("data", `the members' data differ, and no majority agrees: ${unresolvedDifferences.join("; ")}`, NO_MAJORITY_FIX),
    );

  return replicas.flatMap((replica) => {
    const majority = findDisagreeingMajority(pairs, replica.name, voterCount);
    if (majority === undefined) return checksFor(replica.name, agreementFinding(replica.name, remainingPairs));
    const memberPairs = pairs.filter((pair) => includesMember(pair, replica.name));
    const [why] = reasonsFor(memberPairs, "different");
    return checksFor(
      replica.name,
      unsoundFinding("data", `differs from the majority (${majority.join(", ")}): ${why}`, rebuildFix(replica)),
    );
  });
}

const reasonsFor = (pairs: readonly ComparedPair[], kind: "different" | "unknown"): readonly string[] =>
  pairs.flatMap(({ outcome }) => (outcome.kind === kind ? [outcome.why] : []));

/** Reports up to which revision, and with which peers, a member is known to agree. */
function agreementFinding(name: string, pairs: readonly ComparedPair[]): Finding {
  const memberPairs = pairs.filter((pair) => includesMember(pair, name));
  const agreedRevisions = memberPairs.flatMap(({ outcome }) => (outcome.kind === "same" ? [outcome.revision] : []));
  if (agreedRevisions.length === 0) {
    const why = reasonsFor(memberPairs, "unknown")[0] ?? "no other member's data is available";
    return unknownFinding("data", `not compared: ${why}`, COMPARE_FIX);
  }
  const highestRevision = Math.max(...agreedRevisions);
  const pairsAtHighest = memberPairs.filter(({ outcome }) => outcome.kind === "same" && outcome.revision === highestRevision);
  const agreeingPeers = peersWithOutcome(pairsAtHighest, name, "same");
  return soundFinding("data", `the same as on ${agreeingPeers.join(", ")}, up to revision ${highestRevision}`);
}

/** A single member has no peer to compare with, but hashing it still reads every record. */
export async function checkSingleReplica(replica: Replica): Promise<readonly Check[]> {
  try {
    // Revision 0 means the current revision.
    await replica.hashAt(0);
    return checksFor(replica.name, soundFinding("data", "all records are readable; there is no other member to compare with"));
  } catch (error) {
    return checksFor(
      replica.name,
      unknownFinding("data", errorMessage(hashError(replica, replica.compareRevision, error)), "remove the cause, and verify again"),
    );
  }
}
