import { CallError, type Webhooks } from "../../../src/control-plane/apiserver/webhooks/index.ts";
import type { Transport } from "../../../src/kube/client/index.ts";
import { assertDefined, crc32c, latin1, type Random, seededRandom, utf8 } from "../../../src/lib/base/index.ts";
import { SimClock } from "../../../src/lib/host/sim/index.ts";
import { BUGS } from "../bugs.ts";
import { demandEqualCaches } from "../caches/compared.ts";
import { Truth } from "../history.ts";
import { Masters } from "../masters.ts";
import { Violation } from "../record.ts";
import type { ScenarioResult, SeedOptions } from "../scenario.ts";
import { Stage } from "../stage.ts";
import { CALM, pick } from "../weather.ts";
import { type Node, World } from "../world.ts";
import type { Reply, Sent, Surroundings } from "./client.ts";
import { calm, FAULT_NAMES, type Fault, type Harm, type Harms, SLOW_LINK_MS, strike } from "./faults.ts";
import { KIND_NAMES, type Proposal } from "./history.ts";
import { findingLines, judge } from "./judge.ts";
import { changesOf, proposalsIn } from "./objects.ts";
import { setUp } from "./setup.ts";
import { Workload } from "./workload.ts";

const LATENCY_MS = 1;
const CALL_PAUSE_MS = 100;
const SETTLE_MS_MAX = 60_000;
/** The run continues this long after the last call, to catch work that outlives its request. */
const AFTERMATH_MS = 3_000;
/** Only one seed in this many creates enough objects to enable indexes, because that doubles its cost. */
const CROWDED_EVERY = 7;

/** Runs the API workload under two faults, and checks the recorded history against the committed log. */
export async function runWritesSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const world = new World({ ...options, seed, members: 3, weather: { ...CALM, settings: {}, segmentBytes: 1024 * 1024 } });
  const story = new Story(world, options);
  const played = { isOver: false };
  story.stage.spawn(() => story.play(seed).finally(() => Object.assign(played, { isOver: true })));
  await world.run(Number.POSITIVE_INFINITY, () => played.isOver);
  const { trace, violation } = world;
  const operations = story.workload.record.calls.length;
  return { seed, violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations, counts: story.counts };
}

/** Seeds 1 to 6 cover every fault, and any 144 consecutive seeds cover every pair. */
function faultsOf(seed: number): readonly Fault[] {
  const { length } = FAULT_NAMES;
  return [seed, seed + length / 2 + Math.floor(seed / length)].map((at) => assertDefined(FAULT_NAMES[at % length], "a fault"));
}

class Story implements Surroundings, Harms {
  readonly stage: Stage;
  readonly clock: SimClock;
  readonly counts = new Map<string, number>();
  readonly workload = new Workload(this);
  readonly #world: World;
  readonly #masters: Masters;
  /** Holds a reset callback for each open connection of each master. */
  readonly #connections = new Map<Node, Set<() => void>>();
  readonly #proposals: Proposal[] = [];
  readonly #volleys: Promise<void>[] = [];

