// An election with objections may need every vote, so a second candidate is enough to spoil it. These cores meet over slow links.
import { expect, test } from "vitest";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { type Message, UNKNOWN_INDEX } from "../../../src/store/raft/index.ts";
import { seedsFrom } from "../../kit/seeds.ts";
import { floorAt, id, log, Single, sent } from "./single.ts";

const FIRST_TERM = 2;
const TORN = floorAt(FIRST_TERM, UNKNOWN_INDEX, false);
const ONE_WAY_TICKS = 5;
const TICKS_MAX = 2_000;
const SEEDS = seedsFrom(1, 100);
/** The attempt after a split vote belongs to the lowest ID. The random delays leave a small chance that it collides again. */
const TERMS_MAX = 4;

interface Cluster {
  readonly voters: number;
  /** The members up to this ID have torn logs. All logs are equally long. */
  readonly torn: number;
  /** If this is set, only the links of this member work. */
  readonly hub?: number;
}

/** Returns the number of terms that the cluster needs to elect a leader. */
function termsUntilLeader({ voters, torn, hub }: Cluster, seed: number): number {
  const members = seedsFrom(1, voters).map((n) => {
    const config = { id: id(n), random: seededRandom(seed).fork(`${n}`), electionTicks: 10 * ONE_WAY_TICKS };
    const { raft } = new Single({ voters, entries: log(1, FIRST_TERM), floor: n <= torn ? TORN : undefined }, config);
    raft.step({ kind: "roundTrip", ticks: 2 * ONE_WAY_TICKS });
    return { raft, id: config.id };
  });
  const hasLink = ({ from, to }: Message): boolean => hub === undefined || from === id(hub) || to === id(hub);
  const sentAt: (readonly Message[])[] = [];
  for (let now = 0; now < TICKS_MAX; now++) {
    const arrivals = (sentAt[now - ONE_WAY_TICKS] ?? []).filter(hasLink).map((message) => ({ kind: "receive", message }) as const);
    sentAt[now] = members.flatMap((member) =>
      sent(member.raft.stepAll([{ kind: "tick", ticks: 1 }, ...arrivals.filter(({ message }) => message.to === member.id)])),
    );
    const leader = members.map(({ raft }) => raft.status()).find(({ role }) => role === "leader");
    if (leader !== undefined) return leader.term - FIRST_TERM;
  }
  return Number.POSITIVE_INFINITY;
}

test.each([
  { voters: 3, torn: 3 },
  { voters: 4, torn: 4 },
  { voters: 4, torn: 2 },
  { voters: 5, torn: 5 },
  { voters: 5, torn: 3 },
])("$voters voters, $torn of them with torn logs, soon get past a split vote", (cluster) => {
  const mostTerms = Math.max(...SEEDS.map((seed) => termsUntilLeader(cluster, seed)));
  expect(mostTerms, "no seed has split the vote").toBeGreaterThan(1);
  expect(mostTerms).toBeLessThanOrEqual(TERMS_MAX);
});

test("the only member that reaches all torn voters is not held back by their pre-votes", () => {
  expect(SEEDS.filter((seed) => termsUntilLeader({ voters: 5, torn: 5, hub: 5 }, seed) !== 1)).toEqual([]);
});
