import { toFlagName } from "../../faults/chaos/index.js";
import { adviceFor, type ClientId, FINDING_KINDS } from "../../faults/findings/index.js";
import type { ChaosReport } from "../../testing/chaos/index.js";
import { CliError } from "../errors.js";
import { toOneLine } from "../try/report.js";
import { CONDUCT_ADVICE, formatFinding, WATCH_ADVICE } from "./report.js";

// Gives all findings of a chaos run one form, and decides by the user's flags which of them fail the run.

export interface ReportedFinding {
  readonly kind: string;
  readonly level: "failure" | "warning";
  readonly client: ClientId;
  readonly text: string;
  readonly count: number;
  readonly fix: string | undefined;
  /** This is undefined if the finding rests on the whole run. */
  readonly atMs: number | undefined;
  /** This is the index of the last fault that had begun by then. */
  readonly fault: number | undefined;
  readonly fails: boolean;
}

/** The kinds are written with hyphens. */
export interface FailurePolicy {
  readonly isStrict: boolean;
  readonly failOn: readonly string[];
  readonly allow: readonly string[];
}

export const toKindFlag = (kind: string): string => kind.toLowerCase().replaceAll(" ", "-");

export const KIND_FLAGS: readonly string[] = [...FINDING_KINDS, ...Object.keys(WATCH_ADVICE), ...Object.keys(CONDUCT_ADVICE)]
  .map(toKindFlag)
  .sort();

function parseKinds(list: string | undefined, flag: "--fail-on" | "--allow"): readonly string[] {
  return (list?.split(",") ?? []).map((text) => {
    const kind = text.trim();
    if (KIND_FLAGS.includes(kind)) return kind;
    if (/^lost-writes?$/.test(kind))
      throw new CliError("TE0002", `${flag} ${kind}: a lost write always fails the run, and cannot be allowed`, { fix: "leave it out" });
    throw new CliError("TE0002", `${flag}: unknown kind of finding ${JSON.stringify(text)}`, { fix: `use any of ${KIND_FLAGS.join(",")}` });
  });
}

export function parsePolicy(flags: { strict?: boolean; failOn?: string; allow?: string; maxWait?: string }): FailurePolicy {
  const named = parseKinds(flags.failOn, "--fail-on");
  const allow = parseKinds(flags.allow, "--allow");
  const failOn = flags.maxWait === undefined ? named : [...named, "long-wait"];
  const both = allow.find((kind) => failOn.includes(kind));
  if (both !== undefined)
    throw new CliError("TE0001", `--allow ${both} contradicts ${named.includes(both) ? "--fail-on" : "--max-wait"}`, {
      fix: "leave one of them out",
    });
  return { isStrict: flags.strict === true, failOn, allow };
}

type Unjudged = Omit<ReportedFinding, "fault" | "fails">;

function collectFindings(report: ChaosReport): readonly Unjudged[] {
  const { findings, misconduct, watches } = report.client;
  const ofClients = findings.map((finding) => ({ ...finding, atMs: finding.atMs, fix: adviceFor(finding) }));
  // Incomplete journals cannot prove anything about a client, but the relay's measurement stands by itself.
  if (report.journalProblem !== undefined) return ofClients.filter(({ kind }) => kind === "long wait");
  const ofWatches = watches.findings.map((finding): Unjudged => {
    const { verdict, watch: client, endedMs: atMs } = finding.example;
    const level = verdict.kind === "skipped" || verdict.kind === "deaf" ? "failure" : "warning";
    const fix = WATCH_ADVICE[verdict.kind];
    return { kind: verdict.kind, level, client, text: formatFinding(finding, report), count: finding.resumptionCount, fix, atMs };
  });
  const ofConduct = misconduct.map((item): Unjudged => ({ ...item, kind: item.rule, level: "failure", fix: CONDUCT_ADVICE[item.rule] }));
  return [...ofClients, ...ofConduct, ...ofWatches];
}

export function listFindings(report: ChaosReport, { isStrict, failOn, allow }: FailurePolicy): readonly ReportedFinding[] {
  return collectFindings(report).map(({ kind, level, client, text, count, fix, atMs }) => {
    const index = report.faults.findLastIndex(({ startMs }) => atMs !== undefined && startMs <= atMs);
    const fails = failOn.includes(toKindFlag(kind)) || (isStrict && level === "failure" && !allow.includes(toKindFlag(kind)));
    return { kind, level, client, text: toOneLine(text), count, fix, atMs, fault: index < 0 ? undefined : index, fails };
  });
}

/** Returns the value of `--faults` that plays this fault alone, on the same victims. */
export function toReplayFault({ name, outcome }: ChaosReport["faults"][number]): string {
  return outcome?.victimsAgain === undefined ? toFlagName(name) : `${toFlagName(name)}@${outcome.victimsAgain}`;
}
