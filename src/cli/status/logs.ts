import { pause } from "../../cluster/members/index.ts";
import { openMasterLogs } from "../../operations/observe/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { LOGS_POLL_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { listenForInterrupt } from "../signals.ts";
import { memberColour, paint, sign } from "../style.ts";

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
