import { toHtml } from "hast-util-to-html";
import { type Child, h } from "hastscript";
import { formatVictims, toFlagName } from "../../faults/chaos/index.ts";
import { formatService } from "../../faults/findings/index.ts";
import { type JudgedFinding, type JudgedGap, QUESTIONS } from "../../faults/verdict/index.ts";
import { shellQuote } from "../hints.ts";
import type { ChaosResult } from "./result.ts";
import { drawTimeline, type Period } from "./timeline.ts";
import {
  CELL_WORDS,
  FAULT_COLUMNS,
  formatFacts,
  formatFaultsOf,
  formatFinding,
  formatHeadline,
  formatTotals,
  isPrinted,
  listFaultRows,
  listNotes,
  listOpenCells,
  listReplayCommands,
} from "./wording.ts";

// Formats a chaos run as one page. It has no script and loads nothing, and its policy forbids both, because clients choose many of its texts.

/** Faults with findings get a timeline of their own first. */
const DETAILED_FAULTS_MAX = 40;
const DETAIL_MARGIN_MS = 2_000;

const STYLE = `
:root { color-scheme: light dark; --ink: light-dark(#1c2430, #e3e8ef); --dim: light-dark(#566174, #9aa6b8); --rule: light-dark(#d9dee6, #364152);
  --paper: light-dark(#fff, #141a23); --band: light-dark(#eef1f6, #202936); --ok: light-dark(#1a7f55, #4cc38a); --bad: light-dark(#c62f3e, #ff7b86);
  --warn: light-dark(#9a6200, #e8b04a); --lead: light-dark(#2f5fc6, #7ba4ff); }
body { font: 15px/1.5 system-ui, sans-serif; color: var(--ink); background: var(--paper); max-width: 1120px; margin: 24px auto; padding: 0 16px; }
h1 { font-size: 22px; margin: 0; } h2 { font-size: 17px; margin: 24px 0 8px; } p { margin: 4px 0; } a { color: var(--lead); }
code, pre { font: 13px/1.4 ui-monospace, monospace; white-space: pre-wrap; overflow-wrap: anywhere; }
pre { background: var(--band); padding: 6px 10px; margin: 4px 0; border-radius: 4px; }
table { border-collapse: collapse; width: 100%; } th, td { text-align: left; padding: 3px 14px 3px 0; border-bottom: 1px solid var(--rule); }
th, .dim { color: var(--dim); font-weight: 400; } li { margin-bottom: 12px; overflow-wrap: anywhere; } summary { cursor: pointer; }
svg { display: block; width: 100%; margin-top: 8px; font-size: 12px; } text { fill: var(--ink); } .tick { fill: var(--dim); font-size: 11px; }
.end { text-anchor: end; } .middle, .number { text-anchor: middle; } .number { fill: var(--paper); font-weight: 600; }
.rule, .grid { stroke: var(--rule); } .grid { stroke-dasharray: 2 4; } .band { fill: var(--band); }
.answered, .passed { fill: var(--ok); color: var(--ok); } .slow, .warning { fill: var(--warn); color: var(--warn); }
.failed, .failure, .harmed { fill: var(--bad); color: var(--bad); } .cancelled, .waiting { fill: light-dark(#8b3fc7, #cf9bff); color: light-dark(#8b3fc7, #cf9bff); }
.unconnected { fill: var(--dim); color: var(--dim); } .leader { fill: var(--lead); color: var(--lead); } .follower { fill: var(--rule); }
.legend { font-size: 13px; } .legend span { margin-right: 14px; white-space: nowrap; }`;

const LEGEND = [
  ["answered", "answered"],
  ["slow", "answered slowly"],
  ["failed", "failed, or under a fault"],
  ["cancelled", "given up or still waiting"],
  ["unconnected", "no connection"],
  ["leader", "leader"],
] as const;

type Markup = ReturnType<typeof h> | string | null;

