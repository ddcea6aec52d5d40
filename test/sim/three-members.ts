import { utf8 } from "../../src/lib/base/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import type { MemberApi, StoreMember } from "../../src/store/etcd/member/index.ts";
import { CALM } from "./weather.ts";
import { type Node, World } from "./world.ts";

export const MEGABYTE = 1024 * 1024;

export type Running = Node & { member: StoreMember; api: MemberApi };

/** Starts three simulated members and waits for a leader. Scripted tests use this instead of a random scenario. */
export async function cluster(settings = {}, seed = 7) {
  const weather = { ...CALM, settings: { ...CALM.settings, ...settings }, segmentBytes: MEGABYTE };
  const world = new World({ seed, members: 3, weather });
  const nodes = world.nodes as Running[];
  for (const node of nodes) void world.start(node);
  await world.run(120_000, () => nodes.every(({ member }) => member?.state.appliedIndex > 1));
  const leader = nodes.find(({ member }) => member.isLeader) as Running;
  const [follower, other] = nodes.filter((node) => node !== leader) as [Running, Running];
  const outcome = async <T extends object>(call: PromiseLike<T>, ms = 60_000): Promise<T & { error?: string }> => {
    const ended: { value?: object } = {};
    call.then(
      (answer) => Object.assign(ended, { value: answer ?? {} }),
      (error) => Object.assign(ended, { value: { error: error.code ?? error } }),
    );
    await world.run(world.nowMs + ms, () => ended.value !== undefined);
    if (world.violation) throw world.violation;
    return (ended.value ?? { error: "no answer" }) as T;
  };
  const eachWay = (node: Node, set: (from: string, to: string) => void) => {
    for (const { name } of world.nodes) {
      set(name, node.name);
      set(node.name, name);
    }
  };
  return {
    world,
    nodes,
    leader,
    follower,
    other,
    outcome,
    put: (node: Running, key: string, bytes = 1) => outcome(node.api.put({}, putRequest({ key: utf8(key), value: new Uint8Array(bytes) }))),
    shape: (node: Node, shape: { delayMs: number; bytesPerMs: number }) => eachWay(node, (from, to) => world.net.shape(from, to, shape)),
    cutOff: (node: Node) => eachWay(node, (from, to) => world.net.setHole(from, to, true)),
  };
}
