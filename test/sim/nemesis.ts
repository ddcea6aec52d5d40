import type { Random } from "../../src/lib/base/index.ts";
import { readHardStateRecord } from "../../src/store/etcd/member/start/hard-state-file.ts";
import type { Clients } from "./clients.ts";
import * as damage from "./damage.ts";
import { LAST_VERSION } from "./earlier-releases.ts";
import type { BackendStep } from "./faulty-backend.ts";
import type { Operator } from "./operator.ts";
import type { Stage } from "./stage.ts";
import { pick } from "./weather.ts";
import type { Death, Node } from "./world.ts";

type Fault = (node: Node) => void | Promise<void>;

/** The number of disk operations that a member's startup may need. */
const START_CALLS = 50;

/**
 * Injects random faults. Crashes, I/O errors and message loss are unlimited. Corruption affects only a minority of the voters at a time,
 * so each committed entry keeps an intact copy. accidents.ts goes beyond that limit.
 */
export class Nemesis {
  /** How often each fault struck. */
  readonly counts = new Map<string, number>();
  readonly #stage: Stage;
  readonly #operator: Operator;
  readonly #clients: Clients;
  readonly #random: Random;
  /** Maps each damaged node to its process generation (`life`) at the time of the last damage. */
  readonly #harmed = new Map<Node, number>();
  readonly #copies = new Map<Node, { readonly copy: damage.Copy; readonly starts: number }>();
  /** Leaders that went on appending while they were cut off. */
  readonly #isolated = new Set<Node>();
  readonly #faults: readonly (readonly [string, Fault])[];
  /** The probability, in percent, of injecting a fault at startup or at a step of a snapshot installation. */
  readonly #ambush: number;

  constructor(stage: Stage, operator: Operator, clients: Clients, random: Random) {
    this.#stage = stage;
    this.#operator = operator;
    this.#clients = clients;
    this.#random = random;
    this.#ambush = pick(random, [0, 20, 50]);
    const table: Readonly<Record<string, Fault>> = {
      crash: (node) => this.#crash(node),
      leaderCrash: (node) => this.#crash(stage.leader ?? node),
      powerCut: () => this.powerCut(),
      crashAtDiskCall: (node) => this.#doom(node, 12),
      tornWrite: (node) => void Object.assign(node, { doom: { calls: 0, how: "tear" } }),
      cleanStop: async (node) => void (await this.#stopCleanly(node)),
      pause: (node) => this.#pause(node),
      partition: (node) =>
        this.#hole(
          node,
          stage.nodes.filter(() => random.chance(2, 3)),
          random.chance(2, 3),
        ),
      reset: (node) => stage.world.net.cut(node.name, pick(random, stage.nodes).name),
      slowLink: (node) => this.#slowLink(random.chance(1, 2) ? (stage.leader ?? node) : node),
      hungDisk: (node) => this.#hangDisk(random.chance(1, 2) ? (stage.leader ?? node) : node),
      isolatedLeader: () => this.#isolateLeader(),
      diskError: (node) => this.#failDisk(node),
      damage: (node) => this.#damage(node, pick(random, damage.HARMS)),
      damageWhileRunning: (node) => this.#damageRunning(random.chance(1, 2) ? (stage.leader ?? node) : node),
      damageOfTheOnlyCopy: () => this.#damageOnlyCopy(),
      olderCopy: (node) => this.#replaceDirectory(node),
      membership: () => this.#changeMembers(),
      release: (node) => operator.changeRelease(node),
    };
    // Each seed omits some faults and doubles others, because a constant fault would hide the bugs that need its absence.
    const drawn = Object.entries(table).flatMap((row) => Array(pick(random, [0, 1, 1, 2]) * (row[0] === "damage" ? 3 : 1)).fill(row));
    const releases = Array(operator.oldRelease === undefined ? 0 : 4).fill(["release", table["release"]]);
    this.#faults = [["crash", table["crash"]], ...drawn, ...releases];
  }

