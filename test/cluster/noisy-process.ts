import { keepOwnLogShort } from "../../src/cluster/processes/index.ts";
import { createNodeLog } from "../../src/lib/host/node/index.ts";

/** Logs numbered lines, many at a time, and looks after its log like a master. */
const [argumentsFile = "", lines = "0"] = process.argv.slice(2);
keepOwnLogShort(argumentsFile, { bytesMax: 10_000, lookMs: 1 });
const log = createNodeLog();
for (let line = 1; line <= Number(lines); line++) {
  log.info("said", { line });
  if (line % 10 === 0) await new Promise((resolve) => setTimeout(resolve, 1));
}
