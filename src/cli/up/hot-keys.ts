import { dashboardLink, isBackgroundJob, type Supervisor } from "../../cluster/processes/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import type { Out } from "../out.ts";
import { bad, ok, warn } from "../style.ts";
import { openInBrowser } from "../terminal/index.ts";
import type { Report } from "./report.ts";

export interface KeyContext {
  readonly supervisor: Supervisor;
  readonly plan: { readonly spec: ClusterSpec; readonly dataDir: string };
  readonly out: Out;
  readonly report: Report;
  readonly quit: () => void;
}

const HELP = `  k  kill the leader          1..5  kill or start that member
  r  rolling restart          l  logs of one member, then all again
  o  open the dashboard       c  clear the screen
  q  stop all and quit        h  this help`;

export const canReadKeys = (): boolean => process.stdin.isTTY === true && !isBackgroundJob();

/** Keys while attached to a terminal: each answers at once, also the unknown ones. */
export function bindKeys(context: KeyContext): void {
  const input = process.stdin;
  if (!canReadKeys()) return;
  input.setRawMode(true);
  input.setEncoding("utf8");
  input.on("data", (text: string) => {
    try {
      for (const key of text) press(key, context);
    } catch (error) {
      // The masters end with this process: what one key asked for may fail, on a full disk for one.
      context.out.print(bad(context.out.style, (error as Error).message));
    }
  });
  process.on("exit", () => input.setRawMode(false));
}

export function press(key: string, context: KeyContext): void {
  const { out, supervisor } = context;
  if (key === "\u0003") {
    // Windows ends the process at once when it is sent a signal, without its handlers.
    process.emit("SIGINT");
    return;
  }
  if (key === "\r" || key === "\n") return;
  if (/^[1-5]$/.test(key)) return toggle(Number(key), context);
  switch (key) {
    case "k":
      return killLeader(context);
    case "r":
      return rolling(context);
    case "l":
      return nextFilter(context);
    case "o":
      return openDashboard(context);
    case "c":
      return void process.stdout.write("\u001b[2J\u001b[3J\u001b[H");
    case "q":
      return context.quit();
    case "h":
      return out.print(HELP);
    default:
      out.print(warn(out.style, `no key ${JSON.stringify(key)}: press h for help (${supervisor.running.length} masters run)`));
  }
}

function openDashboard({ out, plan }: KeyContext): void {
  const link = dashboardLink(plan.dataDir);
  if (link === undefined) return out.print(warn(out.style, "this cluster has no dashboard"));
  out.print(ok(out.style, link));
  // A full disk must not end the cluster that this process supervises.
  openInBrowser(link, plan.dataDir).catch((error: Error) => out.print(warn(out.style, `cannot open the browser: ${error.message}`)));
}

function killLeader({ out, supervisor }: KeyContext): void {
  const { name } = supervisor.leader;
  if (name === "" || !supervisor.running.includes(name)) return out.print(warn(out.style, "nobody leads now"));
  out.print(bad(out.style, `killing ${name}, the leader`));
  supervisor.kill(name, "SIGKILL");
}

function toggle(number: number, { out, supervisor }: KeyContext): void {
  const name = supervisor.cluster.masters[number - 1]?.name;
  if (name === undefined) return out.print(warn(out.style, `there is no member ${number}`));
  if (!supervisor.running.includes(name))
    return void supervisor.start([name]).catch((error: Error) => out.print(bad(out.style, error.message)));
  out.print(bad(out.style, `killing ${name}`));
  supervisor.kill(name, "SIGKILL");
}

function rolling({ out, plan }: KeyContext): void {
  out.print(ok(out.style, "rolling restart"));
  import("../verbs/restart.ts")
    .then(({ restart }) => restart([], { rolling: true, dataDir: plan.dataDir }, out))
    .catch((error: unknown) => out.print(bad(out.style, String(error))));
}

function nextFilter({ out, report, supervisor }: KeyContext): void {
  const names = supervisor.cluster.masters.map((m) => m.name);
  const at = report.filter === undefined ? -1 : names.indexOf(report.filter);
  report.filter = names[at + 1];
  out.print(ok(out.style, report.filter === undefined ? "logs of all masters" : `logs of ${report.filter}`));
}
