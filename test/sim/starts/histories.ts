import { forceBesideQuorum, forceDuringChange, forcedCopyMeetsCluster, forcedWhileAllAreDown } from "./force.js";
import { copyInRestartLoop, copyMeetsNewMember, copyOutlivesWitness, disksNotMounted, foundedTwice, oneDiskLost } from "./lost-disks.js";
import { damageInPromotion, faultInReplacement, newMemberLosesDisk, removedWhileAway } from "./members.js";
import type { Site } from "./site.js";

/** A history takes its cause away again. After "ended" the cluster is another one, and the history has checked it. */
export type History = (site: Site) => Promise<unknown>;

/** A seed's number picks its first history, so planted bugs need new seeds when one is added. */
export const HISTORIES: Readonly<Record<string, History>> = {
  oneDiskLost,
  disksNotMounted,
  foundedTwice,
  copyOutlivesWitness,
  copyInRestartLoop,
  faultInReplacement,
  newMemberLosesDisk,
  damageInPromotion,
  removedWhileAway,
  forceBesideQuorum,
  forceDuringChange,
  forcedWhileAllAreDown,
  forcedCopyMeetsCluster,
  copyMeetsNewMember,
};
