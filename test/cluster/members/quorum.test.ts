import { expect, test } from "vitest";
import type { ClusterMember, MasterStatus } from "../../../src/cluster/control/index.ts";
import type { MemberView } from "../../../src/cluster/members/index.ts";
import { computeQuorum } from "../../../src/cluster/members/index.ts";

const member = (name: string, isLearner = false): ClusterMember => ({ name, peerUrls: [`http://${name}`], clientUrls: [], isLearner });
interface Row {
  readonly state?: MemberView["state"];
  readonly leads?: boolean;
  readonly cutFrom?: readonly string[];
  readonly sees?: readonly string[];
}
function views(rows: Readonly<Record<string, Row>>, members: readonly ClusterMember[] | undefined): MemberView[] {
  return Object.entries(rows).map(([name, { state = "running", leads = false, cutFrom = [], sees = [] }]) => {
    const status = {
      role: leads ? "leader" : "follower",
      term: 3,
      appliedIndex: 9,
      faults: cutFrom.map((peer) => ({ peer, drop: true, delayMs: 0 })),
      peers: sees.map((peer) => ({ name: peer, up: true })),
      members,
    } as unknown as MasterStatus;
    const isRunning = state === "running";
    return {
      name,
      state,
      process: undefined,
      status: isRunning ? status : undefined,
      clientUrl: "",
      peerUrl: `http://${name}`,
      rssBytes: 0,
    };
  });
}

const three = [member("m1"), member("m2"), member("m3")];
const CASES: readonly { name: string; rows: Record<string, Row>; members?: readonly ClusterMember[]; expected: object }[] = [
  {
    name: "all three run",
    rows: { m1: { leads: true }, m2: {}, m3: {} },
    members: three,
    expected: { members: 3, up: 3, canLose: 1, leader: "m1" },
  },
  {
    name: "the third was removed",
    rows: { m1: { leads: true }, m2: {}, m3: { state: "removed" } },
    members: three.slice(0, 2),
    expected: { members: 2, up: 2, canLose: 0, leader: "m1" },
  },
  {
    name: "a follower is cut off",
    rows: { m1: { leads: true, cutFrom: ["m3"] }, m2: { cutFrom: ["m3"] }, m3: { cutFrom: ["m1", "m2"] } },
    members: three,
    expected: { members: 3, up: 2, canLose: 0, leader: "m1" },
  },
  {
    name: "a leader that was cut off leads nobody",
    rows: { m1: { leads: true, cutFrom: ["m2", "m3"] }, m2: {}, m3: {} },
    members: three,
    expected: { members: 3, up: 2, canLose: 0, leader: null },
  },
  {
    name: "two do not reach each other, but both reach the leader: losing that one is too much",
    rows: { m1: { leads: true }, m2: { cutFrom: ["m3"] }, m3: {} },
    members: three,
    expected: { members: 3, up: 3, canLose: 0, leader: "m1" },
  },
  {
    name: "a learner does not count",
    rows: { m1: { leads: true }, m2: {}, m3: {} },
    members: [member("m1"), member("m2"), member("m3", true)],
    expected: { members: 2, up: 2, canLose: 0, leader: "m1" },
  },
  {
    name: "one that was added by hand is seen by its peers",
    rows: { m1: { leads: true, sees: ["m4"] }, m2: {}, m3: { state: "down" } },
    members: [...three, member("m4")],
    expected: { members: 4, up: 3, canLose: 0, leader: "m1" },
  },
  {
    name: "one that was added and never started",
    rows: { m1: { leads: true }, m2: {}, m3: {} },
    members: [...three, { name: "", peerUrls: ["http://m4"], clientUrls: [], isLearner: false }],
    expected: { members: 4, up: 3, canLose: 0, leader: "m1" },
  },
  {
    name: "nobody answers",
    rows: { m1: { state: "down" }, m2: { state: "down" }, m3: { state: "removed" } },
    expected: { members: 2, up: 0, canLose: 0, leader: null },
  },
];
for (const { name, rows, members, expected } of CASES)
  test(`quorum: ${name}`, () => {
    expect(computeQuorum(views(rows, members))).toMatchObject(expected);
  });
