// Run inside a machine's network namespace: removes what the nodes below a root directory left there.
import { clearNodes } from "../../src/node/process/index.ts";

await clearNodes(process.argv.at(-1) ?? "");
