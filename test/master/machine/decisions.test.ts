// Tier change: it is too slow for the quick tier.
import { isDeepStrictEqual } from "node:util";
import { describe, expect, test, vi } from "vitest";
import { memberId } from "../../../src/lib/base/index.ts";
import { chooseDefaultAddress, findReplacementAddress } from "../../../src/master/machine/address.ts";
import { decideJoin } from "../../../src/master/machine/join/admission.ts";
import { parseJoinRequest, validateMachineName } from "../../../src/master/machine/join/protocol.ts";
import { checkRecoveryIsSafe } from "../../../src/master/machine/recovery.ts";
import {
  findOwnRoleChange,
  isPromotionOrDemotionPossible,
  nextRoleChange,
  type ObservedMember,
} from "../../../src/master/machine/votes.ts";
import { renderUnit } from "../../../src/operations/service/systemd.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";

describe("votes", () => {
  /**
   * Parses a member list: `L` is the leader, `V` a voter and `l` a learner. The suffix `-` means unreachable, `~` lagging, and `x` not run
   * by `serve`. IDs count from 1.
   */
  const seatsOf = (text: string): ObservedMember[] =>
    text.split(" ").map(([role, mark], at) => ({
      id: BigInt(at + 1),
      isLearner: role === "l",
      isLeader: role === "L",
      state: mark === "-" ? "unreachable" : mark === "~" ? "behind" : "ready",
      canPromoteOrDemoteItself: mark !== "x" && mark !== "-",
    }));

  test.each([
    ["L", "nothing"],
    ["L l", "nothing"],
    ["L l l", "promote 2"],
    ["L l l~", "nothing"],
    ["L l l-", "nothing"],
    ["L l lx", "nothing"],
    ["L V l", "promote 3"],
    ["L V", "demote 2"],
    ["V L", "demote 1"],
    ["L Vx", "nothing"],
    ["L V l~", "nothing"],
    ["L V l-", "demote 2"],
    ["L V V l", "nothing"],
    ["L V V- l", "nothing"],
    ["L V V l l", "promote 4"],
    ["L V V V", "demote 4"],
    ["L V V V-", "nothing"],
    ["L V V V- l", "promote 5"],
    ["L V V V V l l", "nothing"],
    ["L V V V V V l", "demote 6"],
  ])("%s: %s", (text, expected) => {
    const change = nextRoleChange(seatsOf(text));
    expect(change === undefined ? "nothing" : `${change.kind} ${change.id}`).toBe(expected);
    if (change !== undefined) expect(isPromotionOrDemotionPossible(seatsOf(text))).toBe(true);
  });

  test("each master finds exactly the change that selects it, in every cluster of up to five", async () => {
    const kinds = ["L", "V", "V-", "V~", "Vx", "l", "l-", "l~", "lx"];
    let lists: string[][] = [[]];
    const wrong: string[] = [];
    for (let size = 1; size <= 5; size++) {
      lists = lists.flatMap((list) => kinds.filter((kind) => kind !== "L" || !list.includes("L")).map((kind) => [...list, kind]));
      for (const text of lists.filter((list) => list.includes("L")).map((list) => list.join(" "))) {
        const members = seatsOf(text);
        const change = nextRoleChange(members);
        for (const self of members) {
          const own = await findOwnRoleChange(self, members, async (member) => member);
          if (!isDeepStrictEqual(own, change?.id === self.id ? change : undefined)) wrong.push(`member ${self.id} of ${text}`);
        }
      }
    }
    expect(wrong).toEqual([]);
  });

  test.each([
    ["L V V l", [0, 0, 0, 0]],
    ["L V V V", [0, 1, 1, 4]],
    ["V V V L", [1, 1, 4, 0]],
    ["L V V l l", [0, 0, 0, 5, 5]],
  ])("in %s, the masters send %j status queries", async (text, expected) => {
    const members = seatsOf(text);
    const countQueries = async (self: ObservedMember): Promise<number> => {
      const observe = vi.fn(async (member: ObservedMember) => member);
      await findOwnRoleChange(self, members, observe);
      return observe.mock.calls.length;
    };
    expect(await Promise.all(members.map(countQueries))).toEqual(expected);
  });

  test("healthy masters come to rest with the largest odd number of voters, from any start", () => {
    for (let masters = 1; masters <= 9; masters++)
      for (let voters = 1; voters <= masters; voters++) {
        let seats = seatsOf(["L", ...Array(voters - 1).fill("V"), ...Array(masters - voters).fill("l")].join(" "));
        for (let steps = 0, change = nextRoleChange(seats); change !== undefined; change = nextRoleChange(seats)) {
          const { id, kind } = change;
          seats = seats.map((seat) => (seat.id === id ? { ...seat, isLearner: kind === "demote" } : seat));
          expect(++steps).toBeLessThan(masters);
        }
        const odd = (count: number): number => count - 1 + (count % 2);
        expect(seats.filter((seat) => !seat.isLearner)).toHaveLength(Math.max(Math.min(odd(masters), 5), odd(voters)));
      }
  });
});

