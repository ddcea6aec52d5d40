import type { Random } from "../../src/lib/base/index.ts";
import type { Clients } from "./clients.ts";
import type { Operator } from "./operator.ts";
import { Violation } from "./record.ts";
import type { Stage } from "./stage.ts";
import type { Death, Node, World } from "./world.ts";

/** A stable cluster of at least three voters, in which a multi-step fault is injected. */
export interface Scene {
  readonly stage: Stage;
  readonly world: World;
  readonly operator: Operator;
  readonly clients: Clients;
  readonly random: Random;
  readonly leader: Node;
  readonly follower: Node;
  /** A bare majority that includes `leader` and `follower`. The other voters are in `minority`. */
  readonly majority: readonly Node[];
  readonly minority: readonly Node[];
  /** Rejects unless the node takes a write and serves a read soon. */
  demandService(node: Node, when: string): Promise<void>;
}

export function demand(holds: unknown, otherwise: string): void {
  if (!holds) throw new Violation(otherwise);
}

export const shuffled = <T>(random: Random, items: readonly T[]): T[] =>
  items
    .map((item) => ({ item, rank: random.uint32() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);

/** Crashes the nodes, and keeps them down until `bringUp`. */
export function takeDown({ stage, world }: Pick<Scene, "stage" | "world">, nodes: readonly Node[], how: Death = "kill"): void {
  for (const node of nodes) {
    stage.gone.add(node);
    world.crash(node, how);
  }
}

/** Starts the nodes in a random order, either together or with pauses between them. */
export async function bringUp(
  { stage, operator, random }: Pick<Scene, "stage" | "operator" | "random">,
  nodes: readonly Node[],
): Promise<void> {
  const pauseMsMax = random.chance(1, 2) ? 1 : 1_500;
  for (const [at, node] of shuffled(random, nodes).entries()) {
    if (at > 0) await stage.sleep(random.below(pauseMsMax));
    stage.gone.delete(node);
    operator.start(node);
  }
}
