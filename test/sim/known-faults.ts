import { reaches } from "../../src/store/raft/index.js";
import type { Release } from "./release.js";
import type { Stage } from "./stage.js";
import type { Node } from "./world.js";

/** Known bugs of earlier releases that the simulator triggers. Each is tolerated only on members that run such a release. */
const KNOWN_FAULTS = {
  losesDamagedData: {
    in: ["0.3.0"],
    says: "it loses acknowledged writes if its files are damaged, and ignores the floor of a later release",
  },
  failsAfterCrash: { in: ["0.3.0"], says: "it cannot start after some crashes" },
  appliesByFlags: { in: ["0.3.0"], says: "it applies with its own settings, and mistakes a lease's remaining time" },
  objectionIsRefusal: { in: ["0.3.0"], says: "as a candidate it takes an objection for a refusal" },
} as const satisfies Record<string, { readonly in: readonly string[]; readonly says: string }>;

type KnownFault = keyof typeof KNOWN_FAULTS;

export const hasFault = (release: Release | undefined, fault: KnownFault): boolean =>
  KNOWN_FAULTS[fault].in.some((version) => version === release?.version);

function endOfLog({ member }: Node) {
  const index = member?.raft.status().lastIndex;
  const term = index === undefined ? undefined : member?.raft.termAt(index);
  return index === undefined || term === undefined ? undefined : { index, term };
}

/**
 * If no leader is elected only because every member with the best log has a known fault, returns that fault and those members. A member
 * with the best log and without the fault must win by itself.
 */
export function blockedCandidates({ nodes, leader }: Stage): { readonly fault: KnownFault; readonly nodes: readonly Node[] } | undefined {
  const running = nodes.flatMap((node) => {
    const end = node.member?.repairing === "state" ? undefined : endOfLog(node);
    return end === undefined ? [] : [{ node, end }];
  });
  const best = running.filter(({ end }) => running.every((other) => reaches(end, other.end))).map(({ node }) => node);
  const objectors = nodes.filter(({ member }) => member?.repairing !== undefined);
  if (leader !== undefined || best.length === 0 || objectors.length === 0) return undefined;
  const candidates = best.filter(({ member }) => !member?.isLearner);
  if (candidates.length > 0 && candidates.every(({ release }) => hasFault(release, "objectionIsRefusal")))
    return { fault: "objectionIsRefusal", nodes: candidates };
  return undefined;
}
