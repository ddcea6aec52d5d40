import { hexId } from "../../../lib/base/index.js";
import { isSecure } from "../../../lib/host/index.js";
import { MemberApi, type StoreMember } from "../../../store/etcd/member/index.js";
import { type RivalStatus, readMachineFile } from "../../cluster/index.js";
import { type RecoveryRecord, readRecovery } from "../../machine/index.js";
import { isSuccessor } from "./ids.js";
import { askForQuorum, askPeers, listsMember, namesOf, type PeerAnswer } from "./peer-answers.js";
import { askStanding, decodeStanding, encodeStanding, STANDING_MS_MAX, type Standing } from "./standing.js";
import type { StartContext } from "./start-context.js";
import { isFellow, listMarks, replacedRefusal, writeMark } from "./succession-marks.js";
import { lossOf, succeeds, vouches } from "./succession-rules.js";

/** Another cluster is reported for so long after it was last heard. */
const RIVAL_SILENT_MS_MAX = 10_000;
const RIVALS_MAX = 16;

/** A cluster that force or `recover` made of this one. */
interface Descendant {
  readonly id: string;
  /** A master of it. */
  readonly at: string;
  readonly madeBy: "force" | "recover";
  readonly ageMs: number | undefined;
}

/** Ends a master whose cluster was replaced, unless that cluster has kept its quorum since before: a drill must not stop production. */
export class Succession {
  /** Rejects with StartRefused when this master must stop. */
  readonly replaced: Promise<never>;
  readonly #start: StartContext;
  readonly #member: StoreMember;
  readonly #overruled: Set<string>;
  /** Verdicts that are awaited, or have ended the master. */
  readonly #judging = new Map<string, Promise<void>>();
  readonly #rivals = new Map<string, RivalStatus & { readonly heardMs: number }>();
  #stop: (error: unknown) => void = () => {};
  #hasHeardOfForce = false;

  constructor(start: StartContext, member: StoreMember) {
    this.#start = start;
    this.#member = member;
    this.#overruled = new Set(listMarks(start.dataDir, "overruled"));
    this.replaced = new Promise((_, reject) => {
      this.#stop = reject;
    });
    this.replaced.catch(() => {});
  }

