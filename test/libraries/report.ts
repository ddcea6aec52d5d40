import type { Change, WatcherRecord } from "./record.ts";
import type { Subject } from "./subjects.ts";

const PHRASES = {
  skipped: /^skipped (\d+) /,
  deaf: /^never reopened (?:.*\((\d+) watches)?/,
  "would skip": /^gave no revision /,
  "not judged": /^(?:may have missed events at )?(\d+) ends? of /,
  repeated: /^got (\d+) /,
} as const;
type Kind = keyof typeof PHRASES;

/** One line about a watch in the report of `run --chaos`. */
export interface Finding {
  readonly scope: string;
  readonly kind: Kind;
  /** The number of events, or of watches if the kind is "deaf" or "not judged". */
  readonly count: number;
  readonly resumptions: number;
  readonly firstRevision: number | undefined;
  readonly text: string;
}

interface Texts {
  readonly findings: readonly { readonly text: string }[];
  readonly notJudged: readonly { readonly text: string }[];
}

/** Parses the report's sentences, so that the check also covers the figures in them. */
export function parseFindings({ findings, notJudged }: Texts): readonly Finding[] {
  return [...findings, ...notJudged].flatMap(({ text }) => {
    const [, namespace, prefix] = /watch of (?:configmaps \((\S+)\)|(\S+)\*)/.exec(text) ?? [];
    const kind = (Object.keys(PHRASES) as Kind[]).find((name) => PHRASES[name].test(text));
    if (kind === undefined || (namespace ?? prefix) === undefined) return [];
    const revision = / at revision (\d+)/.exec(text)?.[1];
    const count = Number(PHRASES[kind].exec(text)?.[1] ?? 1);
    const resumptions = Number(/ in (\d+) resumption/.exec(text)?.[1] ?? count);
    return {
      scope: (namespace ?? prefix) as string,
      kind,
      count,
      resumptions,
      firstRevision: revision ? Number(revision) : undefined,
      text,
    };
  });
}

/** A watch without a resourceVersion starts with the current state, which makes up for every missed change except a deletion. */
export const lostChanges = ({ bug }: Subject, changes: readonly Change[]): readonly Change[] =>
  changes.filter(({ kind }) => bug !== "loses deletions" || kind === "delete");

/** Compares the findings about one scope with what its watchers received. */
function compareScope(subject: Subject, records: readonly WatcherRecord[], findings: readonly Finding[]): readonly string[] {
  const skipped = records.flatMap((record) => lostChanges(subject, record.skipped));
  const missing = [...skipped, ...records.flatMap((record) => lostChanges(subject, record.pending))];
  const isDeaf = records.some((record) => record.isDeaf);
  const isTrue = ({ kind, count, firstRevision }: Finding): boolean => {
    const isMissing = missing.some(({ revision }) => revision === firstRevision);
    return kind === "skipped" ? isMissing && count <= missing.length : kind !== "deaf" || (isMissing && isDeaf);
  };
  const countResumptions = (...kinds: readonly Kind[]): number =>
    findings.reduce((sum, { kind, resumptions }) => sum + (kinds.includes(kind) ? resumptions : 0), 0);
  const wrong = findings.filter((finding) => !isTrue(finding)).map(({ text }) => `false report: ${text}`);
  // The initial events of a watch without a resourceVersion split one gap into several, so at most one gap is counted.
  const holes = subject.bug === "loses deletions" ? Math.min(skipped.length, 1) : records.reduce((sum, record) => sum + record.holes, 0);
  if (holes > countResumptions("skipped", "would skip", "not judged"))
    wrong.push(
      `not reported in full: it skipped ${skipped.length} events in ${holes} places, the first at revision ${skipped[0]?.revision}`,
    );
  if (records.filter((record) => record.isDeaf).length > countResumptions("deaf", "not judged"))
    wrong.push("not reported: it did not catch up");
  return wrong;
}

/** Returns each false finding about a client, and each loss of events that the report misses. */
export function findDisagreements(subject: Subject, records: readonly WatcherRecord[], findings: readonly Finding[]): readonly string[] {
  return [...new Set(records.map(({ scope }) => scope))].flatMap((scope) => {
    const isOfScope = (item: { readonly scope: string }): boolean => item.scope === scope;
    return compareScope(subject, records.filter(isOfScope), findings.filter(isOfScope)).map((text) => `${scope}: ${text}`);
  });
}
