import { resolve } from "node:path";
import { isInImage } from "../../cluster/control/index.ts";
import { detectClusterKind, isRemovedMaster } from "../../cluster/directory/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { dashboardLink } from "../../cluster/processes/index.ts";
import { isOpenToAll, resolveFix, VERSION } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import type { MastersReady, UpEvent } from "../../operations/up/index.ts";
import { errorText } from "../error-text.ts";
import { toCliError } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { readyBlock } from "../printers.ts";
import { printStartEvents } from "../start-events.ts";
import { bad, ok, warn } from "../style.ts";
import type { UpFlags } from "./flags.ts";
import { canReadKeys } from "./hot-keys.ts";
import type { Report } from "./report.ts";
import { alreadyRunningText } from "./running.ts";

interface Printing {
  readonly dataDir: string;
  readonly flags: UpFlags;
  readonly out: Out;
  readonly report: Report;
}
type PrintedEvent = Exclude<UpEvent, { kind: "planned" | "stoppable" | "supervising" }>;

export function printUpEvent(event: PrintedEvent, { dataDir, flags, out, report }: Printing): void {
  const textOnly: Out = flags.json ? { ...out, print: () => {} } : out;
  const complain = (what: string, fix: string): void =>
    out.complain(warn(out.errorStyle, `${what}   fix: ${addDataDirToHint(fix, dataDir)}`));
  switch (event.kind) {
    case "supervisor":
      return report.event(event.event);
    case "ready":
      return announce(event, flags, report);
    case "componentEnded":
      return complain(`the process of ${event.component} has ended`, "trimast start --all");
    case "killed":
      return out.complain(bad(out.errorStyle, "killed"));
    case "stopped":
      return report.stopped(event.masters, dataDir, event.tookMs);
    case "settingsPending":
      return complain(`${event.names.join(", ")}: nothing changes while the cluster runs`, "trimast down, then repeat the command");
    case "settingsRefused": {
      const { message, fix } = toCliError(event.error);
      const subject = flags.masters === undefined ? "the settings" : "--masters";
      return complain(`${subject} cannot be applied: ${message}`, resolveFix(fix, detectClusterKind(dataDir)));
    }
    case "startingMasters":
      return textOnly.print(`    starting ${event.names.join(", ")}, and waiting for a leader`);
    case "startFailed":
      return out.complain(errorText(out.errorStyle, toCliError(event.error), ["up", "--data-dir", dataDir]));
    case "nodeRemoved":
      return textOnly.print(ok(out.style, `${event.name} drained and removed`));
    case "foundRunning": {
      const { up: members, leader } = event.view.quorum;
      return out.print(
        flags.json ? JSON.stringify({ event: "alreadyRunning", members, leader }) : alreadyRunningText(out.style, event.view),
      );
    }
    default:
      return printStartEvents(dataDir, textOnly)(event);
  }
}

function announce({ plan, supervisor, readyMs, context }: MastersReady, flags: UpFlags, report: Report): void {
  const { name, term } = supervisor.leader;
  const members = plan.spec.masters.filter((m) => !isRemovedMaster(plan.dataDir, m.name));
  const clientUrls = members.flatMap((m) => m.advertiseClientUrls.slice(0, 1));
  const pids = supervisor.running.map((n) => [n, supervisor.pidOf(n) ?? 0] as const);
  const { front, apiBindHost, storeBindHost } = plan.spec;
  const api = front === undefined ? {} : { api: { url: front, kubeconfig: resolve(kubeconfigPath(plan.dataDir)) } };
  const link = dashboardLink(plan.dataDir);
  const isOpenedInPlainText = storeBindHost !== undefined && clientUrls.some((url) => url.startsWith("http:"));
  const isOpen = isOpenedInPlainText || isOpenToAll(plan.spec.masters);
  const facts = {
    version: VERSION,
    dataDir: plan.dataDir,
    readyMs,
    clientUrls,
    isOpen,
    ...api,
    ...(context === undefined ? {} : { context: { name: context.name, file: context.file, isCurrent: context.isCurrent } }),
    ...(link === undefined ? {} : { dashboard: link }),
    leader: name,
    term,
    pids,
  };
  report.ready(facts, (out) =>
    readyBlock(out.style, {
      ...facts,
      ...omitUndefined({ apiBindHost, storeBindHost }),
      keys: flags.detach !== true && canReadKeys(),
      detached: flags.detach === true,
      isInImage: isInImage(),
    }),
  );
}
