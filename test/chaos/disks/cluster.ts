import { join } from "node:path";
import type { Random } from "../../../src/lib/base/index.ts";
import { clusterFlag, type EtcdMember, memberFlags } from "../../kit/etcd-member.ts";
import { freePorts } from "../../kit/ports.ts";
import { filesIn } from "./files.ts";
import { ask, Ledger, soon } from "./ledger.ts";
import { phaseOf, type Situation, type Steps } from "./steps.ts";
import { BrokenPromise, Subject, waitFor } from "./subject.ts";

/** Few entries stay after a checkpoint, so a member that was away needs a snapshot. */
const FLAGS = ["--snapshot-catchup-entries", "10", "--election-timeout", "500", "--heartbeat-interval", "100"];
/** A damaged member may end by itself this often, as under a service manager: LevelDB can abort, and damage at run time ends the process. */
const EXITS_AFTER_DAMAGE_MAX = 3;

/** What all scenarios of a run share. */
export interface Campaign {
  readonly random: Random;
  readonly steps: Steps;
  /** Counts a fault that has taken place. */
  readonly fault: (kind: string, detail: string) => void;
}

export const subjectIn = (campaign: Campaign, place: { readonly folder: string; readonly name: string; readonly port: number }): Subject =>
  new Subject({
    name: place.name,
    directory: join(place.folder, place.name),
    clientPort: place.port,
    steps: campaign.steps,
    onKill: (step) => campaign.fault(`kill in ${phaseOf(step)}`, `${place.name} ${step}`),
  });

/** Members that run as `trimast etcd`, and their writers. */
export class Cluster {
  readonly campaign: Campaign;
  readonly members: readonly Subject[];
  readonly ledger: Ledger;
  readonly #peerUrls: readonly string[];

  private constructor(campaign: Campaign, members: readonly Subject[], peerUrls: readonly string[]) {
    this.campaign = campaign;
    this.members = members;
    this.#peerUrls = peerUrls;
    this.ledger = new Ledger(members);
  }

  /** No member is started yet. */
  static async create(campaign: Campaign, folder: string, count: number): Promise<Cluster> {
    const ports = await freePorts(2 * count);
    const members = ports.slice(0, count).map((port, at) => subjectIn(campaign, { folder, name: `m${at + 1}`, port }));
    const peerUrls = ports.slice(count).map((port) => `http://127.0.0.1:${port}`);
    return new Cluster(campaign, members, peerUrls);
  }

  /** Every start uses the same flags, because a repair must not need a different command. */
  start(member: Subject): void {
    const all = this.members.map(({ name, directory, endpoint }, at) => ({
      name,
      dataDir: directory,
      endpoint,
      peerUrl: this.#peerUrls[at] as string,
    }));
    member.spawn(["etcd", ...memberFlags(all[this.members.indexOf(member)] as EtcdMember), ...clusterFlag(all), ...FLAGS]);
  }

  /** Plans a kill in this situation. Returns false if no step of it is known yet. */
  aim(member: Subject, situation: Situation): boolean {
    const kill = this.campaign.steps.choose(situation, this.campaign.random);
    member.plan(situation, kill);
    return kill !== undefined;
  }

  /** Waits until the member has exited, or serves and has no `*.damaged-N` files left. */
  async settle(member: Subject): Promise<void> {
    const isWhole = async (): Promise<boolean> =>
      (await member.serves()) && !filesIn(member.directory).some((name) => /\.damaged-\d+/.test(name));
    await waitFor(`${member.name} is whole`, async () => !member.isRunning || (await isWhole())).catch((error: Error) => {
      throw new BrokenPromise(`${member.name} runs, but does not come back (${error.message})\n${member.lastLines()}`);
    });
  }

  /** Restarts the member until it is healthy. For each of the first `kills` starts, a kill is planned at a step of the situation. */
  async revive(member: Subject, situation: Situation | undefined, kills = 0): Promise<void> {
    let exitsLeft = situation === "repair" ? EXITS_AFTER_DAMAGE_MAX : 0;
    for (let start = 0; ; start++) {
      if (member.state.kind === "exited" && exitsLeft-- === 0) throw member.violation(`ends by itself (${member.state.status})`);
      if (!member.isRunning) {
        if (situation !== undefined && start < kills) this.aim(member, situation);
        else member.plan(situation);
        this.start(member);
      }
      await this.settle(member);
      // A kill may be in progress, so cancel the plan and check the member again.
      member.plan(undefined);
      await this.settle(member);
      if (member.isRunning) return;
    }
  }

  async leader(): Promise<Subject> {
    let leader: Subject | undefined;
    await waitFor("a member leads", async () => {
      for (const member of this.members.filter(({ isRunning }) => isRunning)) {
        const status = await ask(member.endpoint, (api) => api.status(soon()));
        if (status !== undefined && status.leader === status.header.memberId) leader = member;
      }
      return leader !== undefined;
    });
    return leader as Subject;
  }

  /** Checks after a scenario that all members run, that only corrupted ones reported damage, and that the data is correct. */
  async check(witness: Subject): Promise<void> {
    for (const member of this.members) {
      if (!member.isRunning) await this.revive(member, undefined);
      if (member.hasSetAside) throw member.violation("set data aside as damaged, but none of its files was harmed");
    }
    await this.ledger.check(witness);
  }

  async stop(): Promise<void> {
    await Promise.all([this.ledger.stop(), ...this.members.map((member) => member.stop("SIGKILL"))]);
  }
}