  constructor(world: World, { bug = "none" }: SeedOptions) {
    this.#world = world;
    this.stage = new Stage(world);
    this.clock = new SimClock(world.schedule);
    this.#masters = new Masters(this.stage, {
      hasLoops: false,
      webhooksOf: (node) => this.#webhooksOf(node.clock),
      door: BUGS[bug].door,
      steppedAside: () => this.count("master: steps aside"),
    });
    world.record.nowMs = () => world.nowMs;
    world.record.onStep = (_id, events) => {
      const entries = events.flatMap((event) => (event.kind === "propose" ? event.entries : []));
      this.#proposals.push(...entries.flatMap(({ data }) => proposalsIn(data, world.nowMs)));
    };
    for (const node of world.nodes) this.#connections.set(node, new Set());
    const died = (node: Node): void => {
      for (const reset of this.#connections.get(node) ?? []) reset();
    };
    const started = (node: Node): void => this.stage.spawn(() => this.#masters.start(node));
    world.observer = { started, died, refused: () => false, reached: () => {} };
  }
  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }
  note(text: string): void {
    this.#world.note(text);
  }

  async play(seed: number): Promise<void> {
    const random = seededRandom(seed).fork("writes");
    const crowded = seed % CROWDED_EVERY === 1 ? [pick(random, KIND_NAMES)] : [];
    await this.heal();
    await setUp(this, { webhook: { url: "https://webhook.example.com" }, crowded });
    if (crowded.length > 0) this.count("indexed");
    await Promise.all([this.workload.run(random.fork("workload"), CALL_PAUSE_MS), this.#attack(faultsOf(seed), random.fork("faults"))]);
    await this.stage.sleep(AFTERMATH_MS);
    this.#judge();
    await demandEqualCaches(this.stage, this.#masters);
  }
  async #attack(faults: readonly Fault[], random: Random): Promise<void> {
    await calm(this, random);
    for (const fault of faults) await strike(this, this, fault, random);
    await Promise.all(this.#volleys);
    this.workload.stop();
  }
  #judge(): void {
    const { record, founders } = this.#world;
    const truth = new Truth(record.log(2), founders);
    const all = truth.changes.map(({ key, revision, type, value }) => ({
      key,
      revision,
      value: type === "put" ? value : undefined,
      notBeforeMs: record.committedMs.get(truth.indexes.get(revision) ?? 0) ?? 0,
    }));
    const findings = judge({ ...this.workload.record, proposals: this.#proposals, changes: changesOf(all), reviewLagMs: 0 });
    if (findings.length > 0) throw new Violation(findingLines(findings).join("\n"));
  }

  // ---------------------------------------------------------------- faults

  async leader(): Promise<number> {
    if (!(await this.stage.waitFor(SETTLE_MS_MAX, () => this.stage.leader !== undefined))) throw new Violation("no leader is elected");
    return this.#world.nodes.indexOf(this.stage.leader as Node);
  }
  async begin(harm: Harm, master: number): Promise<void> {
    const world = this.#world;
    const node = assertDefined(world.nodes[master], "a master");
    const links = world.nodes.flatMap(({ name }) => (name === node.name ? [] : [[name, node.name] as const, [node.name, name] as const]));
    const harms: Readonly<Record<Harm, () => unknown>> = {
      kill: () => world.crash(node, "kill"),
      pause: () => node.clock.pause(),
      "cut off": () => links.map(([from, to]) => world.net.setHole(from, to, true)),
      "hang the disk of": () => node.latency.hang(),
      "slow down": () => links.map(([from, to]) => world.net.shape(from, to, { delayMs: SLOW_LINK_MS })),
    };
    harms[harm]();
  }
  struck(leader: number): void {
    this.#volleys.push(this.workload.volley(this.#world.random.fork(`volley ${this.#volleys.length}`), leader));
  }
  async heal(): Promise<void> {
    const { net, nodes } = this.#world;
    net.heal();
    for (const node of nodes) {
      node.latency.heal();
      node.clock.resume();
      if (node.member === undefined) void this.#world.start(node);
    }
    if (!(await this.stage.waitFor(SETTLE_MS_MAX, () => nodes.every((node) => this.#masters.isServing(node)))))
      throw new Violation("the masters do not serve again");
  }

  // ---------------------------------------------------------------- connections

  /** A paused master sees the request, and any disconnect, only when it resumes. */
  send(master: number, sent: Sent): Promise<Reply> {
    const { stage } = this;
    const node = assertDefined(this.#world.nodes[master], "a master");
    const { clock } = node;
    const door = this.#masters.doorOf(node);
    if (door === undefined) return stage.sleep(LATENCY_MS).then(() => ({ kind: "unreachable" }));
    const toServer = (run: () => void): void => stage.later(LATENCY_MS, () => clock.deliver(run));
    const gone = new AbortController();
    return new Promise((resolve) => {
      const open = assertDefined(this.#connections.get(node), "its connections");
      const end = (reply: Reply): void => {
        open.delete(reset);
        sent.signal.removeEventListener("abort", disconnect);
        resolve(reply);
      };
      const reset = (): void => end({ kind: "connection lost" });
      const disconnect = (): void => {
        end({ kind: "disconnected" });
        toServer(() => {
          gone.abort();
          sent.onEnded?.();
        });
      };
      open.add(reset);
      sent.signal.addEventListener("abort", disconnect);
      const onText = sent.onText && ((text: string) => stage.later(LATENCY_MS, () => open.has(reset) && sent.onText?.(text)));
      toServer(() =>
        stage.spawn(async () => {
          const reply = await serve(door, { ...sent, signal: gone.signal }, onText);
          sent.onEnded?.();
          stage.later(LATENCY_MS, () => end(reply));
        }),
      );
    });
  }

  #webhooksOf(clock: SimClock): Webhooks {
    return {
      call: ({ url = "" }, body, { timeoutMs, signal }) =>
        new Promise((resolve, reject) => {
          const abort = (): void => reject(new CallError("context canceled"));
          if (signal?.aborted) return abort();
          signal?.addEventListener("abort", abort, { once: true });
          const timer = clock.after(timeoutMs, () => reject(new CallError("context deadline exceeded")));
          this.stage.spawn(async () => {
            const answer = await this.workload.review(url, body);
            clock.after(LATENCY_MS, () => {
              timer.cancel();
              signal?.removeEventListener("abort", abort);
              resolve({ kind: "answer", body: answer });
            });
          });
        }),
    };
  }
}

/** The server's side of a request, up to the end of its response. */
async function serve(door: Transport, { method, path, headers, body, signal }: Sent, onText: Sent["onText"]): Promise<Reply> {
  const response = await door.request({
    method,
    path,
    headers: { "content-type": "application/json", ...headers },
    body: body === undefined ? undefined : utf8(JSON.stringify(body)),
    signal,
    stream: onText !== undefined,
  });
  const head = { kind: "response", code: response.status, retryAfter: response.header("retry-after") } as const;
  if (onText === undefined || response.status !== 200) return { ...head, text: latin1(await response.bytes()) };
  for await (const chunk of response.chunks()) onText(latin1(chunk));
  return { ...head, text: "" };
}
