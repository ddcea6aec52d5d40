import { addLearner, hasPeerUrl, promote, remove } from "../../src/cluster/membership/index.ts";
import { crc32c, seededRandom } from "../../src/lib/base/index.ts";
import type { Member } from "../../src/store/etcd/api/index.ts";
import * as damage from "./damage.ts";
import type { ScenarioResult, SeedOptions } from "./scenario.ts";
import { bringUp, demand, takeDown } from "./scene.ts";
import { AS_ROOT } from "./stage.ts";
import { Site } from "./starts/site.ts";
import { drawWeather, pick } from "./weather.ts";
import { type Death, type Node, World } from "./world.ts";

const RESIZES = 4;
/** Shrinking to one or two voters is the hard case, because the quorum before the last step needs the member that leaves. */
const SIZES = [1, 1, 2, 2, 3, 4, 5];
const FAULTS_PER_RESIZE_MAX = 4;
const RESIZE_MS_MAX = 120_000;
const SEED_MS_MAX = 900_000;
/** If the cluster does not answer for this long, its operator starts all masters that still have their data. */
const PATIENCE_MS = 10_000;

type Step = "add" | "promote" | "remove";
export const RESIZE_FAULTS = ["add", "promote", "remove"].flatMap((step) => [`kill at ${step}`, `power at ${step}`]);

const peerUrlAt = (position: number): string => `http://m${position + 1}:2380`;

/**
 * Changes a cluster's size several times, while masters are killed or lose power around each step. Starting the masters and repeating the
 * command must always end in a cluster of that size, which serves every acknowledged write.
 */
export async function runResizeSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const random = seededRandom(seed);
  const weather = { ...drawWeather(random.fork("weather")), settingsDiffer: false };
  const world = new World({ ...options, seed, members: pick(random, [2, 3, 5]), weather, isGuarded: true });
  const resizer = new Resizer(new Site(world));
  let isOver = false;
  resizer.site.stage.spawn(() => resizer.play().finally(() => (isOver = true)));
  await world.run(SEED_MS_MAX, () => isOver);
  if (!isOver) world.fail(new Error("the resizes do not end"));
  const { trace, violation } = world;
  return { seed, violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations: 0, counts: resizer.counts };
}

/** Takes the steps of `trimast resize`, each from a new look at the member list. */
class Resizer {
  readonly site: Site;
  readonly counts = new Map<string, number>();
  /** The masters whose data has been set aside. */
  readonly #retired = new Set<Node>();
  #faultsLeft = 0;

  constructor(site: Site) {
    this.site = site;
  }

  async play(): Promise<void> {
    const { site } = this;
    await bringUp(site, site.nodes);
    await site.demandAll("at first");
    for (let round = 0; round < RESIZES; round++) {
      const size = pick(
        site.random,
        SIZES.filter((each) => each !== site.stage.nodes.length),
      );
      const heir = pick(site.random, site.stage.nodes);
      await site.stage.ask(site.stage.leader, (api) => api.moveLeader(AS_ROOT, heir.id));
      site.world.note(`resize ${size}`);
      this.#count(`resize to ${size}`);
      await this.#resize(size);
      await site.demandAll(`after the resize to ${size}`);
    }
  }

