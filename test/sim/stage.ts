import type { Random } from "../../src/lib/base/index.ts";
import type { CallContext } from "../../src/store/etcd/api/index.ts";
import { Violation } from "./record.ts";
import { pick } from "./weather.ts";
import type { Node, World } from "./world.ts";

const OPERATION_TIMEOUT_MS = 1_500;
/** Clients always act as root, because authentication is switched on and off during a run. */
export const AS_ROOT: CallContext = { user: "root" };

/** The state and helpers that a scenario's clients, operator and fault injector share. */
export class Stage {
  readonly world: World;
  /** Nodes that are members no more, or that can never start again. */
  readonly gone = new Set<Node>();
  /** Once this is set, actors inject no new faults and send no new requests. */
  isQuiet = false;

  /** Scales the clients' pauses and timeouts. It is 1 for the default election timeout. */
  readonly timeScale: number;

  constructor(world: World, timeScale = 1) {
    this.timeScale = timeScale;
    this.world = world;
  }

  get nodes(): readonly Node[] {
    return this.world.nodes.filter((node) => !this.gone.has(node));
  }
  get leader(): Node | undefined {
    const leaders = this.nodes.filter((node) => node.member?.isLeader);
    return leaders.sort((a, b) => (b.member?.status.term ?? 0) - (a.member?.status.term ?? 0))[0];
  }
  anyUp(random: Random): Node | undefined {
    const up = this.nodes.filter((node) => node.api !== undefined);
    return up.length === 0 ? undefined : pick(random, up);
  }

  later(ms: number, run: () => void): void {
    this.world.schedule.after(ms, run);
  }
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.later(ms, resolve));
  }
  /** Runs an actor; what it throws is a violation. */
  spawn(actor: () => Promise<void>): void {
    actor().catch((error: Error) => this.world.fail(error));
  }
  /** Resolves with false if the condition does not hold within the time. */
  async waitFor(ms: number, holds: () => boolean): Promise<boolean> {
    for (const end = this.world.nowMs + ms; !holds(); await this.sleep(20)) if (this.world.nowMs >= end) return false;
    return true;
  }

  /** Resolves with the response, or with undefined (outcome unknown) after an API error or a timeout. Other errors are violations. */
  ask<T>(node: Node | undefined, call: (api: NonNullable<Node["api"]>) => Promise<T>): Promise<T | undefined> {
    const api = node?.api;
    if (node === undefined || api === undefined) return this.sleep(20).then(() => undefined);
    const isToday = node.member?.versions !== undefined;
    return new Promise((resolve) => {
      const timer = this.world.schedule.after(OPERATION_TIMEOUT_MS * this.timeScale, () => resolve(undefined));
      const failed = (error: Error): undefined => {
        const isExpected = ["EtcdError", "DiskError", "UpgradeRefused"].includes(error.name);
        if (isToday && !isExpected) this.world.fail(new Violation(`a client of ${node.name} got ${error.stack}`));
      };
      (async () => call(api))()
        .catch(failed)
        .then((value) => {
          timer.cancel();
          resolve(value);
        });
    });
  }
}