describe("admission", () => {
  const member = (id: number, name: string) => ({
    id: memberId(BigInt(id)),
    name,
    peerUrls: [`at${id}`],
    clientUrls: [],
    isLearner: false,
  });
  const MEMBERS = [member(1, "a"), member(2, "silent"), member(3, "")];
  test.each([
    ["a new machine", { name: "n", peerUrl: "at9" }, "add"],
    ["a member that is listed", { name: "a", peerUrl: "at9", memberId: "1" }, "alreadyMember"],
    ["the name of a running master", { name: "a", peerUrl: "at1", memberId: "7" }, "refuse"],
    ["the name of a silent master", { name: "silent", peerUrl: "at9" }, "add 2"],
    ["a silent master's address under another name", { name: "n", peerUrl: "at2" }, "refuse"],
    ["a silent master's name at a running one's address", { name: "silent", peerUrl: "at1" }, "refuse"],
    ["the address of an interrupted join", { name: "n", peerUrl: "at3" }, "add 3"],
    ["both", { name: "silent", peerUrl: "at3" }, "add 2 3"],
  ])("%s", (_, candidate, expected) => {
    const admission = decideJoin({ ...candidate, peerUrls: [candidate.peerUrl] }, MEMBERS, (name) => name === "silent");
    expect([admission.kind, ...(admission.kind === "add" ? admission.membersToRemove.map(({ id }) => id) : [])].join(" ")).toBe(expected);
  });
  test("a full cluster takes only replacements", () => {
    const nine = Array.from({ length: 9 }, (_, at) => member(at + 1, `m${at + 1}`));
    expect(["new", "m9"].map((name) => decideJoin({ name, peerUrls: ["at0"] }, nine, () => true).kind)).toEqual(["refuse", "add"]);
  });
  test.each(["", "A", "a/b", "..", "a..b", "-a", "pki", "node", "localhost", "x".repeat(64)])("%j is no name", (name) => {
    expect(validateMachineName(name)).toBeDefined();
    expect(parseJoinRequest({ role: "worker", name, address: "10.0.0.1" })).toBeUndefined();
  });
  test.each([
    null,
    [],
    { role: "master", name: "a", address: "10.0.0.1", proof: "p", claim: "" },
    { role: "worker", name: "a", address: "b" },
  ])("%j is no request", (value) => expect(parseJoinRequest(value)).toBeUndefined());
});

