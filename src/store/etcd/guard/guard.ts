import { assertDefined, type Bytes, NO_MEMBER, utf8 } from "../../../lib/base/index.js";
import { MemberListRequest, MemberListResponse } from "../../../lib/wire/gen/etcd-rpc.js";
import { removeScratch } from "../../disposal/index.js";
import { type Identity, REMOVED_FILE, type StartDecision } from "../decision/index.js";
import { MemberApi, type StoreMember } from "../member/index.js";
import { findMarkedIds, writeMark } from "./marks.js";
import { StoppableTimers } from "./pauses.js";
import { MEMBER_LIST_PATH, PeerQueryClient, STANDING_PATH } from "./peer-client.js";
import { PeerWatch } from "./peer-watch.js";
import type { GuardParts, IdentifiedGuardParts } from "./ports.js";
import { prepareStart } from "./prepare.js";
import { FORCE_FLAG } from "./refusals.js";
import { Succession } from "./succession.js";

interface OpenedMember {
  readonly member: StoreMember;
  readonly api: MemberApi;
  readonly succession: Succession;
  readonly watch: PeerWatch;
}

/**
 * Prevents a member from accidentally bootstrapping a second cluster or splitting an existing one. It checks the data
 * directory and the peers before the member opens. Afterwards `PeerMonitor` keeps checking disconnected voters, and
 * `ReplacementDetector` detects a forced or recovered cluster that has replaced this one. The methods appear in the
 * order in which they are called at startup.
 */
export class StartGuard {
  readonly asker: PeerQueryClient;
  readonly #parts: IdentifiedGuardParts;
  readonly #kind: StartDecision["kind"];
  readonly #pauses: StoppableTimers;
  #open: OpenedMember | undefined;
  #isServingMemberList = false;
  #isRemovalPending = false;

  private constructor(parts: GuardParts, { kind, identity }: StartDecision) {
    this.asker = new PeerQueryClient(parts.calls);
    this.#parts = { ...parts, identity };
    this.#kind = kind;
    this.#pauses = new StoppableTimers(parts.host.clock);
  }

  /** Runs before the member opens, so that its data is untouched if startup is rejected. */
  static async check(parts: GuardParts): Promise<StartGuard> {
    return new StartGuard(parts, await prepareStart(parts));
  }

  get identity(): Identity {
    return this.#parts.identity;
  }

  get succession(): Succession {
    return assertDefined(this.#open, "an open member").succession;
  }

  /**
   * Called once the WAL exists. Only now does the host record that the member has run, so that an interrupted first
   * startup can be retried.
   */
  async onMemberOpened(member: StoreMember): Promise<void> {
    const start = this.#parts;
    start.machine.recordStart(start.identity);
    if (this.#kind === "force") await this.#recordForce();
    const { asker } = this;
    const succession = new Succession(start, { member, asker, overruled: findMarkedIds(await start.host.disk.list("."), "overruled") });
    const watch = new PeerWatch(start, { member, succession, asker, pauses: this.#pauses });
    // A learner also serves its peers' queries, because it may be the only member that has seen another one start.
    this.#open = { member, api: new MemberApi(member, member.parts.config), succession, watch };
    if (this.#isRemovalPending) this.onMemberRemoved();
  }

  /** Serves a request on the peer port. Returns undefined if the path is unknown or not served yet. */
  handlePeerRequest(path: string, request: Bytes): Promise<Bytes> | undefined {
    const open = this.#open;
    if (open === undefined) return undefined;
    if (path === STANDING_PATH) return open.succession.serveStanding(request);
    return path === MEMBER_LIST_PATH && this.#isServingMemberList ? listMembers(open.api, request) : undefined;
  }

  /**
   * Runs before clients are served. It stops waiting for unresponsive peers once there is a leader. The checks then
   * continue in the background, and may still terminate the process.
   */
  async waitUntilSafeToServe(): Promise<void> {
    const { member, succession, watch } = assertDefined(this.#open, "an open member");
    this.#isServingMemberList = true;
    // A member that bootstraps a cluster ("birth") or joins one has just queried its peers.
    const startCheck = this.#kind === "birth" || this.#kind === "join" ? Promise.resolve() : watch.checkAtStart();
    // Avoid an unhandled rejection if this method throws before the promise is awaited.
    startCheck.catch(() => {});
    await waitForWorkOrLeader(member, startCheck);
    await succession.waitForDecisions();
    Promise.race([startCheck.then(() => watch.keepChecking()), succession.replaced]).catch((error: unknown) => {
      if (!member.stopped) this.#parts.fatal(error);
    });
  }

  /** Called when the member learns of its removal. A proven removal is stored, because the peers that report it may be down at the next start. */
  onMemberRemoved(): void {
    const { host, machine, removed, onRule } = this.#parts;
    const open = this.#open;
    this.#isRemovalPending = open === undefined;
    const recordRemoval = async (isFinal: boolean): Promise<void> => {
      onRule?.("leftBehind");
      if (!isFinal) return;
      await host.disk.replaceFile(REMOVED_FILE, utf8("removed from its cluster\n"));
      machine.recordRemoval();
    };
    open?.watch
      .awaitRemoval()
      .then(recordRemoval)
      .catch((error: unknown) => host.log.error("cannot record the member's removal", { why: String(error) }))
      .finally(() => (open.member.stopped ? undefined : removed?.()));
  }

  stop(): void {
    this.#pauses.stop();
  }

  /** --force-new-cluster overrides any earlier record that this member was removed or that its cluster was replaced. */
  async #recordForce(): Promise<void> {
    const { host, machine } = this.#parts;
    await removeScratch(host.disk, REMOVED_FILE);
    for (const id of findMarkedIds(await host.disk.list("."), "replaced"))
      await writeMark(host, `overruled-${id}`, [`${FORCE_FLAG} was used here`]);
    machine.recordForce();
  }
}

/** A joining member requests the list before it has credentials, so the peer port serves that request as root. */
export async function listMembers(api: Pick<MemberApi, "memberList">, request: Bytes): Promise<Bytes> {
  return MemberListResponse.bytes(await api.memberList({ user: "root" }, MemberListRequest.from(request)));
}

async function waitForWorkOrLeader(member: StoreMember, work: Promise<void>): Promise<void> {
  if (member.status.leader !== NO_MEMBER) return;
  let observation: { stop(): void } | undefined;
  const leaderElected = new Promise<void>((resolve) => {
    observation = member.observe(({ leader }) => {
      if (leader !== NO_MEMBER) resolve();
    });
  });
  await Promise.race([work, leaderElected]).finally(() => observation?.stop());
}
