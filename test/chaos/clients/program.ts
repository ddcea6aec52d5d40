// Runs the test operator (`operator`) or the scheduler and controllers (`loops`) as an ordinary API client, for `trimast try` to test.

import { startControllers } from "../../../src/control-plane/controllers/index.ts";
import { startScheduler } from "../../../src/control-plane/scheduler/index.ts";
import { connectCluster, createNodeClock, createNodeLog, createNodeRandom } from "../../../src/library/entries/client.ts";
import { startOperator } from "../../operator/operator.ts";

const client = await connectCluster();
if (process.argv[2] === "operator") startOperator({ client, names: { publish: async () => {}, withdraw: async () => {} } });
else {
  const common = { clock: createNodeClock(), log: createNodeLog({ level: "info" }), identity: `copy-${process.pid}` };
  startScheduler({ ...common, random: createNodeRandom(), client });
  startControllers({ ...common, random: createNodeRandom(), client: () => client });
}
