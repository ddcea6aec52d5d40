import { expect, test } from "vitest";
import type { Node } from "../../../src/kube/api/index.ts";
import type { Handlers, Informer } from "../../../src/kube/client/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import type { NodeNetwork } from "../../../src/networking/network/index.ts";
import { PodRoutes } from "../../../src/node/process/traffic/pod-routes.ts";
import { until } from "../../kit/until.ts";

const node = (name: string, range: number, address: string): Node =>
  ({
    metadata: { name },
    spec: { podCIDR: `10.244.${range}.0/24` },
    status: { addresses: [{ type: "InternalIP", address }] },
  }) as unknown as Node;

test("a machine behind a router stays reachable while one of its nodes is left", async () => {
  const commands: string[] = [];
  const answer = (command: readonly string[], input = ""): string => {
    const text = command.join(" ");
    commands.push(...(input === "" ? [text] : input.trim().split("\n")));
    if (text === "ip -json link show tri-tunnel") throw new Error("Device does not exist");
    return text.startsWith("ip -json") ? '[{ "dev": "eth0", "mtu": 1500 }]' : "";
  };
  const network = {
    run: async (command: readonly string[], { input }: { readonly input?: string } = {}) => ({ stdout: answer(command, input) }),
    // No route leads there directly.
    try: async (command: readonly string[]) => ({ exitCode: command.includes("via") ? 2 : 0, stdout: answer(command) }),
  } as unknown as NodeNetwork;
  const nodes = new Map(
    [node("own", 0, "192.0.2.1"), node("a", 1, "198.51.100.9"), node("b", 2, "198.51.100.9")].map((n) => [n.metadata.name, n]),
  );
  let handlers: Handlers<Node> | undefined;
  const informer = {
    lister: { list: () => [...nodes.values()] },
    addHandlers: (given: Handlers<Node>) => {
      handlers = given;
      for (const one of nodes.values()) given.add?.(one, true);
      return () => {};
    },
  } as unknown as Informer<Node>;
  const parts = { clock: createNodeClock(), log: SILENT, network, nodes: informer };
  const routes = new PodRoutes({ ...parts, address: "192.0.2.1", gateway: "10.244.0.1", second: undefined });
  const leave = async (name: string): Promise<void> => {
    const gone = nodes.get(name) as Node;
    nodes.delete(name);
    handlers?.delete?.(gone);
    await until(`${name} has no route`, () => commands.includes(`ip route delete ${gone.spec?.podCIDR}`));
  };
  const forgotten = (): number => commands.filter((command) => command.startsWith("bridge fdb delete")).length;
  await until("both have a route", () => commands.filter((command) => command.includes("dev tri-tunnel onlink")).length === 2);
  await leave("a");
  await leave("b");
  await until("nothing is left of the machine", () => forgotten() > 0);
  expect(forgotten(), "with the last of its nodes").toBe(1);
  routes.stop();
});
