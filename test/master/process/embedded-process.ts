import { readUpSettings } from "../../../src/cli/up/flags.ts";
import { withoutApi } from "../../../src/cluster/processes/index.ts";
import { runMaster } from "../../../src/master/process/index.ts";
import { planUp } from "../../../src/operations/up/plan.ts";

/** A program that has a master for a moment. Nothing ends it but its own end. */
const [clusterDir = ""] = process.argv.slice(2);
const { spec } = await planUp(clusterDir, undefined, readUpSettings({ masters: "1", nodes: "0", ports: "auto" }));
const cluster = withoutApi(spec);
const master = await runMaster({ cluster, name: "m1", dataDir: `${clusterDir}/m1`, initialState: "new", clusterDir } as never);
await master.stop();
process.stdout.write("stopped\n");
