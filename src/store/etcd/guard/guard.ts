import { type Bytes, NO_MEMBER, present, utf8 } from "../../../lib/base/index.js";
import { MemberListRequest, MemberListResponse } from "../../../lib/wire/gen/etcd-rpc.js";
import { removeScratch } from "../../disposal/index.js";
import { type Go, type Identity, REMOVED_FILE } from "../decision/index.js";
import { MemberApi, type StoreMember } from "../member/index.js";
import { Asker, MEMBER_LIST_PATH, STANDING_PATH } from "./asker.js";
import { marksIn, writeMark } from "./marks.js";
import { Pauses } from "./pauses.js";
import { PeerWatch } from "./peer-watch.js";
import type { GuardParts, Identified } from "./ports.js";
import { prepareStart } from "./prepare.js";
import { FORCE_FLAG } from "./refusals.js";
import { Succession } from "./succession.js";

interface Open {
  readonly member: StoreMember;
  readonly api: MemberApi;
  readonly succession: Succession;
  readonly watch: PeerWatch;
}

/**
 * Keeps a member's start from accidentally bootstrapping or splitting a cluster. It checks the data directory and the
 * peers before the member opens. Afterwards `PeerWatch` keeps checking disconnected voters, and `Succession` detects a
 * forced or recovered cluster that has replaced this one. The methods appear in the order in which a start calls them.
 */
export class StartGuard {
  readonly asker: Asker;
  readonly #start: Identified;
  readonly #kind: Go["kind"];
  readonly #pauses: Pauses;
  #open: Open | undefined;
  #isAdmitting = false;
  #isRemovalPending = false;

  private constructor(parts: GuardParts, { kind, identity }: Go) {
    this.asker = new Asker(parts.calls);
    this.#start = { ...parts, identity };
    this.#kind = kind;
    this.#pauses = new Pauses(parts.host.clock);
  }

  /** Runs before the member opens, so that a refusal leaves its data as it was. */
  static async check(parts: GuardParts): Promise<StartGuard> {
    return new StartGuard(parts, await prepareStart(parts));
  }

  get identity(): Identity {
    return this.#start.identity;
  }

  get succession(): Succession {
    return present(this.#open, "an open member").succession;
  }

  /** The machine's record is written after the log, so that an interrupted first start can be repeated. */
  async opened(member: StoreMember): Promise<void> {
    const start = this.#start;
    start.machine.recordStart(start.identity);
    if (this.#kind === "force") await this.#recordForce();
    const { asker } = this;
    const succession = new Succession(start, { member, asker, overruled: marksIn(await start.host.disk.list("."), "overruled") });
    const watch = new PeerWatch(start, { member, succession, asker, pauses: this.#pauses });
    // A learner also serves its peers' queries, because it may be the only member that has seen another one start.
    this.#open = { member, api: new MemberApi(member, member.parts.config), succession, watch };
    if (this.#isRemovalPending) this.removed();
  }

  /** Serves a request on the peer port. Returns undefined if the path is unknown or not served yet. */
  answer(path: string, request: Bytes): Promise<Bytes> | undefined {
    const open = this.#open;
    if (open === undefined) return undefined;
    if (path === STANDING_PATH) return open.succession.answer(request);
    return path === MEMBER_LIST_PATH && this.#isAdmitting ? listMembers(open.api, request) : undefined;
  }

  /**
   * Runs before clients are served. It stops waiting for unresponsive peers once there is a leader. The checks then continue, and may
   * still end the process.
   */
  async admit(): Promise<void> {
    const { member, succession, watch } = present(this.#open, "an open member");
    this.#isAdmitting = true;
    // A new member has already queried its peers.
    const checked = this.#kind === "birth" || this.#kind === "join" ? Promise.resolve() : watch.checkAtStart();
    // If a successor stops this member first, nothing awaits this promise.
    checked.catch(() => {});
    await unlessLed(member, checked);
    await succession.settled();
    Promise.race([checked.then(() => watch.keepChecking()), succession.replaced]).catch((error: unknown) => {
      if (!member.stopped) this.#start.fatal(error);
    });
  }

  /** Called when the member learns of its removal. A proven removal is stored, because the peers that report it may be down at the next start. */
  removed(): void {
    const { host, machine, removed, onRule } = this.#start;
    const open = this.#open;
    this.#isRemovalPending = open === undefined;
    const store = async (isFinal: boolean): Promise<void> => {
      onRule?.("leftBehind");
      if (!isFinal) return;
      await host.disk.replaceFile(REMOVED_FILE, utf8("removed from its cluster\n"));
      machine.recordRemoval();
    };
    open?.watch
      .awaitRemoval()
      .then(store)
      .catch((error: unknown) => host.log.error("cannot record the member's removal", { why: String(error) }))
      .finally(() => (open.member.stopped ? undefined : removed?.()));
  }

  stop(): void {
    this.#pauses.stop();
  }

  async #recordForce(): Promise<void> {
    const { host, machine } = this.#start;
    await removeScratch(host.disk, REMOVED_FILE);
    for (const id of marksIn(await host.disk.list("."), "replaced"))
      await writeMark(host, `overruled-${id}`, [`${FORCE_FLAG} was used here`]);
    machine.recordForce();
  }
}

/** A joining member requests the list before it has credentials, so the peer port serves that request as root. */
export async function listMembers(api: Pick<MemberApi, "memberList">, request: Bytes): Promise<Bytes> {
  return MemberListResponse.bytes(await api.memberList({ user: "root" }, MemberListRequest.from(request)));
}

async function unlessLed(member: StoreMember, work: Promise<void>): Promise<void> {
  if (member.status.leader !== NO_MEMBER) return;
  let observation: { stop(): void } | undefined;
  const led = new Promise<void>((resolve) => {
    observation = member.observe(({ leader }) => {
      if (leader !== NO_MEMBER) resolve();
    });
  });
  await Promise.race([work, led]).finally(() => observation?.stop());
}
