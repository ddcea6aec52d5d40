// A fault that never strikes, or a rule that never decides, is untested however many seeds pass.
import { RULES } from "../../src/store/etcd/member/index.ts";
import { ACCIDENTS } from "./accidents.ts";
import { earlierRelease, LAST_VERSION } from "./earlier-releases.ts";
import { ENDINGS } from "./endings.ts";
import { RESIZE_FAULTS } from "./resize.ts";
import { SICKNESSES } from "./sicknesses.ts";
import { HISTORIES } from "./starts/histories.ts";

const asRule = (name: string): string => `rule ${name}`;
const START_RULES = [
  "directoryWiped",
  "oldCopy",
  "secondBootstrap",
  "removedByPeers",
  "removed",
  "quorumNotLost",
  "replaced",
  "keptQuorum",
];

/** For each scenario, what must happen, and seeds in which all of it does. `npm run sim -- SCENARIO --cover` finds such seeds. */
export const COVERAGE = {
  safety: {
    seeds: [1, 2, 3, 4, 5, 6, 8, 9, 12, 16, 23, 24, 26, 27, 38, 43, 54, 65, 76],
    required: [
      ...["crash", "leaderCrash", "powerCut", "crashAtDiskCall", "crashInStart", "crashInInstallation", "cleanStop", "pause"],
      ...["partition", "reset", "isolatedLeader", "diskError", "slowLink", "hungDisk", "membership", "release", "tornWrite", "demotion"],
      ...["damage", "damageWhileRunning", "damageOfTheOnlyCopy", "olderCopy", "olderState", "membershipBesideDamage"],
      ...(earlierRelease(LAST_VERSION) === undefined ? [] : ["damageOnLastRelease"]),
      ...Object.keys({ ...ACCIDENTS, ...ENDINGS }),
      ...Object.keys(RULES).map(asRule),
    ],
  },
  starts: {
    seeds: [1, 2, 3, 4, 5, 6, 7, 8, 9],
    required: [...Object.keys(HISTORIES), ...START_RULES.map(asRule)],
  },
  resize: {
    seeds: [1, 2, 3],
    required: RESIZE_FAULTS,
  },
  liveness: {
    seeds: [1, 2, 3, 4, 5, 6, 7, 8, 11, 12, 14, 16, 17, 21, 24, 29, 31, 37, 38, 41, 42, 63, 78],
    required: Object.keys(SICKNESSES).flatMap((name) => [`${name} leader`, `${name} follower`]),
  },
} as const;
export type CoveredScenario = keyof typeof COVERAGE;
