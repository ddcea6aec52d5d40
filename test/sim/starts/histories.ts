import { forceBesideQuorum, forceDuringChange, forcedCopyMeetsCluster, forcedWhileAllAreDown } from "./force.js";
import { copyInRestartLoop, copyMeetsNewMember, copyOutlivesWitness, disksNotMounted, foundedTwice, oneDiskLost } from "./lost-disks.js";
import { damageInPromotion, faultInReplacement, newMemberLosesDisk, removedWhileAway } from "./members.js";
import type { Site } from "./site.js";

/** A history injects a fault and removes it again. It resolves with "ended" if it has replaced the cluster and checked that itself. */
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
