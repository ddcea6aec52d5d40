import { utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { type ComparedCluster, compareWithStore } from "../../chaos/caches/compare.ts";
import type { Masters } from "../masters.ts";
import { Violation } from "../record.ts";
import type { Stage } from "../stage.ts";

export function comparedCluster(stage: Stage, masters: Masters): ComparedCluster {
  return {
    masters: stage.nodes.map(({ name }) => name),
    request: async (master, method, path, body) => {
      const node = stage.nodes.find(({ name }) => name === master);
      const headers = { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
      const sent = { method, path, headers, body: body && utf8(JSON.stringify(body)), signal: undefined, stream: false };
      const response = node && (await masters.doorOf(node)?.request(sent));
      return response && { code: response.status, text: utf8Text(await response.bytes()) };
    },
    range: (request) => stage.ask(stage.leader, (api) => api.range({}, request)),
    sleep: (ms) => stage.sleep(ms),
  };
}

/** Fails the seed if a master lists any resource differently from the store. All masters must be running. */
export async function demandEqualCaches(stage: Stage, masters: Masters): Promise<void> {
  const { wrong } = await compareWithStore(comparedCluster(stage, masters));
  if (wrong.length > 0) throw new Violation(wrong.join("\n"));
}
