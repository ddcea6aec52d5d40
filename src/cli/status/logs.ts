import { pause } from "../../cluster/members/index.js";
import { openMasterLogs } from "../../operations/observe/index.js";
import { EXIT, type ExitCode } from "../errors.js";
import { LOGS_POLL_MS } from "../limits.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { listenForInterrupt } from "../signals.js";
import { memberColour, paint, sign } from "../style.js";

/** Implements `trimast logs`. */
export async function logs(
  names: readonly string[],
  flags: { readonly dataDir?: string; readonly follow?: boolean },
  out: Out,
): Promise<ExitCode> {
  const readNewLines = openMasterLogs(dataDirOf(flags.dataDir, process.env), names);
  const interrupted = flags.follow ? listenForInterrupt() : undefined;
  for (; !interrupted?.aborted; await pause(LOGS_POLL_MS)) {
    for (const { master, text } of readNewLines())
      out.print(`${paint(out.style, memberColour(master), `${master} ${sign(out.style, "bar")}`)} ${text}`);
    if (interrupted === undefined) return EXIT.done;
  }
  return EXIT.interrupted;
}