describe("a recovery on a", () => {
  const members = (voters: string, learners = "") =>
    [...voters, ...learners].map((name) => ({ name, peerUrls: [], clientUrls: [], isLearner: learners.includes(name) }));
  const answer = (name: string, more = {}) =>
    ({ name, role: "follower", leader: "", raftIndex: 10, sickness: "noLeader", members: members("abc"), ...more }) as const;
  const five = { members: members("abcde") };
  test.each([
    ["nothing answers", true, [], undefined],
    ["only a answers", true, [answer("a")], undefined],
    ["a and b answer", true, [answer("a"), answer("b")], "a majority"],
    ["a is stopped, and b answers", true, [answer("b")], "are a majority"],
    ["the same, from a backup", false, [answer("b")], undefined],
    ["b follows a leader that a cannot reach", false, [answer("b", { leader: "c", sickness: undefined })], "has a leader"],
    ["b has lost its data", true, [answer("a"), answer("b", { repairing: "state" })], undefined],
    ["two of five, and b has more", true, [answer("a", five), answer("b", { ...five, raftIndex: 11 })], "more recent log"],
    [
      "b has a longer tail of an older term",
      true,
      [answer("a", { ...five, lastTerm: 3 }), answer("b", { ...five, lastTerm: 2, raftIndex: 99 })],
      undefined,
    ],
    [
      "b has a shorter log of a newer term",
      true,
      [answer("a", { ...five, lastTerm: 2 }), answer("b", { ...five, lastTerm: 3, raftIndex: 9 })],
      "more recent log",
    ],
    [
      "all answer, and two have lost entries",
      true,
      [answer("a"), answer("b", { repairing: "log" }), answer("c", { repairing: "log" })],
      undefined,
    ],
    ["b has lost entries, and still has more", true, [answer("a"), answer("b", { repairing: "log", raftIndex: 11 })], "more recent log"],
    ["two of five with the same log", true, [answer("b", five), answer("a", five)], undefined],
    ["two of five, and a is stopped", true, [answer("b", five)], "may have a more recent log"],
    ["a is the learner of a lost voter", true, [answer("a", { members: members("b", "a") })], undefined],
    ["a is the only master, and runs", false, [answer("a", { members: members("a") })], "a majority"],
  ])("%s", (_, usesOwnData, answers, why) => {
    expect(checkRecoveryIsSafe({ name: "a", usesOwnData, statuses: answers })?.why).toEqual(why && expect.stringContaining(why));
  });
});

describe("addresses", () => {
  const at = (link: string, address: string) => ({ link, address });
  test("the usual one is on the link of the default route, and never one of pods or engines", () => {
    const own = [at("docker0", "172.17.0.1"), at("eth0", "fd00::1"), at("eth0", "10.0.0.1"), at("eth1", "10.1.0.1")];
    expect([chooseDefaultAddress(own, "eth1")?.address, chooseDefaultAddress(own, "none")?.address]).toEqual(["10.1.0.1", "10.0.0.1"]);
  });
  test.each([
    ["it is still there", [at("eth0", "10.0.0.2"), at("eth0", "10.0.0.1")], undefined],
    ["the cable is pulled", [at("eth1", "10.1.0.1")], undefined],
    ["only the shared one is left", [at("eth0", "10.0.0.100"), at("eth0", "fd00::1")], undefined],
    ["its link has another", [at("eth1", "10.1.0.1"), at("eth0", "10.0.0.100"), at("eth0", "10.0.0.2")], "10.0.0.2"],
  ])("%s", (_, own, expected) => expect(findReplacementAddress(at("eth0", "10.0.0.1"), "10.0.0.100", own)).toBe(expected));
});

// Windows has no systemd, and its paths have a different syntax.
test.skipIf(IS_WINDOWS)("the unit runs serve without flags, and quotes a directory that needs it", () => {
  const facts = { nodeJsPath: "/usr/bin/node", program: "/usr/bin/trimast", noRestartExitCode: 78 };
  expect(renderUnit({ ...facts, dataDir: "/var/lib/trimast" })).toMatch(/^ExecStart=\/usr\/bin\/node \/usr\/bin\/trimast serve$/m);
  expect(renderUnit({ ...facts, dataDir: '/srv/a b/100%$"' })).toContain('serve --data-dir "/srv/a b/100%%$$\\""\n');
  expect(renderUnit({ ...facts, dataDir: "/d" })).toContain("OOMScoreAdjust=-999\nOOMPolicy=continue\n");
});
