import { setTimeout as sleep } from "node:timers/promises";
import { hexId } from "../../../lib/base/index.js";
import type { StoreMember } from "../../../store/etcd/member/index.js";
import { StartRefused } from "../../cluster/index.js";
import { askForQuorum, askPeers, hasMajorityWithout, hasStarted, listsMember, namesOf, type PeerAnswer } from "./peer-answers.js";
import { denialsIn, votersOf } from "./removal.js";
import { rejoinFix, type StartContext } from "./start-context.js";
import type { Succession } from "./succession.js";

/** How long silent peers may delay a start. Later checks wait longer. */
const FIRST_ANSWER_MS_MAX = 2_000;
const CHECK_EVERY_MS = 2_000;
/** A forced peer states its incarnation in the answer to the next dial. */
const HELLO_MS_MAX = 2_000;
const HELLO_POLL_MS = 50;

/** Finds out why voters have no link to this member: they may belong to another cluster now, or have gone on without it. */
export class PeerWatch {
  readonly #start: StartContext;
  readonly #member: StoreMember;
  readonly #succession: Succession;
  /** Addresses and cluster ids that the log has reported already. */
  readonly #reported = new Set<string>();

  constructor(start: StartContext, member: StoreMember, succession: Succession) {
    this.#succession = succession;
    this.#start = start;
    this.#member = member;
  }

  /** Before clients are served. Rejects with StartRefused. */
  async checkAtStart(): Promise<void> {
    const answers = await this.#askUnlinked(FIRST_ANSWER_MS_MAX);
    await this.#refuseReplaced(answers);
    await Promise.all([this.#refuseOtherCluster(answers), this.#refuseLeftBehind(answers)]);
  }

  /** Resolves when the member has stopped. Rejects with StartRefused. */
  async keepChecking(): Promise<void> {
    for (;;) {
      await sleep(CHECK_EVERY_MS, undefined, { ref: false });
      if (this.#member.stopped) return;
      const answers = await this.#askUnlinked();
      await this.#refuseReplaced(answers);
      await this.#refuseOtherCluster(answers);
    }
  }

  /** Masters that return after a force or a recovery may be a majority, and must not go on as a second cluster. */
  async #refuseReplaced(answers: readonly PeerAnswer[]): Promise<void> {
    const { identity } = this.#start;
    const strangers = answers.filter((answer) => answer.clusterId !== identity.clusterId || !listsMember(answer, identity.id));
    this.#succession.pollForce();
    await Promise.all(strangers.map((answer) => this.#succession.meet(answer)));
    await this.#succession.settled();
  }

  #askUnlinked(timeoutMs?: number): Promise<readonly PeerAnswer[]> {
    const member = this.#member;
    const linked = new Set(member.peers.views().flatMap((view) => (view.up ? [view.id] : [])));
    const unlinked = votersOf(member).filter((m) => m.id !== member.id && !linked.has(m.id));
    return askPeers(unlinked, { security: this.#start.security.peer, ...(timeoutMs === undefined ? {} : { timeoutMs }) });
  }

  /** A member ends only if its own cluster cannot have a majority and the other one works. Anything less is only logged. */
  async #refuseOtherCluster(answers: readonly PeerAnswer[]): Promise<void> {
    const { identity, security } = this.#start;
    const foreign = answers.filter((answer) => answer.clusterId !== identity.clusterId);
    if (foreign.length === 0) return;
    if (!hasMajorityWithout(votersOf(this.#member).length, foreign.length)) {
      const [working] = await askForQuorum(foreign, security.peer);
      if (working !== undefined) throw this.#otherClusterRefusal(foreign, working);
    }
    for (const answer of foreign) this.#report(answer);
  }

  #otherClusterRefusal(foreign: readonly PeerAnswer[], working: PeerAnswer): StartRefused {
    const { identity, dataDir } = this.#start;
    const clusters = `${namesOf(foreign)}: cluster ${hexId(working.clusterId)}; ${dataDir}: cluster ${hexId(identity.clusterId)}`;
    if (identity.isRestored && !hasStarted(this.#member.state.members.get(identity.id))) {
      const fix = `stop them and restore the same backup there, with the same flags; or, to keep their data instead: ${rejoinFix(this.#start)}`;
      return new StartRefused({
        reason: "otherCluster",
        what: `this master was restored, and the others run another cluster (${clusters})`,
        fix,
      });
    }
    const what = `this master's data is from before a restore, or it founded a cluster of its own by mistake (${clusters})`;
    return new StartRefused({ reason: "otherCluster", what, fix: rejoinFix(this.#start) });
  }

  #report(answer: PeerAnswer): void {
    const { identity, spec, dataDir, log } = this.#start;
    const key = `${answer.url} ${answer.clusterId}`;
    if (this.#reported.has(key)) return;
    this.#reported.add(key);
    const knowsUs = answer.members.some((m) => m.peerUrls.some((url) => spec.advertisePeerUrls.includes(url)) && hasStarted(m));
    const isOlder = !identity.isRestored && !knowsUs && answer.members.some(hasStarted);
    const fix = isOlder
      ? `if that cluster is the right one, ${dataDir} holds a second one, or data from before a restore. Stop this master, then: ${rejoinFix(this.#start)}`
      : "if that peer has data from before a restore, or founded a cluster by mistake, stop it and add it to this cluster again";
    const clusters = { "its-cluster": hexId(answer.clusterId), "our-cluster": hexId(identity.clusterId) };
    log.error("a peer belongs to another cluster", { peer: answer.peer.name, url: answer.url, ...clusters, fix });
  }

  /** A peer that was forced under an earlier release states no incarnation. It refuses a start only while it runs. */
  async #refuseLeftBehind(answers: readonly PeerAnswer[]): Promise<void> {
    const { identity, security, spec } = this.#start;
    const denials = denialsIn(answers, this.#start);
    // A removal that a majority confirms stops the member as any removal does.
    if (denials.length === 0 || !hasMajorityWithout(votersOf(this.#member).length, denials.length)) return;
    const current = (await askForQuorum(denials, security.peer)).filter((answer) => !listsMember(answer, identity.id));
    if (current.length === 0) return;
    for (const endMs = performance.now() + HELLO_MS_MAX; performance.now() < endMs; await sleep(HELLO_POLL_MS))
      if (this.#succession.pollForce()) return this.#succession.settled();
    throw new StartRefused({
      reason: "otherCluster",
      what: `${namesOf(current)} went on without ${spec.name}: it was removed, or --force-new-cluster was used there`,
      fix: `${rejoinFix(this.#start)}. If the force was a mistake, stop ${namesOf(current)} and start this master again`,
    });
  }
}
