import { hexId, type MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import {
  hasStarted,
  isRemovalProven,
  judgeNeighbours,
  listsMember,
  listsOf,
  type Neighbourhood,
  NO_REPLIES,
  namesOf,
  type PeerList,
  questionsTo,
  StartRefused,
  urlsOf,
} from "../decision/index.js";
import type { StoreMember } from "../member/index.js";
import type { Asker } from "./asker.js";
import type { Pauses } from "./pauses.js";
import type { Identified } from "./ports.js";
import type { Succession } from "./succession.js";

/** How long unresponsive peers may delay a start. Later checks wait longer. */
const FIRST_ANSWER_MS_MAX = 2_000;
const FIRST_DIALS_POLL_MS = 10;
const CHECK_EVERY_MS = 2_000;
const REMOVAL_CHECK_EVERY_MS = 1_000;
/** A member whose removal a peer has reported stops after this many checks in a row without a leader. One election takes fewer. */
const LEADERLESS_CHECKS_MAX = 5;

export interface WatchParts {
  readonly member: StoreMember;
  readonly succession: Succession;
  readonly asker: Asker;
  readonly pauses: Pauses;
}

/**
 * Finds out why voters are not connected to this member, at its start and then periodically. They may belong to another
 * cluster now, or have removed this member; in both cases it may have to stop. An incarnation is the generation of a
 * cluster that each --force-new-cluster begins.
 */
export class PeerWatch {
  readonly #start: Identified;
  readonly #with: WatchParts;
  /** Addresses and cluster IDs that have already been logged. */
  readonly #reported = new Set<string>();
  /** The members that came from another bootstrap at the last check. */
  #suspects: readonly MemberId[] = [];

  constructor(start: Identified, parts: WatchParts) {
    this.#start = start;
    this.#with = parts;
  }

  /** Runs before clients are served. Rejects with StartRefused. */
  async checkAtStart(): Promise<void> {
    const { member, pauses } = this.#with;
    const endMs = member.nowMs() + FIRST_ANSWER_MS_MAX;
    // A peer reports its incarnation, and this member's removal, in its response to the first dial.
    const isDialling = (): boolean => member.peers.views().some(({ state, dials }) => state === "dialling" && dials === 1);
    while (isDialling() && member.nowMs() < endMs) await pauses.wait(FIRST_DIALS_POLL_MS);
    await this.#check({ isStarting: true, listMs: Math.max(endMs - member.nowMs(), FIRST_DIALS_POLL_MS) });
  }

  /** Resolves when the member has stopped. Rejects with StartRefused. */
  async keepChecking(): Promise<void> {
    for (;;) {
      await this.#with.pauses.wait(CHECK_EVERY_MS);
      if (this.#with.member.stopped) return;
      this.#reportOtherFounding();
      await this.#check({ isStarting: false });
    }
  }

  /** Resolves when a member that was notified of its removal should stop, with true if the removal is final. `Succession` handles forced removals. */
  async awaitRemoval(): Promise<boolean> {
    const { member, succession, pauses } = this.#with;
    const { host, wording } = this.#start;
    let isReported = false;
    for (let leaderless = 0; leaderless < LEADERLESS_CHECKS_MAX; await pauses.wait(REMOVAL_CHECK_EVERY_MS)) {
      if (member.stopped) return false;
      const isForced = succession.pollForce();
      if (member.state.members.wasRemoved(member.id) || isRemovalProven(this.#removal())) return true;
      if (isForced) continue;
      leaderless = member.status.leader === 0n ? leaderless + 1 : 0;
      if (leaderless > 0 || isReported) continue;
      isReported = true;
      host.log.error("a peer has removed this member, but the other members have not: the cluster may be split, keep this data directory", {
        fix: "stop the master that was started with --force-new-cluster, and add it to this cluster again",
      });
    }
    const why = `a peer has removed ${wording.name}, and there is no leader`;
    host.log.warn(`stopping: ${why}. No majority confirms the removal, so the next start checks again`, {});
    return false;
  }

  #voters(): readonly Member[] {
    return this.#with.member.state.members.list().filter(({ isLearner }) => !isLearner);
  }

  #removal(): Pick<Neighbourhood, "voters" | "removedBy"> {
    const voters = this.#voters();
    const views = this.#with.member.peers.views();
    return { voters, removedBy: voters.flatMap(({ id }) => (views.some((view) => view.id === id && view.saysRemoved) ? [id] : [])) };
  }

  async #check({ isStarting, listMs }: { readonly isStarting: boolean; readonly listMs?: number }): Promise<void> {
    const { member, succession, asker } = this.#with;
    const { identity } = this.#start;
    const linked = new Set(member.peers.views().flatMap((view) => (view.up ? [view.id] : [])));
    const unlinked = this.#voters().filter(({ id }) => id !== member.id && !linked.has(id));
    let replies = await asker.gather(NO_REPLIES, questionsTo(urlsOf(unlinked), "members"), listMs);
    // Masters that return after a force or a recovery may be a majority, and must not continue as a second cluster.
    succession.pollForce();
    const lists = listsOf(replies, "members", unlinked);
    const strangers = lists.filter((list) => list.clusterId !== identity.clusterId || !listsMember(list, identity.id));
    await Promise.all(strangers.map((list) => succession.meet(list)));
    for (;;) {
      // One handshake carries both the incarnation and the removal, and it can arrive at any await, so the two are read together.
      const [isForceKnown, removal] = [succession.pollForce(), this.#removal()];
      await succession.settled();
      const isDispensable = member.denials.holdsNothing || this.#isFreshlyRestored();
      const verdict = judgeNeighbours({ ...removal, identity, isDispensable, isStarting: isStarting && !isForceKnown, replies });
      if (verdict.kind === "goOn") return this.#reportForeign(verdict.foreign);
      if (verdict.kind === "ask") {
        replies = await asker.gather(replies, verdict.questions);
        continue;
      }
      this.#start.onRule?.(verdict.rule);
      throw verdict.rule === "leftBehind" ? this.#leftBehindError(verdict.by) : this.#otherClusterError(verdict.foreign, verdict.working);
    }
  }

  #isFreshlyRestored(): boolean {
    const { identity } = this.#start;
    return identity.isRestored && !hasStarted(this.#with.member.state.members.get(identity.id));
  }

  #leftBehindError(by: readonly PeerList[]): StartRefused {
    const { name, rejoinFix } = this.#start.wording;
    return new StartRefused({
      reason: "otherCluster",
      what: `${namesOf(by)} went on without ${name}: it was removed, or --force-new-cluster was used there`,
      fix: `${rejoinFix}. If the force was a mistake, stop ${namesOf(by)} and start this master again`,
    });
  }

  #otherClusterError(foreign: readonly PeerList[], working: PeerList): StartRefused {
    const { identity, wording } = this.#start;
    const clusters = `${namesOf(foreign)}: cluster ${hexId(working.clusterId)}; ${wording.dataDir}: cluster ${hexId(identity.clusterId)}`;
    if (this.#isFreshlyRestored()) {
      const what = `this master was restored, and the others run another cluster (${clusters})`;
      const fix = `stop them and restore the same backup there, with the same flags; or, to keep their data instead: ${wording.rejoinFix}`;
      return new StartRefused({ reason: "otherCluster", what, fix });
    }
    const what = `this master's data is from before a restore, or it founded a cluster of its own by mistake (${clusters})`;
    return new StartRefused({ reason: "otherCluster", what, fix: wording.rejoinFix });
  }

  #reportForeign(foreign: readonly PeerList[]): void {
    const { identity, flags, wording, host } = this.#start;
    for (const { name, url, clusterId, members } of foreign) {
      const key = `${url} ${clusterId}`;
      if (this.#reported.has(key)) continue;
      this.#reported.add(key);
      const knowsUs = members.some((m) => m.peerUrls.some((one) => flags.peerUrls.includes(one)) && hasStarted(m));
      const isOlder = !identity.isRestored && !knowsUs && members.some(hasStarted);
      const fix = isOlder
        ? `if that cluster is the right one, ${wording.dataDir} holds a second one, or data from before a restore. Stop this master, then: ${wording.rejoinFix}`
        : "if that peer has data from before a restore, or founded a cluster by mistake, stop it and add it to this cluster again";
      const clusters = { "its-cluster": hexId(clusterId), "our-cluster": hexId(identity.clusterId) };
      host.log.error("a peer belongs to another cluster", { peer: name, url, ...clusters, fix });
    }
  }

  /** An empty member or an old copy stops as soon as it is refused, so only a peer that is still there after two checks is a second cluster. */
  #reportOtherFounding(): void {
    const { member, succession } = this.#with;
    const denied = member.peers.views().flatMap(({ id, isDenied }) => (isDenied ? [id] : []));
    const suspects = [...new Set([...denied, ...member.denials.otherFounding])];
    for (const id of suspects.filter((one) => this.#suspects.includes(one)))
      succession.report({ kind: "founding", at: member.state.members.get(id)?.name || hexId(id) });
    this.#suspects = suspects;
  }
}