  #count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  async #resize(size: number): Promise<void> {
    const { world, stage, random } = this.site;
    this.#faultsLeft = FAULTS_PER_RESIZE_MAX;
    const endMs = world.nowMs + RESIZE_MS_MAX;
    for (let answeredMs = world.nowMs; ; await stage.sleep(30)) {
      demand(world.nowMs < endMs, `the resize to ${size} does not end: ${[...this.site.refusals.values()].join("; ")}`);
      const staying = pick(random, world.nodes.slice(0, size));
      const list = await stage.ask(staying, (api) => api.memberList(AS_ROOT, { linearizable: true }));
      if (list !== undefined) {
        answeredMs = world.nowMs;
        if ((await this.#takeStep(staying, list.members, size)) === "done") break;
      } else if (world.nowMs - answeredMs > PATIENCE_MS) {
        answeredMs = world.nowMs;
        this.#count("masters started by hand");
        await bringUp(
          this.site,
          world.nodes.filter((node) => !this.#retired.has(node)),
        );
      }
    }
    this.#faultsLeft = 0;
  }

  async #takeStep(via: Node, members: readonly Member[], size: number): Promise<"done" | "more"> {
    const { world } = this.site;
    for (let position = 0; position < size; position++) {
      const peerUrls = [peerUrlAt(position)];
      const member = members.find((each) => hasPeerUrl(each, peerUrls));
      if (member === undefined) await this.#change("add", via, (api) => addLearner(api, AS_ROOT, { peerUrls, isHealthy: () => true }));
      else if (world.nodes[position]?.id !== member.id) await this.#startNewMember(position, member, members);
      else if (member.isLearner) await this.#change("promote", via, (api) => promote(api, AS_ROOT, ({ id }) => id === member.id));
      else continue;
      return "more";
    }
    const leaving = world.nodes.slice(size).findLast((node) => !this.#retired.has(node));
    if (leaving === undefined) return "done";
    this.site.mayBeRefused.add(leaving);
    if (members.some(({ id }) => id === leaving.id)) await this.#remove(leaving, via);
    else await this.#retire(leaving);
    return "more";
  }

  #remove(leaving: Node, via: Node): Promise<void> {
    const { stage, random } = this.site;
    // A leader that is removed knows of the commit before any other member does.
    if (random.chance(1, 3)) leaving.member?.onRemoved(() => stage.later(0, () => this.#strike("remove")));
    return this.#change("remove", via, (api) => remove(api, AS_ROOT, ({ id }) => id === leaving.id));
  }

  async #change(step: Step, via: Node, call: (api: NonNullable<Node["api"]>) => Promise<unknown>): Promise<void> {
    const { site } = this;
    const { stage, random } = site;
    // The short delays fall between the append, the commit and the apply, and the long ones into the leaving member's stop.
    if (random.chance(2, 3)) stage.later(random.below(pick(random, [15, 30, 60, 300, 1_500])), () => this.#strike(step));
    if (random.chance(1, 2)) stage.spawn(async () => void (await site.write(via)));
    await stage.ask(via, call);
  }

  #strike(step: Step): void {
    const { world, stage, operator, random } = this.site;
    if (this.#faultsLeft-- <= 0) return;
    const how = pick<Death>(random, ["kill", "power"]);
    const { nodes } = stage;
    const victims = pick(random, [nodes, nodes.slice(0, 1), nodes.slice(0, 1), [pick(random, nodes)]]);
    this.#count(`${how} at ${step}`);
    for (const node of victims) {
      operator.heldUntilMs.set(node, world.nowMs + pick(random, [0, 3_000, 8_000]));
      world.crash(node, how);
    }
  }

  async #startNewMember(position: number, { id }: Member, members: readonly Member[]): Promise<void> {
    const { site } = this;
    const node = site.nodes[position] ?? site.world.addJoiner(id, position);
    const names = site.nodes.filter(({ url }) => members.some((member) => hasPeerUrl(member, [url]))).map(({ name }) => name);
    Object.assign(node, { id, unit: { members: names, initialState: "existing" } });
    this.#retired.delete(node);
    // Its start is refused while no peer can tell it the members.
    site.mayBeRefused.add(node);
    await bringUp(site, [node]);
  }

  /** The command takes a master's data away as soon as the member list lacks it. */
  async #retire(node: Node): Promise<void> {
    const { site } = this;
    if (site.random.chance(1, 2)) await site.stage.waitFor(3_000, () => site.stage.gone.has(node));
    takeDown(site, [node]);
    damage.putBack(node, damage.EMPTY_COPY);
    this.#retired.add(node);
    site.world.note(`${node.name} is retired`);
  }
}
