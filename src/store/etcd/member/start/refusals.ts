import { hexId } from "../../../../lib/base/index.ts";
import { StartRefused } from "../../decision/index.ts";
import type { MemberConfig } from "../options.ts";
import type { Refusal } from "./startup-plan.ts";

// The errors for a member that cannot start because its data directory is damaged or belongs to another member. Each
// includes advice for the operator.

/**
 * The settings that the advice is built from. `rejoinFix` replaces the default instructions for replacing the member, and `forceFix`
 * replaces those for forcing a single-member cluster.
 */
export type AdviceContext = Pick<MemberConfig, "id" | "name" | "advertisePeerUrls" | "rejoinFix" | "forceFix">;

/** Thrown if the data directory belongs to another member or cluster. The message names its owner and says what to do. */
export class WrongDirectory extends Error {
  override readonly name = "WrongDirectory";
}

/** The data directory is damaged in a way that the member cannot repair by itself. Nothing in it was deleted. */
export class CannotRecover extends Error {
  override readonly name = "CannotRecover";
  readonly refusal: Refusal;

  constructor(refusal: Refusal, why: string, config: AdviceContext) {
    super(`${why}. ${buildAdvice(refusal, config)}`);
    this.refusal = refusal;
  }
}

function describeMemberReplacement({ id, name, advertisePeerUrls, rejoinFix }: AdviceContext): string {
  const commands = [`remove ${hexId(id)}`, `add ${name} --peer-urls=${advertisePeerUrls.join()}`]
    .map((change) => `trimast etcdctl member ${change} --endpoints=OTHER_MEMBER`)
    .join("; ");
  return rejoinFix ?? `replace the member (${commands}), move its directory away, and start it with --initial-cluster-state=existing`;
}

/** Returns the error for a member that started with an empty directory, although a peer has seen it run with data before. */
export function createWipedDirectoryError(config: AdviceContext): StartRefused {
  return new StartRefused({
    reason: "lostData",
    what: `${config.name} began with an empty directory, but another member has seen it run before`,
    fix: `mount its disk or restore its data directory, or: ${describeMemberReplacement(config)}`,
  });
}

export function buildAdvice(refusal: Refusal, config: AdviceContext): string {
  const replaceAdvice = describeMemberReplacement(config);
  const forceAdvice = config.forceFix ?? "start it once with --force-new-cluster";
  switch (refusal) {
    case "votesUnknown":
      return `This member's earlier Raft votes are unknown: ${replaceAdvice}`;
    case "oldCopy":
      return `The directory was emptied or restored from an older copy, so this member has forgotten its votes and acknowledged entries: restore the directory that it last ran with, or ${replaceAdvice}`;
    case "lineageUnknown":
      return `Nothing was changed: copy lineage.1 from another member, or ${replaceAdvice}. If there is no other member, delete lineage.1 and lineage.2`;
    case "logAbsent":
      return `Nothing was changed: mount the disk that holds the Raft log or restore the log's files, and start the member again. If the log is permanently lost, and the other members have a leader: ${replaceAdvice}. If there is no such leader, restore a snapshot, or force a single-member cluster: ${forceAdvice}`;
    case "onlyLogLost":
      return `Acknowledged writes may be missing, and no other member has them. Nothing was changed: repair the file, restore a snapshot, or continue with the readable entries: ${forceAdvice}`;
    case "onlyStateLost":
      return "There is no other member to rebuild the state from. Nothing was changed: repair the file, or restore a snapshot";
  }
}
