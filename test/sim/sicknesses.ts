import type { Random } from "../../src/lib/base/index.ts";
import { damagePair } from "./damage.ts";
import type { Stage } from "./stage.ts";
import type { Node } from "./world.ts";

export interface Patient {
  readonly stage: Stage;
  readonly node: Node;
  readonly others: readonly Node[];
  readonly electionMs: number;
  readonly random: Random;
}

export interface Sickness {
  /** The member cannot serve, and must report itself as unhealthy. */
  readonly isNoticed: boolean;
  /** Frames vanish, so some are sent twice. */
  readonly isLossy?: boolean;
  begin(patient: Patient): void;
}

function cut({ stage: { world }, node }: Patient, from: readonly Node[], ways: { readonly out: boolean; readonly in: boolean }): void {
  for (const other of from) {
    if (ways.out) world.net.setHole(node.name, other.name, true);
    if (ways.in) world.net.setHole(other.name, node.name, true);
  }
}

/** Remembers the delay that was injected into each member's links. */
const DELAYS = new WeakMap<Node, number>();

function shape({ stage: { world }, node, others }: Patient, link: { readonly delayMs?: number; readonly bytesPerMs?: number }): void {
  const { delayMs = 0 } = link;
  DELAYS.set(node, delayMs);
  // A link between two faulty members keeps the longer delay, so that the second fault does not undo the first.
  for (const other of others.filter((each) => (DELAYS.get(each) ?? 0) <= delayMs)) {
    world.net.shape(node.name, other.name, link);
    world.net.shape(other.name, node.name, link);
  }
}

/** Faults that affect one member, and last until the scenario heals them. */
export const SICKNESSES = {
  down: {
    isNoticed: false,
    isLossy: true,
    begin: ({ stage, node }) => {
      stage.gone.add(node);
      stage.world.crash(node, "kill");
    },
  },
  paused: { isNoticed: false, begin: ({ node }) => node.clock.pause() },
  cutOff: { isNoticed: true, isLossy: true, begin: (patient) => cut(patient, patient.others, { out: true, in: true }) },
  mute: { isNoticed: true, isLossy: true, begin: (patient) => cut(patient, patient.others, { out: true, in: false }) },
  deaf: { isNoticed: true, isLossy: true, begin: (patient) => cut(patient, patient.others, { out: false, in: true }) },
  /**
   * Cuts a follower's link to the leader. A leader loses all its links, because losing one would make the follower the unhealthy member.
   */
  oneLink: {
    isNoticed: false,
    isLossy: true,
    begin: (patient) => {
      const { leader } = patient.stage;
      cut(patient, leader === undefined || leader === patient.node ? patient.others : [leader], { out: true, in: true });
    },
  },
  slowLink: {
    isNoticed: false,
    begin: (patient) => shape(patient, { delayMs: patient.electionMs * (0.1 + patient.random.below(40) / 100) }),
  },
  verySlowLink: { isNoticed: true, begin: (patient) => shape(patient, { delayMs: patient.electionMs * 1.5 }) },
  narrowLink: { isNoticed: false, begin: (patient) => shape(patient, { bytesPerMs: 200 }) },
  slowDisk: { isNoticed: false, begin: ({ node, electionMs, random }) => node.latency.slow(electionMs * (0.1 + random.below(200) / 100)) },
  hungDisk: { isNoticed: true, begin: ({ node }) => node.latency.hang() },
  fullDisk: { isNoticed: false, isLossy: true, begin: ({ node }) => node.disk.limitTo(node.disk.files.usedBytes()) },
  damagedState: { isNoticed: false, isLossy: true, begin: ({ node, random }) => void damagePair(node, { random, isClean: false }) },
} as const satisfies Record<string, Sickness>;

export type SicknessName = keyof typeof SICKNESSES;
