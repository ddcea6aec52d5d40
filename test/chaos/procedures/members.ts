import { clusterFlag } from "../../kit/etcd-member.ts";
import { until } from "../../kit/until.ts";
import type { Machine } from "../accidents/site.ts";

export interface ListedMember {
  readonly ID: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

export const listMembers = async (machine: Machine): Promise<readonly ListedMember[]> =>
  (await machine.call("cluster/member/list")).members;

interface Change {
  readonly verb: "add" | "remove" | "update" | "promote";
  readonly body?: object;
  isDone(member: ListedMember | undefined): boolean;
}

/** Repeats the change of the member at `peerUrl` until the list shows it, because a request that has timed out may still take effect. */
export async function changeMember(via: Machine, peerUrl: string, { verb, body, isDone }: Change): Promise<void> {
  await until(`member ${verb} of ${peerUrl}`, async () => {
    const member = (await listMembers(via)).find(({ peerURLs }) => peerURLs.includes(peerUrl));
    if (isDone(member)) return true;
    await via.call(`cluster/member/${verb}`, { ID: member?.ID, ...body });
    return false;
  });
}

export async function addMember(machine: Machine, members: readonly [Machine, ...Machine[]], { isLearner = false } = {}): Promise<void> {
  const body = { peerURLs: [machine.peerUrl], isLearner };
  await changeMember(members[0], machine.peerUrl, { verb: "add", body, isDone: (member) => member !== undefined });
  // etcd refuses to join if the peer that it asks has not applied the addition yet.
  for (const peer of members.filter((other) => other !== machine))
    await until(`${peer.name} lists it`, async () => (await listMembers(peer)).some(({ name }) => name === undefined));
  machine.flags = [...clusterFlag(members), "--initial-cluster-state", "existing"];
}
