import { adviceFor, type FindingKind, formatClient, type Gap, rowOf, toKindFlag } from "../findings/index.ts";
import { type AccountRow, hasSource, isJudged } from "./account.ts";
import { type Evidence, type FaultEvidence, type Policy, SOURCES, type SourceName } from "./evidence.ts";

// Lists what a run had to judge in order to pass, and did not: each source of evidence, each thing that the user named, and any fault at all.

const RUN_LONGER = "keep the command busy for longer, or add --until-covered";
/** With `--faults none`, only the command injects faults, and `--until-covered` is refused. */
const INJECT_MORE = "let the command inject a fault, such as trimast kill used, and go on for a while after it";

const EMPTY_SOURCES: Readonly<Record<SourceName, Gap>> = {
  relay: { text: "no call passed the relay", fix: "connect to the addresses in ETCD_ENDPOINTS or KUBECONFIG" },
  journals: {
    text: "the cluster saw no requests from the command",
    fix: 'use KUBECONFIG or ETCD_ENDPOINTS (etcdctl --endpoints "$ETCD_ENDPOINTS"; a plain gRPC client must remove http://)',
  },
  history: { text: "the history was never read" },
};

type Play = FaultEvidence & { readonly row: AccountRow };
interface Run {
  readonly evidence: Evidence;
  readonly plays: readonly Play[];
}

/** The user's own check can answer for a fault whose own question stays open. */
const isPlayJudged = ({ row, question }: Play): boolean => isJudged(row[question]) || isJudged(row.checks);

function listMissingSources(evidence: Evidence): readonly Gap[] {
  const problems = SOURCES.flatMap((name) => evidence.sources[name].problems);
  // An empty source is explained by another one's problem, or by a command that never connected.
  const empty = (["journals", "relay", "history"] as const).find((name) => !hasSource(evidence, name));
  return problems.length > 0 || empty === undefined ? problems : [EMPTY_SOURCES[empty]];
}

/** A fault that does not apply to the command is a gap only if the user named that very fault. */
function findFaultGap(name: string, isNamed: boolean, { evidence, plays }: Run): Gap | undefined {
  const own = plays.filter((play) => play.name === name);
  const coverage = evidence.coverage[name];
  if (coverage === "no target")
    return isNamed
      ? { text: "the command gave it no target", fix: "leave it out of --faults, or let the command use what it aims at" }
      : undefined;
  if (coverage !== "met" && plays.some(({ row }) => row.checks.state === "failed")) return { text: "a failed check ended the run first" };
  if (own.length === 0) return { text: "the command ended first", fix: RUN_LONGER };
  if (coverage !== "met") return { text: "the command ended before it had met every client", fix: RUN_LONGER };
  if (own.some(isPlayJudged)) return undefined;
  const cells = own.map(({ row, question }) => row[question]);
  const open = cells.find(({ state }) => state === "not judged") ?? (isNamed ? cells[0] : undefined);
  return open !== undefined && "why" in open ? { text: open.why, fix: `${RUN_LONGER}, or judge it with --check` } : undefined;
}

function listFaultGaps({ namedFaults, groupedFaults }: Policy, run: Run): readonly Gap[] {
  const byReason = new Map<string, Gap & { readonly names: readonly string[] }>();
  for (const name of new Set([...namedFaults, ...groupedFaults])) {
    const gap = findFaultGap(name, namedFaults.includes(name), run);
    if (gap !== undefined) byReason.set(gap.text, { ...gap, names: [...(byReason.get(gap.text)?.names ?? []), name] });
  }
  return [...byReason.values()].map(({ names, ...gap }) => ({ ...gap, text: `${names.join(", ")}: ${gap.text}` }));
}

function findKindGap(kind: FindingKind, { evidence, plays }: Run): Gap | undefined {
  const { needs, question } = rowOf(kind);
  const canShowIt = ({ name, standsFor = [], watches, row }: Play): boolean =>
    isJudged(row[question]) &&
    (needs === "a resumed watch" ? watches.judged > 0 : (needs?.some((need) => [name, ...standsFor].includes(need)) ?? true));
  if (plays.some(canShowIt) || evidence.findings.some((finding) => finding.kind === kind)) return undefined;
  const fix =
    needs === undefined ? RUN_LONGER : `add ${needs === "a resumed watch" ? "watch-drop" : needs[0]} to --faults, with --until-covered`;
  return { text: `--fail-on ${toKindFlag(kind)}: no fault that can show it was judged`, fix };
}

function findLimitGap({ evidence: { unmeasuredPods, findings }, plays }: Run): Gap | undefined {
  if (unmeasuredPods !== undefined) return { text: `--max-wait: ${unmeasuredPods.text}`, fix: "leave out --max-wait" };
  // The relay cannot see refused connections, so this suspicion is all that remains of such a wait.
  const refused = findings.find(({ kind, level }) => kind === "one endpoint" && level === "warning");
  if (refused?.client !== undefined)
    return {
      text: `--max-wait: the wait of ${formatClient(refused.client)} for a master that was down is unknown`,
      fix: adviceFor(refused),
    };
  return plays.some(({ row }) => isJudged(row.served))
    ? undefined
    : { text: "--max-wait: no wait during a fault was measured", fix: RUN_LONGER };
}

function listCheckGaps({ evidence, plays }: Run): readonly Gap[] {
  return evidence.checks
    .filter((flag) => !plays.some(({ passedChecks, row }) => passedChecks.includes(flag) || row.checks.state === "failed"))
    .map((flag) => ({ text: `${flag} never passed during or after a fault`, fix: `see that it can exit with 0, and ${RUN_LONGER}` }));
}

function findOverallGap({ plays }: Run): Gap | undefined {
  if (plays.length === 0) return { text: "no fault was injected", fix: RUN_LONGER };
  if (!plays.some(isPlayJudged)) return { text: "no reaction to a fault could be judged", fix: RUN_LONGER };
  const hasEndedWatches = plays.some(({ watches }) => watches.ended > 0);
  const hasAnswer = plays.some(({ watches, row }) => watches.judged > 0 || isJudged(row.checks));
  const fix = `${RUN_LONGER}; watchers of the same keys need different users`;
  return hasEndedWatches && !hasAnswer ? { text: "faults ended watches, but none of them could be judged", fix } : undefined;
}

export function listUnmetDemands(evidence: Evidence, account: readonly AccountRow[], policy: Policy): readonly Gap[] {
  // Without a source, nearly every other demand is unmet too, and the advice for those would mislead.
  const missingSources = listMissingSources(evidence);
  if (missingSources.length > 0) return missingSources;
  const run = { evidence, plays: account.flatMap((row, i) => (evidence.faults[i] ? { ...evidence.faults[i], row } : [])) };
  const named = [
    ...listFaultGaps(policy, run),
    ...policy.failOn.flatMap((kind) => findKindGap(kind, run) ?? []),
    ...(policy.hasMaxWait ? [findLimitGap(run) ?? []].flat() : []),
    ...listCheckGaps(run),
  ];
  const gaps = named.length > 0 ? named : [findOverallGap(run) ?? []].flat();
  if (policy.hasOnlyOwnFaults !== true) return gaps;
  return gaps.map((gap) => (gap.fix === undefined ? gap : { ...gap, fix: gap.fix.replace(RUN_LONGER, INJECT_MORE) }));
}
