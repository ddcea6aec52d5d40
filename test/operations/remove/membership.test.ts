import { expect, onTestFinished, test, vi } from "vitest";
import type { ClusterView, MemberView } from "../../../src/cluster/members/index.ts";
import { removeMember, type StoreClients } from "../../../src/operations/remove/membership.ts";

const remoteMaster = (name: string, role: string, members: readonly object[]) =>
  ({ name, peerUrl: name, state: "running", status: { role, leader: "a", members, alarms: [] } }) as unknown as MemberView;

test.each([
  { case: "a voter", voters: 2, knowsLeave: true, calls: ["leave", "remove a"] },
  { case: "a master of an earlier release", voters: 2, knowsLeave: false, calls: ["leave", "remove a"] },
  // The promotion goes through the port that the departure closes.
  { case: "the only voter", voters: 1, knowsLeave: true, calls: ["promote b", "leave", "remove a"] },
])("the removal of $case on another machine makes the calls $calls", async ({ voters, knowsLeave, calls }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const members = ["a", "b"].map((name) => ({ id: name, name, peerUrls: [name], isLearner: name === "b" && voters === 1 }));
  const leaving = remoteMaster("a", "leader", members);
  const view = { members: [leaving, remoteMaster("b", voters === 1 ? "learner" : "follower", members)], quorum: { members: voters } };
  const made: string[] = [];
  const store = {
    memberList: async () => ({ members }),
    memberPromote: async (_: unknown, id: string) => made.push(`promote ${id}`),
    memberRemove: async (_: unknown, id: string) => made.push(`remove ${id}`),
  };
  const leave = async (): Promise<void> => {
    made.push("leave");
    if (!knowsLeave) throw new Error("unimplemented");
  };
  const clients = { connectTo: () => store, connectToAdmin: () => ({ leave, close: () => {} }) };

  await Promise.all([removeMember(view as unknown as ClusterView, leaving, clients as unknown as StoreClients), vi.runAllTimersAsync()]);
  expect(made).toEqual(calls);
});
