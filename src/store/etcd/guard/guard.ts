import { assertDefined, type Bytes, NO_MEMBER, utf8 } from "../../../lib/base/index.js";
import { MemberListRequest, MemberListResponse } from "../../../lib/wire/gen/etcd-rpc.js";
import { removeScratch } from "../../disposal/index.js";
import { type Identity, REMOVED_FILE, type StartDecision } from "../decision/index.js";
import { MemberApi, type StoreMember } from "../member/index.js";
import type { GuardDeps, GuardDepsWithIdentity } from "./dependencies.js";
import { findMarkedIds, writeMarker } from "./markers.js";
import { MEMBER_LIST_PATH, PEER_STATUS_PATH, PeerQueryClient } from "./peer-client.js";
import { PeerMonitor } from "./peer-monitor.js";
import { prepareStart } from "./prepare.js";
import { ReplacementDetector } from "./replacement-detector.js";
import { FORCE_FLAG } from "./startup-errors.js";
import { StoppableTimers } from "./stoppable-timers.js";

interface OpenedMember {
  readonly member: StoreMember;
  readonly api: MemberApi;
  readonly replacementDetector: ReplacementDetector;
  readonly peerMonitor: PeerMonitor;
}

/**
 * Prevents a member from accidentally bootstrapping a second cluster or splitting an existing one. It checks the data
 * directory and the peers before the member opens. Afterwards `PeerMonitor` keeps checking disconnected voters, and
 * `ReplacementDetector` detects a forced or recovered cluster that has replaced this one. The methods appear in the
 * order in which they are called at startup.
 */
export class StartGuard {
  readonly peerClient: PeerQueryClient;
  readonly #deps: GuardDepsWithIdentity;
  readonly #startKind: StartDecision["kind"];
  readonly #timers: StoppableTimers;
  #opened: OpenedMember | undefined;
  #isServingMemberList = false;
  #isRemovalPending = false;

  private constructor(deps: GuardDeps, { kind, identity }: StartDecision) {
    this.peerClient = new PeerQueryClient(deps.peerRequests);
    this.#deps = { ...deps, identity };
    this.#startKind = kind;
    this.#timers = new StoppableTimers(deps.host.clock);
  }

  /** Runs before the member opens, so that its data is untouched if startup is rejected. */
  static async check(deps: GuardDeps): Promise<StartGuard> {
    return new StartGuard(deps, await prepareStart(deps));
  }

  get identity(): Identity {
    return this.#deps.identity;
  }

  get replacementDetector(): ReplacementDetector {
    return assertDefined(this.#opened, "an open member").replacementDetector;
  }

  /**
   * Called once the WAL exists. Only now does the host record that the member has run, so that an interrupted first
   * startup can be retried.
   */
  async onMemberOpened(member: StoreMember): Promise<void> {
    const deps = this.#deps;
    deps.machine.recordStart(deps.identity);
    if (this.#startKind === "force") await this.#recordForce();
    const { peerClient } = this;
    // An `overruled-<id>` marker file lets this member keep running although the cluster `id` was created to replace its own.
    const replacementDetector = new ReplacementDetector(deps, {
      member,
      asker: peerClient,
      overruled: findMarkedIds(await deps.host.disk.list("."), "overruled"),
    });
    const peerMonitor = new PeerMonitor(deps, { member, replacementDetector, peerClient, timers: this.#timers });
    // A learner also serves its peers' queries, because it may be the only member that has seen another one start.
    this.#opened = { member, api: new MemberApi(member, member.parts.config), replacementDetector, peerMonitor };
    if (this.#isRemovalPending) this.onMemberRemoved();
  }

  /** Serves a request on the peer port. Returns undefined if the path is unknown or not served yet. */
  handlePeerRequest(path: string, request: Bytes): Promise<Bytes> | undefined {
    const opened = this.#opened;
    if (opened === undefined) return undefined;
    if (path === PEER_STATUS_PATH) return opened.replacementDetector.serveStatus(request);
    return path === MEMBER_LIST_PATH && this.#isServingMemberList ? listMembers(opened.api, request) : undefined;
  }

  /**
   * Runs before clients are served. It stops waiting for unresponsive peers once there is a leader. The checks then
   * continue in the background, and may still terminate the process.
   */
  async waitUntilSafeToServe(): Promise<void> {
    const { member, replacementDetector, peerMonitor } = assertDefined(this.#opened, "an open member");
    this.#isServingMemberList = true;
    // A member that bootstraps a cluster ("birth") or joins one has just queried its peers.
    const startCheck = this.#startKind === "birth" || this.#startKind === "join" ? Promise.resolve() : peerMonitor.checkAtStart();
    // Avoid an unhandled rejection if this method throws before the promise is awaited.
    startCheck.catch(() => {});
    await waitForWorkOrLeader(member, startCheck);
    await replacementDetector.waitForDecisions();
    Promise.race([startCheck.then(() => peerMonitor.keepChecking()), replacementDetector.replaced]).catch((error: unknown) => {
      if (!member.stopped) this.#deps.fatal(error);
    });
  }

  /** Called when the member learns of its removal. A proven removal is stored, because the peers that report it may be down at the next start. */
  onMemberRemoved(): void {
    const { host, machine, removed, onRule } = this.#deps;
    const opened = this.#opened;
    this.#isRemovalPending = opened === undefined;
    const recordRemoval = async (isFinal: boolean): Promise<void> => {
      // Tell tests that the rule for a removed member has applied.
      onRule?.("leftBehind");
      if (!isFinal) return;
      await host.disk.replaceFile(REMOVED_FILE, utf8("removed from its cluster\n"));
      machine.recordRemoval();
    };
    // `awaitRemoval` resolves when the member should stop, with true if its removal is proven.
    opened?.peerMonitor
      .awaitRemoval()
      .then(recordRemoval)
      .catch((error: unknown) => host.log.error("cannot record the member's removal", { why: String(error) }))
      .finally(() => (opened.member.stopped ? undefined : removed?.()));
  }

  stop(): void {
    this.#timers.stop();
  }

  /** --force-new-cluster overrides any earlier record that this member was removed or that its cluster was replaced. */
  async #recordForce(): Promise<void> {
    const { host, machine } = this.#deps;
    await removeScratch(host.disk, REMOVED_FILE);
    for (const id of findMarkedIds(await host.disk.list("."), "replaced"))
      await writeMarker(host, `overruled-${id}`, [`${FORCE_FLAG} was used here`]);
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
