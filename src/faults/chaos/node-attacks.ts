import type { NodeVerb } from "../table/index.ts";
import type { Attack } from "./attacks.ts";
import { type Stage, waitFor } from "./stage.ts";

// Defines the faults of hollow nodes, such as "kill@node-1" or "cut@zone=zone-a". They are played only by name, so no seed changes.

/** The node controller marks a node after 50 s of silence. */
const NOTICE_MS_MAX = 120_000;
const POLL_MS = 1_000;
/** The application gets this long to react to the node's new condition, before the node returns. */
const REACTION_MS = 10_000;
const TYPICAL_MS = 65_000;

export function createNodeAttack(stage: Stage, verb: NodeVerb, victim: string): Attack {
  let wasNoticed = false;
  return {
    name: `${verb}@${victim}`,
    weight: 1,
    durationFactor: 1,
    typicalMs: TYPICAL_MS,
    perform: async () => {
      wasNoticed = false;
      await stage.nodes.disturb(victim, verb);
      try {
        for (const endMs = stage.nowMs() + NOTICE_MS_MAX; !wasNoticed && !stage.isOver() && stage.nowMs() < endMs;) {
          await stage.waitUntil(
            () => false,
            POLL_MS,
            () => `${victim} to become NotReady`,
          );
          wasNoticed = await stage.nodes.areNotReady(victim);
        }
        if (wasNoticed) await waitFor(stage, REACTION_MS);
      } finally {
        await stage.nodes.restore(victim, verb);
      }
      return [];
    },
    conclude: async () => ({ hadEffect: wasNoticed, whyNot: `${victim} did not become NotReady`, targets: [] }),
  };
}