  async run(): Promise<void> {
    const stage = this.#stage;
    for (await stage.sleep(this.#random.below(500)); !stage.isQuiet; await stage.sleep(40 + this.#random.below(600))) {
      const [name, fault] = pick(this.#random, this.#faults);
      const node = pick(this.#random, stage.nodes);
      if (!name.startsWith("damage") && name !== "olderCopy") this.#count(name);
      stage.spawn(async () => fault(node));
    }
  }

  /** The node that was damaged last, if any was. */
  lastHarmed: Node | undefined;

  // ---------------------------------------------------------------- at named steps

  beforeStart(node: Node): void {
    if (this.#takesChance()) this.#doom(node, START_CALLS, "crashInStart");
  }

  reached(node: Node, step: BackendStep): void {
    if (step === "replaced") this.#stage.later(0, () => this.#stage.spawn(async () => void (await this.#clients.read(node, "k0", true))));
    // A crash between replacing the backend and resetting the WAL is dangerous if the WAL has a long tail from another term.
    const hasLongTail = step === "replaced" && this.#isolated.delete(node) && !this.#stage.isQuiet;
    if (hasLongTail) this.#doom(node, 3, "crashInInstallation");
    else if (step === "beginReplace" && this.#takesChance()) node.faults.failingWrites = 1;
    else if (this.#takesChance()) this.#doom(node, step === "replaced" ? 6 : 3, "crashInInstallation");
  }

  #takesChance(): boolean {
    return !this.#stage.isQuiet && this.#random.chance(this.#ambush, 100);
  }
  #count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  // ---------------------------------------------------------------- processes, links and errors of the machine

  #death(): Death {
    return this.#random.chance(1, 2) ? "kill" : "power";
  }
  #crash(node: Node, how = this.#death()): void {
    if (node.member !== undefined || node.isStarting) this.#stage.world.crash(node, how);
  }
  #doom(node: Node, callsMax: number, name?: string): void {
    if (name !== undefined) this.#count(name);
    node.doom = { calls: this.#random.below(callsMax), how: this.#death() };
  }
  /** Cuts the power of all nodes, to check that acknowledged writes were synced to disk. */
  powerCut(): void {
    for (const node of this.#stage.nodes) this.#crash(node, "power");
  }

  /** Resolves with false if the process died another way first. The caller may touch its files before anything else happens. */
  async #stopCleanly(node: Node): Promise<boolean> {
    const { member, life } = node;
    if (member === undefined || member.stopped) return false;
    this.#stage.world.note(`${node.name} is told to stop`);
    const isClean = await member.stop({ transfer: this.#random.chance(1, 2) }).then(
      () => true,
      (error: Error) => (error.name === "DiskError" ? false : Promise.reject(error)),
    );
    if (node.life !== life) return false;
    this.#crash(node);
    return isClean;
  }

  #pause(node: Node): void {
    const { clock } = node;
    this.#stage.world.note(`${node.name} hangs`);
    clock.pause();
    this.#stage.later(50 + this.#random.below(2_500), () => clock.resume());
  }

  #hole(node: Node, from: readonly Node[], isBothWays: boolean, ms = 100 + this.#random.below(2_000)): void {
    const { world } = this.#stage;
    const others = from.filter((other) => other !== node);
    const set = (isHole: boolean): void => {
      for (const other of others) world.net.setHole(node.name, other.name, isHole);
      for (const other of isBothWays ? others : []) world.net.setHole(other.name, node.name, isHole);
    };
    world.note(`${node.name} cut off from ${others.map((n) => n.name).join(" ")}${isBothWays ? "" : " (one way)"}`);
    set(true);
    this.#stage.later(ms, () => set(false));
  }

  #slowLink(node: Node): void {
    const { world, nodes } = this.#stage;
    const shape = { delayMs: this.#random.below(1_000), bytesPerMs: pick(this.#random, [20, 200, 1e6]) };
    const set = (to: typeof shape | undefined): void => {
      for (const other of nodes) world.net.shape(node.name, other.name, to);
      for (const other of nodes) world.net.shape(other.name, node.name, to);
    };
    world.note(`${node.name}: links take ${shape.delayMs} ms, and carry ${shape.bytesPerMs} kB/s`);
    set(shape);
    this.#stage.later(500 + this.#random.below(3_000), () => set(undefined));
  }

  #hangDisk({ name, latency }: Node): void {
    this.#stage.world.note(`${name}: the disk hangs`);
    latency.hang();
    this.#stage.later(200 + this.#random.below(2_500), () => latency.heal());
  }

  /** The isolated leader appends entries that will never commit, and more of them than the others write meanwhile. */
  async #isolateLeader(): Promise<void> {
    const { leader, nodes } = this.#stage;
    if (leader === undefined) return;
    this.#hole(leader, nodes, true, 2_500);
    this.#isolated.add(leader);
    await Promise.all(Array.from({ length: 200 }, () => this.#clients.write(leader, "k0")));
  }

  #failDisk(node: Node): void {
    const { disk, faults } = node;
    const times = pick(this.#random, [1, 1, 1_000]);
    const errors = {
      "syncs fail": () => disk.failSyncs(pick(this.#random, ["wal", "wal", "promise"])),
      "reads of files fail": () => disk.failReads(pick(this.#random, ["wal", "promise"]), times),
      "reads of the state fail": () => Object.assign(faults, { failingReads: times }),
      "writes of the state fail": () => Object.assign(faults, { failingWrites: times }),
      "the disk is full": () => disk.limitTo(disk.files.usedBytes()),
    };
    const [what, begin] = pick(this.#random, Object.entries(errors));
    this.#stage.world.note(`${node.name}: ${what}`);
    begin();
    if (what.startsWith("reads") && this.#random.chance(1, 2)) this.#crash(node);
    // When the faults have ended, every disk is healed already, and this one may have been given a limit by the closing accident.
    this.#stage.later(300 + this.#random.below(1_500), () => void (this.#stage.isQuiet || healDisk(node)));
  }

  // ---------------------------------------------------------------- damage

  #isAnyHarmed(): boolean {
    for (const [node, life] of this.#harmed) {
      const { member, faults } = node;
      const isBack = node.life > life && member?.status.leader !== 0n && member?.hasState && member.repairing === undefined;
      if (isBack && !faults.isDamaged && node.store.meta !== undefined) this.#harmed.delete(node);
    }
    return this.#harmed.size > 0 || this.#operator.forgetful.size > 0;
  }

  /** Changes the membership only if at most one member is damaged, since one is a minority both before and after any change. */
  async #changeMembers(): Promise<void> {
    const isBesideDamage = this.#isAnyHarmed();
    if (this.#harmed.size > 1 || this.#operator.forgetful.size > 0) return;
    const change = await this.#operator.changeMembers();
    if (change === "demotion") this.#count(change);
    if (change !== undefined && isBesideDamage) this.#count("membershipBesideDamage");
  }

  /** Marks the node as damaged and returns true, if the damaged members would still be a minority. */
  #mayHarm(node: Node): boolean {
    const operator = this.#operator;
    this.#isAnyHarmed();
    const isRecorded = node.disk.peek("promise.1") !== undefined && node.member !== undefined;
    if (this.#stage.isQuiet || operator.forgetful.size > 0 || !isRecorded) return false;
    const budget = Math.min((operator.voters.length - 1) / 2, operator.isChanging ? 1 : Number.POSITIVE_INFINITY);
    if (!this.#harmed.has(node) && this.#harmed.size + 1 > budget) return false;
    this.#harmed.set(node, Number.POSITIVE_INFINITY);
    return true;
  }

  #harm(node: Node, harm: damage.Harm, isClean: boolean, name: string): void {
    const what = harm(node, { random: this.#random, isClean });
    this.#harmed.set(node, node.member === undefined ? node.life : node.life - 1);
    if (what === undefined) return;
    this.lastHarmed = node;
    this.#count(name);
    if (node.release.version === LAST_VERSION) this.#count("damageOnLastRelease");
    this.#stage.world.note(`${node.name}: ${what}`);
  }

  async #damage(node: Node, harm: damage.Harm, name = "damage"): Promise<void> {
    if (!this.#mayHarm(node)) return;
    const isClean = this.#random.chance(1, 3) && (await Promise.race([this.#stopCleanly(node), this.#stage.sleep(1_500)])) === true;
    this.#crash(node);
    this.#harm(node, harm, isClean, name);
    // A second fault strikes before the first is repaired.
    if (this.#random.chance(1, 4))
      this.#stage.later(200, () => this.#stage.spawn(() => this.#damage(node, pick(this.#random, damage.HARMS))));
  }

  /** Corrupts a key, and keeps another member down until it needs a snapshot. Sending a snapshot reads every key. */
  #damageRunning(node: Node): void {
    if (!this.#mayHarm(node)) return;
    this.#harm(node, damage.damagePair, false, "damageWhileRunning");
    const other = pick(this.#random, this.#stage.nodes);
    if (other !== node) this.#holdDown(other, 1_500);
  }

  #holdDown(node: Node, ms: number): void {
    this.#operator.heldUntilMs.set(node, this.#stage.world.nowMs + ms);
    this.#crash(node);
  }

  /** A bare majority commits a write. Then one of its members is corrupted, the others stop, and those that missed the write return. */
  async #damageOnlyCopy(): Promise<void> {
    const stage = this.#stage;
    const { leader } = stage;
    const [victim, ...others] = this.#operator.voters.filter((node) => node !== leader);
    if (leader === undefined || victim === undefined) return;
    const late = others.splice(0, Math.floor((others.length + 1) / 2));
    for (const node of late) this.#holdDown(node, 250);
    await stage.sleep(100);
    await this.#clients.write(leader, "k0", 700);
    await stage.sleep(this.#random.below(8));
    await this.#damage(
      victim,
      pick(this.#random, [damage.flipLastBatch, damage.zeroEndOfLastBatch, damage.removeSegment, pick(this.#random, damage.HARMS)]),
      "damageOfTheOnlyCopy",
    );
    if (!stage.isQuiet) for (const node of [leader, ...others]) this.#holdDown(node, 2_000);
  }

  /** Takes a copy of the directory; or puts an earlier one back, the state alone or all of it; or empties the directory. */
  async #replaceDirectory(node: Node): Promise<void> {
    const stage = this.#stage;
    const recordOf = async ({ disk }: Node) =>
      (await readHardStateRecord({ readFile: async (path: string) => disk.peek(path) } as never)).record;
    const [own, ...records] = await Promise.all([node, ...stage.nodes.filter((other) => other !== node)].map(recordOf));
    const earlier = this.#copies.get(node) ?? (this.#random.chance(1, 2) ? { copy: damage.EMPTY_COPY, starts: 0 } : undefined);
    if (earlier === undefined && typeof own === "object" && !this.#harmed.has(node)) {
      this.#copies.set(node, { copy: damage.copyOf(node), starts: own.bootCount });
      return this.#crash(node);
    }
    if (this.#operator.isChanging) return;
    if (earlier === undefined || this.#isAnyHarmed() || !this.#mayHarm(node)) return;
    this.#crash(node);
    // Peers detect a stale copy only if they have recorded a later boot of this member, and have synced that record.
    const isKnown = records.every((record) => typeof record === "object" && (record.peerBoots.get(node.id)?.count ?? 0) > earlier.starts);
    const isWhole = isKnown && stage.nodes.every((other) => other.disk.isSynced("promise.1")) && this.#random.chance(2, 3);
    const harm: damage.Harm = () => {
      if (isWhole) damage.putBack(node, earlier.copy);
      else damage.putStateBack(node, earlier.copy);
      node.faults.isIncomplete = !isWhole && earlier.copy.state.meta !== undefined;
      return `${isWhole ? "the directory" : "the state"} is ${earlier.starts === 0 ? "emptied" : "put back from a copy"}`;
    };
    this.#harm(node, harm, false, isWhole ? "olderCopy" : "olderState");
    if (!isWhole) return;
    this.#harmed.delete(node);
    this.#operator.forgetful.add(node);
  }
}

export function healDisk({ disk, faults, latency }: Node): void {
  disk.heal();
  latency.heal();
  Object.assign(faults, { failingReads: 0, failingWrites: 0 });
}