const element = (name: string, content: Child, kind?: string): ReturnType<typeof h> => h(name, { class: kind }, content);
const section = (title: string, parts: readonly Markup[]): readonly Markup[] =>
  parts.length === 0 ? [] : [element("h2", title), ...parts];

function formatHeader(result: ChaosResult): readonly Markup[] {
  const { report, command, verdict } = result;
  return [
    element("h1", ["trimast run --chaos: ", element("span", formatHeadline(result), verdict.outcome === "passed" ? "passed" : "failure")]),
    element("p", element("code", command.map((word) => shellQuote(word)).join(" "))),
    element("p", `${formatFacts(report)}; ${formatTotals(report)}.`, "dim"),
  ];
}

/** The findings keep their numbers across the sections, because the timeline shows those. */
function listFindings({ verdict, report }: ChaosResult, isListed: (finding: JudgedFinding) => boolean): readonly Markup[] {
  const toItem = (finding: JudgedFinding, index: number): Markup => {
    const [kind = "", ...rest] = formatFinding(finding).split(": ");
    const { fails, level, answeredBy } = finding;
    const allowed = answeredBy ? ` (answered by ${answeredBy})` : !fails && level === "failure" ? " (allowed)" : "";
    const when = finding.faults.length === 0 ? "" : `Found after fault ${formatFaultsOf(finding, report)}. `;
    return h("li", { id: `finding-${index + 1}`, value: index + 1 }, [
      element("strong", `${kind}${allowed}`, fails ? "failure" : "warning"),
      `: ${rest.join(": ")}`,
      finding.details ? element("pre", finding.details) : null,
      element("p", `${when}Fix: ${finding.fix}.`, "dim"),
    ]);
  };
  const items = verdict.findings.flatMap((finding, i) => (isListed(finding) ? [toItem(finding, i)] : []));
  return items.length === 0 ? [] : [element("ol", items)];
}

const formatGap = ({ text, fix, details, isRequired }: JudgedGap): Markup =>
  element("div", [
    element("p", `${text}.${fix === undefined ? "" : ` Fix: ${fix}.`}`, isRequired ? "warning" : "dim"),
    details ? element("pre", details) : null,
  ]);

function formatTable(result: ChaosResult): readonly Markup[] {
  const rows = listFaultRows(result).map((row) =>
    h(
      "tr",
      {},
      row.map((cell) => element("td", cell, cell === "FAILED" ? "failure" : undefined)),
    ),
  );
  const head = h(
    "tr",
    {},
    FAULT_COLUMNS.map((column) => element("th", column)),
  );
  return rows.length === 0 ? [] : [element("table", [head, ...rows]), ...listOpenCells(result).map((text) => element("p", text, "dim"))];
}

/** Each cell has the answers to the three questions. */
function formatServices({ report, verdict: { account } }: ChaosResult): readonly Markup[] {
  const names = [...new Set(account.flatMap((rows) => Object.keys(rows)))];
  const rows = report.faults.map(({ name }, i) => {
    const cells = names.map((service) =>
      QUESTIONS.map((question) => CELL_WORDS[account[i]?.[service]?.[question].state ?? "not applicable"]).join(" / "),
    );
    return h(
      "tr",
      {},
      [`${i + 1} ${toFlagName(name)}`, ...cells].map((cell) => element("td", cell, cell.includes("FAILED") ? "failure" : undefined)),
    );
  });
  const head = h(
    "tr",
    {},
    [QUESTIONS.join(" / "), ...names.map(formatService)].map((name) => element("th", name)),
  );
  return names.length < 2 ? [] : [element("table", [head, ...rows])];
}

/** Returns the result as far as it concerns one job's cluster. The other findings keep their numbers, but have no place on its timeline. */
function narrowTo(job: ChaosResult["report"], result: ChaosResult): ChaosResult {
  const isOwn = (index: number): boolean => job.faults.some((fault) => fault === result.report.faults[index]);
  const hide = ({ atMs: _atMs, ...finding }: JudgedFinding): JudgedFinding => finding;
  const findings = result.verdict.findings.map((finding) =>
    result.jobs.length === 1 || finding.faults.some(isOwn) ? finding : hide(finding),
  );
  return { ...result, report: job, verdict: { ...result.verdict, findings } };
}