  get rivals(): readonly RivalStatus[] {
    return [...this.#rivals.values()].filter(isRecent).map(({ kind, at }) => ({ kind, at }));
  }
  get isInDoubt(): boolean {
    return this.#judging.size > 0;
  }
  /** Resolves when all verdicts so far let this master go on. */
  async settled(): Promise<void> {
    await Promise.all(this.#judging.values());
  }

  /** Takes up what the member has heard in hellos. True if a forced descendant has ever answered this process. */
  pollForce(): boolean {
    const { successor } = this.#member.incarnation;
    if (successor === undefined) return this.#hasHeardOfForce;
    const at = this.#member.state.members.get(successor.member)?.name || hexId(successor.member);
    this.#hasHeardOfForce = true;
    this.#judge({ id: hexId(successor.id), at, madeBy: "force", ageMs: successor.ageMs });
    return true;
  }

  /** Serves STANDING_PATH. */
  async answer(request: Uint8Array): Promise<Uint8Array> {
    const [own, theirs] = [await this.standing(), decodeStanding(request)];
    if (theirs !== undefined) this.#hear(theirs, own);
    return encodeStanding({ ...own, overruled: [...this.#overruled] });
  }

  /** Exchanges standings with a master that is not of this cluster, or no longer. */
  async meet(peer: PeerAnswer): Promise<Standing | undefined> {
    const { security, identity } = this.#start;
    const own = await this.standing().catch(() => undefined);
    const theirs = own && (await askStanding(peer.url, security.peer, own));
    if (own !== undefined && theirs !== undefined) this.#hear(theirs, own);
    // Release 0.4.0 shows a recovery only in the cluster's id.
    if (theirs?.recovery === undefined && isSuccessor(peer.clusterId, identity.clusterId))
      this.#judge({ id: hexId(peer.clusterId), at: namesOf([peer]), madeBy: "recover", ageMs: undefined });
    return theirs;
  }

  /** Undefined unless `recover` made this very cluster. Rejects while the member serves no reads. */
  async readRecord(): Promise<RecoveryRecord | undefined> {
    if (!usesClusterKeys(this.#start) || !this.#member.hasState) return undefined;
    const record = await readRecovery(new MemberApi(this.#member), { user: "root" });
    return record?.clusterId === hexId(this.#start.identity.clusterId) ? record : undefined;
  }

  async standing(): Promise<Standing> {
    const member = this.#member;
    const record = await this.readRecord();
    const quorumAgeMs = member.quorum.ageMs;
    return {
      name: this.#start.spec.name,
      clusterId: hexId(this.#start.identity.clusterId),
      memberIds: member.state.members.list().map(({ id }) => hexId(id)),
      quorumAgeMs,
      loss: lossOf(member.hasState, member.raft.floor()),
      overruled: [...this.#overruled],
      // A clock that was set back cannot make the cluster younger than its quorum.
      recovery: record && { ancestors: record.ancestors, ageMs: Math.max(quorumAgeMs, Date.now() - record.beganWallMs) },
    };
  }

  report(rival: RivalStatus): void {
    for (const [key, existing] of this.#rivals) if (!isRecent(existing)) this.#rivals.delete(key);
    const key = `${rival.kind} ${rival.at}`;
    if (!this.#rivals.has(key)) {
      if (this.#rivals.size >= RIVALS_MAX) return;
      const other =
        rival.kind === "successor" ? "a cluster that was made of this one runs too" : "the cluster that this one replaces goes on";
      const fix = "unless this is a drill, stop the masters of one cluster, and add them to the other";
      this.#start.log.error(`the cluster may be split: ${other}`, { at: rival.at, fix });
    }
    this.#rivals.set(key, { ...rival, heardMs: performance.now() });
  }

  #hear(theirs: Standing, own: Standing): void {
    const { incarnations = [] } = this.#member.incarnation.describeTo(this.#member.id);
    // An earlier drill goes on beside a real recovery too, and must not take the front from it.
    const isAncestor = theirs.recovery === undefined || own.recovery?.ancestors.includes(theirs.clusterId) === true;
    const ownIds = [...(isAncestor ? [own.clusterId] : []), ...incarnations.map(({ id = 0n }) => hexId(id))];
    if (ownIds.some((id) => theirs.overruled.includes(id))) this.report({ kind: "predecessor", at: theirs.name });
    if (succeeds(theirs, own) && this.#knowsOrigin())
      this.#judge({ id: theirs.clusterId, at: theirs.name, madeBy: "recover", ageMs: theirs.recovery?.ageMs });
  }

  /** A member without a state lacks the record of its own recovery, and so does one that `recover` has not finished. */
  #knowsOrigin(): boolean {
    const { clusterDir } = this.#start;
    if (!usesClusterKeys(this.#start) || !this.#member.hasState) return false;
    return clusterDir === undefined || readMachineFile(clusterDir)?.phase.kind !== "founding";
  }

  #judge(descendant: Descendant): void {
    const { id, ageMs: successorAgeMs } = descendant;
    if (this.#judging.has(id) || this.#member.stopped) return;
    const own = { quorumAgeMs: this.#member.quorum.ageMs, successorAgeMs, hasOverruled: this.#overruled.has(id) };
    if (vouches(own)) return this.#goOn(descendant);
    const verdict = this.#askFellows(descendant).then(() => void this.#judging.delete(id));
    this.#judging.set(id, verdict);
    verdict.catch(this.#stop);
  }

  /** Over the peer port, because a member that has just started has no links yet. */
  async #askFellows(descendant: Descendant): Promise<void> {
    const [start, member, heardMs] = [this.#start, this.#member, performance.now()];
    const { id, ageMs } = descendant;
    const urls = member.state.members.list().flatMap((m) => (m.id === member.id ? [] : m.peerUrls));
    const ask = async (url: string): Promise<boolean> => {
      const peer = await askStanding(url, start.security.peer);
      const successorAgeMs = ageMs === undefined ? undefined : ageMs + performance.now() - heardMs;
      return isFellow(start, peer) && vouches({ quorumAgeMs: peer.quorumAgeMs, successorAgeMs, hasOverruled: peer.overruled.includes(id) });
    };
    const isVouchedFor = (await Promise.all([...urls.map(ask), ageMs !== undefined && this.#isLedByEarlierRelease()])).includes(true);
    if (member.stopped) return;
    if (isVouchedFor) return this.#goOn(descendant);
    const what = describe(descendant, start.spec.name);
    if (ageMs !== undefined) writeMark(start, `replaced-${id}`, [what, ...urls]);
    throw replacedRefusal(start, id, what);
  }

  /** Releases before 0.5.0 state no age, and no notice stops them. If they are a working majority, stopping this master would only halt their upgrade. */
  async #isLedByEarlierRelease(): Promise<boolean> {
    const { identity, security } = this.#start;
    const voters = this.#member.state.members.list().filter(({ isLearner }) => !isLearner);
    const isEarlierAndLed = async (voter: (typeof voters)[number]): Promise<boolean> => {
      // A master serves its standing before its members, so one that answers only this is of an earlier release.
      const [answer] = await askPeers([voter], { security: security.peer, timeoutMs: STANDING_MS_MAX });
      if (answer === undefined || (await askStanding(answer.url, security.peer)) !== undefined) return false;
      const [led] = await askForQuorum([answer], security.peer);
      return led?.clusterId === identity.clusterId && listsMember(led, identity.id);
    };
    const answers = await Promise.all(voters.filter(({ id }) => id !== identity.id).map(isEarlierAndLed));
    return answers.filter(Boolean).length > voters.length / 2;
  }

  /** Without the descendant's age the verdict is a guess, and is not stored. */
  #goOn({ id, at, ageMs }: Descendant): void {
    this.report({ kind: "successor", at });
    if (ageMs === undefined || this.#overruled.has(id)) return;
    this.#overruled.add(id);
    writeMark(this.#start, `overruled-${id}`, [`this cluster goes on beside that of ${at}`]);
  }
}

const isRecent = ({ heardMs }: { readonly heardMs: number }): boolean => performance.now() - heardMs <= RIVAL_SILENT_MS_MAX;

/** Only then does a connection to the peer port prove that the other side comes from this cluster. */
export const usesClusterKeys = ({ spec }: StartContext): boolean => spec.tls?.peer?.kind === "cluster" && spec.peerUrls.every(isSecure);

const describe = ({ madeBy, at }: Descendant, name: string): string =>
  madeBy === "force"
    ? `${at} went on without ${name}: --force-new-cluster was used`
    : `the cluster was recovered without ${name}, and goes on at ${at}`;
