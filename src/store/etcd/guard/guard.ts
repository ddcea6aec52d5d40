import { assertDefined, type Bytes, NO_MEMBER, utf8 } from "../../../lib/base/index.ts";
import { MemberListRequest, MemberListResponse } from "../../../lib/wire/gen/etcd-rpc.ts";
import { removeDisposableFile } from "../../disposal/index.ts";
import { type Identity, REMOVED_FILE, type StartDecision } from "../decision/index.ts";
import { MemberApi, type StoreMember } from "../member/index.ts";
import type { GuardDeps, GuardDepsWithIdentity } from "./dependencies.ts";
import { findMarkedIds, writeMarker } from "./markers.ts";
import { MEMBER_LIST_PATH, PEER_STATUS_PATH, PeerQueryClient } from "./peer-client.ts";
import { PeerMonitor } from "./peer-monitor.ts";
import { prepareStart } from "./prepare.ts";
import { ReplacementDetector } from "./replacement-detector.ts";
import { FORCE_FLAG } from "./startup-errors.ts";
import { StoppableTimers } from "./stoppable-timers.ts";

interface OpenedMember {
  readonly member: StoreMember;
  readonly api: MemberApi;
  readonly replacementDetector: ReplacementDetector;
  readonly peerMonitor: PeerMonitor;
}

/**
 * Prevents a store member from accidentally bootstrapping a second cluster or splitting an existing one. It checks the
 * data directory and the peers before the member opens its data. Two checks continue while the member runs:
 * - `PeerMonitor` queries the voters with which this member has no Raft connection. They may be refusing that connection because they
 *   have removed this member, or belong to another cluster.
 * - `ReplacementDetector` finds out whether --force-new-cluster or `trimast recover` has created a successor: a new cluster that
 *   replaces this one.
 *
 * Marker files in the data directory remember each successor. `replaced-<id>` keeps the member from starting, and `overruled-<id>`
 * lets it run in spite of that successor.
 *
 * The methods appear in the order in which they are called at startup.
 */
export class StartGuard {
  readonly peerClient: PeerQueryClient;
  readonly #deps: GuardDepsWithIdentity;
  /** Whether the member bootstraps a cluster, joins one, restarts from its data or was started with --force-new-cluster. */
  readonly #startKind: StartDecision["kind"];
  readonly #timers: StoppableTimers;
  #opened: OpenedMember | undefined;
  #isServingMemberList = false;
  /** True if the member learned of its removal before `onMemberOpened`, which then handles the removal. */
  #isRemovalPending = false;

  private constructor(deps: GuardDeps, { kind, identity }: StartDecision) {
    this.peerClient = new PeerQueryClient({
      ...deps.peerRequests,
      request: (url, call) =>
        this.#isCutOffFrom(url) ? Promise.resolve({ why: "the link is cut" }) : deps.peerRequests.request(url, call),
    });
    this.#deps = { ...deps, identity };
    this.#startKind = kind;
    this.#timers = new StoppableTimers(deps.host.clock);
  }

  /** These queries open connections of their own, which an injected cut must stop too. */
  #isCutOffFrom(url: string): boolean {
    const member = this.#opened?.member;
    return member?.peers.views().some(({ id, fault }) => fault?.drop && member.state.members.get(id)?.peerUrls.includes(url)) === true;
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
   * Called once the WAL exists. It records on this machine that the member has run, after which an empty data directory
   * counts as data loss. Recording that any earlier would prevent an interrupted first startup from being retried.
   */
  async onMemberOpened(member: StoreMember): Promise<void> {
    const deps = this.#deps;
    deps.hostRecords.recordStart(deps.identity);
    if (this.#startKind === "force") await this.#recordForceNewCluster();

    const { peerClient } = this;
    const replacementDetector = new ReplacementDetector(deps, {
      member,
      peerClient,
      overruledSuccessorIds: findMarkedIds(await deps.host.disk.list("."), "overruled"),
    });
    const peerMonitor = new PeerMonitor(deps, { member, replacementDetector, peerClient, timers: this.#timers });

    // Setting `#opened` enables `handlePeerRequest`. Even a learner must respond: a peer with a wiped directory asks the other members
    // whether they have seen it run before, and a learner may be the only one that has.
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

    // To bootstrap or join, `StartGuard.check` has queried the peers a moment ago, so they need not be checked again.
    const hasJustQueriedPeers = this.#startKind === "bootstrap" || this.#startKind === "join";
    const startCheck = hasJustQueriedPeers ? Promise.resolve() : peerMonitor.checkAtStart();
    // Avoid an unhandled rejection if this method throws before the promise is awaited.
    startCheck.catch(() => {});
    await waitForCheckOrLeader(member, startCheck);
    // If a successor was found, either that cluster or the local one must stop. This throws if the local one must.
    await replacementDetector.waitForDecisions();

    // Either promise rejects if a later check finds that the member must stop.
    Promise.race([startCheck.then(() => peerMonitor.keepChecking()), replacementDetector.replaced]).catch((error: unknown) => {
      if (!member.stopped) this.#deps.fatal(error);
    });
  }

  /**
   * Called when the member is told that it was removed from the cluster. The removal is proven once enough voters confirm
   * it. A proven removal is recorded on disk, because those voters may be down at the next startup.
   */
  onMemberRemoved(): void {
    const opened = this.#opened;
    this.#isRemovalPending = opened === undefined;
    if (opened === undefined) return;

    const { host, hostRecords, onRemoved, onRule } = this.#deps;
    const recordRemoval = async (isProven: boolean): Promise<void> => {
      // This hook tells tests which code path was taken.
      onRule?.("removedByPeers");
      if (!isProven) return;
      await host.disk.replaceFile(REMOVED_FILE, utf8("removed from its cluster\n"));
      hostRecords.recordRemoval();
    };
    // `awaitRemoval` resolves with true once the removal is proven, or with false if the member stops or stays without a leader.
    opened.peerMonitor
      .awaitRemoval()
      .then(recordRemoval)
      .catch((error: unknown) => host.log.error("cannot record the member's removal", { why: String(error) }))
      .finally(() => (opened.member.stopped ? undefined : onRemoved?.()));
  }

  stop(): void {
    this.#timers.stop();
  }

  /** --force-new-cluster overrides any earlier record that this member was removed or that its cluster was replaced. */
  async #recordForceNewCluster(): Promise<void> {
    const { host, hostRecords } = this.#deps;
    await removeDisposableFile(host.disk, REMOVED_FILE);
    for (const id of findMarkedIds(await host.disk.list("."), "replaced"))
      await writeMarker(host, `overruled-${id}`, [`${FORCE_FLAG} was used here`]);
    // Mark the other members on this machine as removed, so that they cannot restart as the old cluster.
    hostRecords.recordForce();
  }
}

/** A joining member requests the list before it has credentials, so the peer port serves that request as root. */
export async function listMembers(api: Pick<MemberApi, "memberList">, request: Bytes): Promise<Bytes> {
  return MemberListResponse.bytes(await api.memberList({ user: "root" }, MemberListRequest.from(request)));
}

async function waitForCheckOrLeader(member: StoreMember, check: Promise<void>): Promise<void> {
  if (member.status.leader !== NO_MEMBER) return;
  let observation: { stop(): void } | undefined;
  const leaderElected = new Promise<void>((resolve) => {
    observation = member.observe(({ leader }) => {
      if (leader !== NO_MEMBER) resolve();
    });
  });
  await Promise.race([check, leaderElected]).finally(() => observation?.stop());
}
