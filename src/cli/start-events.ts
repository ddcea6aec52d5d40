import { detectClusterKind } from "../cluster/directory/index.ts";
import { verdictOf } from "../cluster/members/index.ts";
import { advise } from "../cluster/settings/index.ts";
import type { Report } from "../operations/base/index.ts";
import type { StartEvent } from "../operations/lifecycle/index.ts";
import { addDataDirToHint } from "./hints.ts";
import type { Out } from "./out.ts";
import { quorumLines } from "./printers.ts";
import { ok, warn } from "./style.ts";

/**
 * Returns a callback that prints the progress of a command that starts masters or nodes, such as `trimast start` and
 * `trimast restart`.
 */
export const printStartEvents =
  (dataDir: string, out: Out): Report<StartEvent> =>
  (event) => {
    switch (event.kind) {
      case "warning":
        return out.complain(warn(out.errorStyle, event.text));
      case "alreadyRunning":
        return out.print(ok(out.style, `${event.name} is already running`));
      case "masterStarted":
        return out.print(ok(out.style, `${event.name} started   ${Math.round(event.tookMs)} ms`));
      case "nodeStarted":
        return out.print(ok(out.style, `${event.name} started`));
      case "nodeRestarted":
        return out.print(ok(out.style, `${event.name} restarted; its pods kept running`));
      case "connecting":
        return out.print("    the masters are still connecting");
      case "componentReady":
        return out.print(ok(out.style, event.text));
      // This is the last event, sent after all start attempts have finished. If there is still no quorum, suggest a next step.
      case "startsDone": {
        const { view } = event;
        for (const line of quorumLines(out.style, view)) out.print(line);
        const isAnyMasterDown = view.members.some((member) => member.state === "down");
        const next = isAnyMasterDown ? advise("mastersDown", detectClusterKind(dataDir)) : "trimast status";
        if (verdictOf(view) !== "quorum") out.print(addDataDirToHint(`    next: ${next}`, dataDir));
      }
    }
  };
