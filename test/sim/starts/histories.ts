import { forceBesideQuorum, forceDuringChange, forcedCopyMeetsCluster, forcedWhileAllAreDown } from "./force.ts";
import { copyInRestartLoop, copyMeetsNewMember, copyOutlivesWitness, disksNotMounted, foundedTwice, oneDiskLost } from "./lost-disks.ts";
import { damageInPromotion, faultInReplacement, newMemberLosesDisk, removedWhileAway } from "./members.ts";
import type { Site } from "./site.ts";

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
