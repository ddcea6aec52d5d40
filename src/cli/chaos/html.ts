import { toHtml } from "hast-util-to-html";
import { type Child, h } from "hastscript";
import { listUntriedFaults, toFlagName } from "../../faults/chaos/index.js";
import { formatShortDuration } from "../../faults/table/index.js";
import { pluralize } from "../../lib/base/words/index.js";
import { shellQuote } from "../hints.js";
import { EXPERIENCE_COLUMNS, listExperienceRows } from "./experience.js";
import type { ReportedFinding } from "./findings.js";
import { listProblems } from "./json.js";
import { formatClient } from "./report.js";
import { type ChaosResult, findFailedCheck } from "./result.js";
import { drawTimeline } from "./timeline.js";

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
  ["failed", "failed, or a master under a fault"],
  ["cancelled", "given up or still waiting"],
  ["unconnected", "no connection"],
  ["leader", "leader"],
] as const;

type Markup = ReturnType<typeof h> | string | null;

const element = (name: string, content: Child, kind?: string): ReturnType<typeof h> => h(name, { class: kind }, content);
const section = (title: string, parts: readonly Markup[]): readonly Markup[] =>
  parts.length === 0 ? [] : [element("h2", title), ...parts];

function formatHeader({ report, command, exitCode }: ChaosResult): readonly Markup[] {
  const { faults, relay, client, audit, seed, startMs, endMs } = report;
  const facts = `${pluralize(faults.length, "fault")} and ${pluralize(relay.callCount, "call")} in ${formatShortDuration(endMs - startMs)}, with seed ${seed}.`;
  const losses =
    audit.lost > 0
      ? `At least ${pluralize(audit.lost, "acknowledged write")} lost.`
      : `No loss was found among ${pluralize(client.writes, "acknowledged write")}.`;
  const verdict = element("span", exitCode === 0 ? "passed" : `exit code ${exitCode}`, exitCode === 0 ? "passed" : "failure");
  return [
    element("h1", ["trimast run --chaos: ", verdict]),
    element("p", element("code", command.map((word) => shellQuote(word)).join(" "))),
    element("p", `${facts} ${losses}`, "dim"),
  ];
}

function formatFinding(
  result: ChaosResult,
  { kind, level, fails, client, text, count, fix, fault }: ReportedFinding,
  index: number,
): Markup {
  const times = count > 1 ? ` (${count} times)` : "";
  const title = element("strong", fails ? `${kind} (fails the run)` : kind, fails ? "failure" : level);
  const advice = fix === undefined ? null : element("p", `Fix: ${fix}.`);
  return h(
    "li",
    { id: `finding-${index + 1}` },
    title,
    `: ${formatClient(client)} ${text}${times}`,
    advice,
    element("pre", result.replayCommand(fault)),
  );
}

function listFindings(result: ChaosResult): readonly Markup[] {
  const end = result.report.application?.end;
  const items = result.findings.map((finding, i) => formatFinding(result, finding, i));
  const list = items.length === 0 ? [] : [element("ol", items)];
  if (end === undefined || !("text" in end)) return list;
  const title = element("strong", end.kind === "failed" ? `${end.text} after ${end.fault}` : `no verdict: ${end.text}`, "failure");
  const blocks = [end.output, result.replayCommand(findFailedCheck(result.report))].filter(Boolean).map((block) => element("pre", block));
  return [element("p", title), ...blocks, ...list];
}

function formatTable({ report }: ChaosResult): readonly Markup[] {
  const formatRow = (cells: readonly string[], name: "th" | "td"): Markup =>
    element(
      "tr",
      cells.map((cell) => element(name, cell)),
    );
  const rows = listExperienceRows(report).map((row) => formatRow(row, "td"));
  return rows.length === 0 || report.relay.callCount === 0 ? [] : [element("table", [formatRow(EXPERIENCE_COLUMNS, "th"), ...rows])];
}

function listDetails(result: ChaosResult): readonly Markup[] {
  const { faults, relay, startMs, endMs } = result.report;
  const hasFinding = (index: number): boolean => result.findings.some(({ fault }) => fault === index);
  const shown = [...faults.keys()].sort((a, b) => Number(hasFinding(b)) - Number(hasFinding(a))).slice(0, DETAILED_FAULTS_MAX);
  return faults.flatMap((fault, i) => {
    if (!shown.includes(i)) return [];
    const servedMs = fault.startMs + (relay.byFault[i]?.servedAgainMs ?? 0);
    const lastMs = Math.max(fault.healedMs, Number.isFinite(servedMs) ? servedMs : 0);
    const period = { fromMs: Math.max(startMs, fault.startMs - DETAIL_MARGIN_MS), toMs: Math.min(endMs, lastMs + DETAIL_MARGIN_MS) };
    const title = element("summary", [`${i + 1}.`, toFlagName(fault.name), fault.victims.join(",")].join(" "));
    return h("details", {}, title, drawTimeline(result, period), element("pre", result.replayCommand(i)));
  });
}

export function toChaosHtml(result: ChaosResult): string {
  const { report } = result;
  const untried = listUntriedFaults(report).filter(({ name }) => report.faultNames.includes(name));
  const gaps = [...listProblems(report), ...untried.map(({ name, why }) => `not tried: ${name} (${why})`)];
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
    drawTimeline(result, { fromMs: report.startMs, toMs: report.endMs }),
    element("p", [...legend, h("br"), howToRead], "legend dim"),
    ...section("Findings", listFindings(result)),
    ...section("What the client went through", formatTable(result)),
    ...section(
      "Not judged",
      gaps.map((text) => element("p", text)),
    ),
    ...section("Each fault", listDetails(result)),
  ]);
  return `<!doctype html>\n${toHtml(h("html", { lang: "en" }, head, element("body", main)))}\n`;
}
