import { type MemberId, memberId } from "../../../../lib/base/index.ts";
import { CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import { removeDisposableFile } from "../../../disposal/index.ts";
import { EtcdError } from "../../api/index.ts";
import type { Peers } from "../../peer/index.ts";
import { FREE_DISK_BYTES_ENOUGH, FREE_DISK_BYTES_MIN } from "../limits.ts";
import type { MemberDeps } from "../options.ts";
import type { LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.ts";
import type { HardStateFile } from "../start/hard-state-file.ts";
import { hasNoSpaceAlarm } from "./quota-alarm.ts";

/** The monitor's proposals and reads need no caller context, such as a user or a request ID. */
const NO_CALL_CONTEXT = {};

export interface DiskSpaceDeps extends StatePort, Pick<LeadershipPort, "id" | "isLeader">, ProposePort, ReadPort {
  /** The dependencies that the member was created with. `onRule` is a hook that tells tests when the alarm is raised or cleared. */
  readonly parts: Pick<MemberDeps, "host" | "walDirectory" | "onRule">;
  readonly peers: Pick<Peers, "call">;
  readonly stopped: boolean;
}

/**
 * Monitors free disk space, and raises the NOSPACE alarm if too few members have enough to form a quorum. The cluster
 * then rejects writes that need more space, but allows deletes. A minority of full disks raises no alarm: those members
 * exit when a write fails, and the others continue. Unreachable members can neither cause an alarm nor clear it.
 *
 * The alarm is raised below FREE_DISK_BYTES_MIN, and cleared only at the higher FREE_DISK_BYTES_ENOUGH, so that it does not flap.
 */
export class DiskSpaceMonitor {
  readonly #member: DiskSpaceDeps;
  #isChecking = false;
  #lastWarning = "";
  /** The file with Raft's term and vote. Its flag `raisedNoSpace` records that this member raised the alarm. */
  readonly #hardStateFile: Pick<HardStateFile, "record" | "update">;
  constructor(member: DiskSpaceDeps, hardStateFile: Pick<HardStateFile, "record" | "update">) {
    this.#hardStateFile = hardStateFile;
    this.#member = member;
  }

  async check(): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      await this.#clearAlarms();
      await this.#checkOwnDisk();
    } catch (error) {
      // The proposal or read failed, probably because there is no leader. The next check tries again.
      if (error instanceof EtcdError) return;
      // Some file systems do not report their free space. The member still exits if a necessary write fails.
      if (this.#lastWarning !== String(error))
        this.#member.parts.host.log.warn("cannot check the free space of the disk", { why: String(error) });
      this.#lastWarning = String(error);
    } finally {
      this.#isChecking = false;
    }
  }

  async #checkOwnDisk(): Promise<void> {
    const member = this.#member;
    const { host, onRule } = member.parts;
    const free = await host.disk.freeBytes();
    if (free >= FREE_DISK_BYTES_ENOUGH) this.#lastWarning = "";
    if (free >= FREE_DISK_BYTES_MIN || hasNoSpaceAlarm(member) || member.state.members.get(member.id) === undefined) return;
    const majorityMayHaveSpace = await this.#isTrueForMajority((bytes) => bytes === undefined || bytes >= FREE_DISK_BYTES_MIN);
    if (member.stopped) return;
    const consequence = majorityMayHaveSpace ? "this member exits if it runs out of space" : "writes are rejected until space is freed";
    if (this.#lastWarning !== consequence) host.log.warn(`the disk is almost full: ${consequence}`);
    this.#lastWarning = consequence;
    if (majorityMayHaveSpace) return;
    // The hard state file is overwritten in place, so the update works on a full disk.
    await this.#hardStateFile.update({ raisedNoSpace: true });
    // An exceeded quota also raises NOSPACE. The proposal records the cause, because free disk space ends only the alarms for low disk space.
    await member.propose(
      { kind: "alarm", action: "activate", memberId: member.id, alarm: "nospace", isForDiskRoom: true },
      NO_CALL_CONTEXT,
    );
    onRule?.("roomAlarmRaised");
  }

  /**
   * Clears the alarms for low disk space once a majority has enough again. Each member clears its own alarm. The leader
   * also clears those of the other members, because such a member may be down.
   */
  async #clearAlarms(): Promise<void> {
    const member = this.#member;
    const { host, onRule } = member.parts;
    const ownAlarmIds = (await this.#hasOwnAlarm()) ? [member.id] : [];
    // `shortOfRoom` is replicated state: the IDs of the members that have raised an alarm for low disk space.
    const alarmedMemberIds = (): ReadonlySet<bigint> =>
      new Set([...ownAlarmIds, ...(member.isLeader ? member.state.members.shortOfRoom : [])]);
    if (alarmedMemberIds().size === 0 || !(await this.#isTrueForMajority((bytes = 0) => bytes >= FREE_DISK_BYTES_ENOUGH))) return;
    for (const id of alarmedMemberIds())
      await member.propose({ kind: "alarm", action: "deactivate", memberId: memberId(id), alarm: "nospace" }, NO_CALL_CONTEXT);
    onRule?.("roomAlarmEnded");
    host.log.info("a majority of the disks has free space again: accepting writes");
    if (ownAlarmIds.length > 0) await this.#forgetOwnAlarm();
  }

  /**
   * Whether this member raised the active alarm because of its disk. An alarm in data from before release 0.5.0 has no
   * replicated cause, so the local record counts too.
   */
  async #hasOwnAlarm(): Promise<boolean> {
    const member = this.#member;
    const { raisedNoSpace } = this.#hardStateFile.record;
    if (hasNoSpaceAlarm(member)) return raisedNoSpace || (await member.parts.host.disk.readFile(this.#legacyMarkerPath)) !== undefined;
    if (!raisedNoSpace) return false;
    // This member may be lagging, so wait until its state is current (a linearizable read) before concluding that the alarm is gone.
    await member.readable(NO_CALL_CONTEXT);
    if (!hasNoSpaceAlarm(member)) await this.#forgetOwnAlarm();
    return false;
  }

  async #forgetOwnAlarm(): Promise<void> {
    await this.#hardStateFile.update({ raisedNoSpace: false });
    await removeDisposableFile(this.#member.parts.host.disk, this.#legacyMarkerPath);
  }

  /** Trimast versions before 0.4.0 recorded the alarm in this file. */
  get #legacyMarkerPath(): string {
    return `${this.#member.parts.walDirectory}/disk-full`;
  }

  async #isTrueForMajority(predicate: (freeBytes: number | undefined) => boolean): Promise<boolean> {
    const { voters } = this.#member.state.members.raftMembership();
    const free = await Promise.all(voters.map((id) => this.#fetchFreeBytes(id)));
    return free.filter(predicate).length > voters.length / 2;
  }

  /** Resolves with undefined if the member does not respond or cannot determine its free space. */
  async #fetchFreeBytes(id: MemberId): Promise<number | undefined> {
    const { parts, peers, id: self } = this.#member;
    if (id === self) return parts.host.disk.freeBytes().catch(() => undefined);
    const response = await peers.call(id, { kind: CallKind.FREE_DISK });
    return response === "unreachable" || response.error !== "" ? undefined : response.freeDiskBytes;
  }
}