const drawTimelines = (result: ChaosResult) =>
  result.jobs.flatMap((job, i) => [
    element("h2", result.jobs.length === 1 ? "Timeline" : `Timeline of job ${i + 1}`),
    drawTimeline(narrowTo(job, result), { fromMs: job.startMs, toMs: job.endMs }),
  ]);

function listRaftEvents({ raft, startMs }: ChaosResult["report"], { fromMs, toMs }: Period): readonly Markup[] {
  const lines = raft.story.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
  return lines.length === 0
    ? []
    : [
        element(
          "ul",
          lines.map(({ atMs, text }) => element("li", `${((atMs - startMs) / 1_000).toFixed(2)} s: ${text}`)),
        ),
      ];
}

function listDetails(result: ChaosResult): readonly Markup[] {
  const { faults, relay, startMs, endMs } = result.report;
  const hasFinding = (index: number): boolean => result.verdict.findings.some((finding) => finding.faults.includes(index));
  const shown = [...faults.keys()].sort((a, b) => Number(hasFinding(b)) - Number(hasFinding(a))).slice(0, DETAILED_FAULTS_MAX);
  return faults.flatMap((fault, i) => {
    if (!shown.includes(i)) return [];
    const servedMs = fault.startMs + (relay.byFault[i]?.servedAgainMs ?? 0);
    const lastMs = Math.max(fault.healedMs, Number.isFinite(servedMs) ? servedMs : 0);
    const period = { fromMs: Math.max(startMs, fault.startMs - DETAIL_MARGIN_MS), toMs: Math.min(endMs, lastMs + DETAIL_MARGIN_MS) };
    const title = element("summary", [`${i + 1}.`, toFlagName(fault.name), formatVictims(fault)].join(" "));
    const job = result.jobs.find((each) => each.faults.includes(fault)) ?? result.report;
    return h(
      "details",
      {},
      title,
      drawTimeline(narrowTo(job, result), period),
      ...listRaftEvents(job, period),
      element("pre", result.replayCommand(i)),
    );
  });
}

export function toChaosHtml(result: ChaosResult): string {
  const { report } = result;
  const legend = LEGEND.flatMap(([kind, meaning]) => [element("span", [element("b", "■", kind), ` ${meaning}`]), " "]);
  const howToRead = "A call lies higher the longer it waited. Quick calls share one mark for each second. Point at a mark for its details.";
  const head = element("head", [
    h("meta", { charset: "utf-8" }),
    h("meta", { name: "viewport", content: "width=device-width" }),
    h("meta", { "http-equiv": "Content-Security-Policy", content: "default-src 'none'; style-src 'unsafe-inline'" }),
    element("title", `trimast run --chaos ${report.seed}`),
    element("style", STYLE),
  ]);
  const main = element("main", [
    ...formatHeader(result),
    ...section("Failures", [
      ...listFindings(result, ({ fails }) => fails),
      ...listReplayCommands(result).map((command) => element("pre", command)),
    ]),
    ...section("Not judged", result.verdict.gaps.map(formatGap)),
    ...section("Warnings", [
      ...listFindings(result, (finding) => !finding.fails && isPrinted(finding)),
      ...listNotes(report).map((text) => element("p", text)),
    ]),
    ...section(
      "Observations",
      listFindings(result, (finding) => !isPrinted(finding)),
    ),
    ...drawTimelines(result),
    element("p", [...legend, h("br"), howToRead], "legend dim"),
    ...section("Faults", formatTable(result)),
    ...section("Services", formatServices(result)),
    ...section("Each fault", listDetails(result)),
  ]);
  return `<!doctype html>\n${toHtml(h("html", { lang: "en" }, head, element("body", main)))}\n`;
}
