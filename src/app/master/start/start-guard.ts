import { hexId, present } from "../../../lib/base/index.js";
import { type AbsentLog, hasForceActed, type StoreMember } from "../../../store/etcd/member/index.js";
import { holdsMemberData, type RivalStatus, writeStartRecord } from "../../cluster/index.js";
import { mayReplaceLog } from "./absent-log.js";
import { refuseBirth } from "./birth.js";
import { decideForce, rememberForce } from "./force.js";
import { identityOf } from "./identity.js";
import { OldMasters } from "./old-masters.js";
import { PeerWatch } from "./peer-watch.js";
import { awaitRemoval, refuseRemoved } from "./removal.js";
import { refuseOlderDirectory } from "./siblings.js";
import { enclosingCluster, type Identity, type StartContext, type StartPlace, startRecordOf } from "./start-context.js";
import type { StartKind } from "./start-kind.js";
import { Succession } from "./succession.js";
import { refuseReplaced } from "./succession-marks.js";

interface GuardOptions {
  readonly initialState: "new" | "existing";
  readonly start: StartKind;
  readonly forceNewCluster?: boolean;
  readonly fatal: (error: unknown) => void;
  readonly removed?: () => void;
}

/** Keeps a start from founding a cluster by accident or splitting one. Its methods are in the order of a start. */
export class StartGuard {
  readonly #start: StartContext;
  readonly #options: GuardOptions;
  #birth: Promise<void> | undefined;
  #running: { readonly member: StoreMember; readonly succession: Succession; readonly oldMasters: OldMasters } | undefined;
  #forces = false;

  private constructor(start: StartContext, options: GuardOptions) {
    this.#start = start;
    this.#options = options;
  }

  /** Before the member opens, so that a refusal leaves the directory as it was. */
  static async check(place: StartPlace, options: GuardOptions): Promise<StartGuard> {
    if (!options.forceNewCluster || (await hasForceActed(place.disk))) await refuseRemoved(place);
    const { identityFromData } = options.start;
    const identity = await identityOf(place, { joins: options.initialState === "existing", identityFromData });
    const start = { ...place, identity };
    const guard = new StartGuard(start, options);
    const hasData = holdsMemberData(start.dataDir);
    await (hasData ? refuseOlderDirectory(start) : guard.beforeBirth());
    if (hasData && options.forceNewCluster) guard.#forces = await decideForce(start);
    else if (options.forceNewCluster) start.log.warn("--force-new-cluster has no effect: there is no data yet", {});
    if (!guard.#forces) await refuseReplaced(start);
    return guard;
  }

  get identity(): Identity {
    return this.#start.identity;
  }

  get rivals(): readonly RivalStatus[] {
    return this.#running === undefined ? [] : [...this.#running.oldMasters.goingOn, ...this.#running.succession.rivals];
  }

  /** Of two clusters that go on, the older one keeps the front. */
  get isContested(): boolean {
    const { succession, oldMasters } = present(this.#running, "an open member");
    return succession.isInDoubt || !oldMasters.areAllTried || this.rivals.some(({ kind }) => kind === "predecessor");
  }

  beforeBirth(): Promise<void> {
    this.#birth ??= refuseBirth(this.#start);
    return this.#birth;
  }

  mayReplaceLog(absent: AbsentLog): Promise<boolean> {
    return mayReplaceLog(this.#start, absent);
  }

  /** The record is written after the log, so that an interrupted first start can be repeated; and synchronously, so that the member votes
   *  and acknowledges nothing meanwhile. */
  async opened(member: StoreMember): Promise<void> {
    const start = this.#start;
    if (enclosingCluster(start) !== undefined || startRecordOf(start) !== undefined)
      writeStartRecord(start.dataDir, { id: hexId(start.identity.id), clusterId: hexId(start.identity.clusterId) });
    if (this.#forces) await rememberForce(start);
    const succession = new Succession(start, member);
    this.#running = { member, succession, oldMasters: new OldMasters(start, member, succession) };
  }

  answerStanding(request: Uint8Array): Promise<Uint8Array> {
    return present(this.#running, "an open member").succession.answer(request);
  }

  /** Before clients are served. A leader ends the wait for silent peers; the checks go on, and end the process if they must. */
  async admit(member: StoreMember): Promise<void> {
    const { succession, oldMasters } = present(this.#running, "an open member");
    const watch = new PeerWatch(this.#start, member, succession);
    void oldMasters.keepNotifying();
    // A member that was just born has asked its peers already.
    const checked = this.#birth === undefined ? watch.checkAtStart() : Promise.resolve();
    // If a verdict ends the start first, no caller is left for this one.
    checked.catch(() => {});
    await unlessLed(member, checked);
    await succession.settled();
    Promise.race([checked.then(() => watch.keepChecking()), succession.replaced]).catch(
      (error: unknown) => member.stopped || this.#options.fatal(error),
    );
  }

  removed(): void {
    if (this.#running === undefined) return this.#options.removed?.();
    const { member, succession } = this.#running;
    awaitRemoval(this.#start, member, succession)
      .catch((error: unknown) => this.#start.log.error("cannot record the member's removal", { why: String(error) }))
      .finally(() => member.stopped || this.#options.removed?.());
  }
}

async function unlessLed(member: StoreMember, work: Promise<void>): Promise<void> {
  if (member.status.leader !== 0n) return;
  let observation: { stop(): void } | undefined;
  const led = new Promise<void>((resolve) => {
    observation = member.observe(({ leader }) => leader !== 0n && resolve());
  });
  await Promise.race([work, led]).finally(() => observation?.stop());
}
