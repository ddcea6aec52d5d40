import { type Difference, type Finding, type FindingKind, isPlanKind, type Plan, WHOLE_OBJECT } from "../../../faults/search/index.ts";
import { toOneLine } from "../../../lib/base/index.ts";

// `trimast try` tests a controller by injecting faults. This file describes each failure that it finds (a `Finding`) in
// one-line symptoms that are identical in every run. Symptoms are used to group findings by cause, and to match them
// against the file that the user passes with `--accept`. That file lists accepted findings, which do not fail the test.
//
// A symptom starts with the kind of the finding. For example, "state pods/default/web status.phase" says that this field ended up
// different than in the runs without faults.

const splitWords = (text: string): readonly string[] => text.trim().split(/\s+/);
/** Symptoms quote keys that the program has chosen, and users print the file that lists them. */
const collapseWhitespace = (text: string): string => toOneLine(splitWords(text).join(" "));

/** A word may vary between runs if it has a digit, or a suffix like those of generated names. */
const mayVary = (text: string): boolean => /\d|-[bcdfghj-np-tv-xz]{5}\b/.test(text);
const maskIfVarying = (text: string): string => (mayVary(text) ? "*" : text);

/** Replaces revisions, times and random names with `*`. Resource names are kept, although many contain a digit (`k8s.io`). */
export function maskVarying(line: string): string {
  const masked = splitWords(line).map((word, index, words) => {
    // A resource name appears before a slash ("leases.k8s.io/lock") or after "of" ("its watch of leases.k8s.io").
    const startsWithResource = /^[a-z]/.test(word) && (word.includes("/") || words[index - 1] === "of");
    const [first = "", ...rest] = word.split("/");
    return [startsWithResource ? first : maskIfVarying(first), ...rest.map(maskIfVarying)].join("/");
  });
  return masked.join(" ");
}

/** Returns a finding's first line without the details that vary between runs. */
function summarizeStably({ kind, text }: Finding): string {
  const [line = ""] = text.split("\n");
  if (kind === "invariant") return text.split(" at revision ")[0] ?? "";
  // The line starts with "step N". The caller adds the word "step" again. N is not masked, because it tells similar steps apart.
  if (kind === "step") return line.replace(/^step /, "");
  // The messages for a failed `--check` command and for a controller exit contain nothing that varies.
  return kind === "check" || kind === "died" ? line : maskVarying(line);
}

/** Depending on timing, the same bug shows as a controller that misses changes ("deaf") or as a wrong state, so both count as one kind. */
export const normalizeFindingKind = (kind: FindingKind): FindingKind => (kind === "deaf" ? "state" : kind);

function describeDifference(kind: FindingKind, { object, path, isMissing }: Difference): string {
  if (path !== WHOLE_OBJECT) return `${object} ${path}`;
  // A "deleted" finding means that the controller deleted the object too often. The object need not be missing or surplus in the end.
  if (kind === "deleted") return object;
  return `${object} ${isMissing ? "(missing)" : "(surplus)"}`;
}

/** Describes a finding in strings that are the same in every run. */
export function listSymptoms(finding: Finding): readonly string[] {
  const { kind, differences } = finding;
  const symptoms =
    differences.length > 0
      ? differences.map((difference) => `${normalizeFindingKind(kind)} ${describeDifference(kind, difference)}`)
      : [`${kind} ${summarizeStably(finding)}`];
  return [...new Set(symptoms)].map(collapseWhitespace).sort();
}

/**
 * Returns a key that is equal for findings with the same likely cause. It includes the quoted process output (lines that
 * start with "| "), because nothing else distinguishes one crash or failed command from another.
 */
export function toCauseKey(finding: Finding): string {
  const output = finding.text.split("\n").filter((line) => line.startsWith("| "));
  return [...listSymptoms(finding), ...output.map(maskVarying)].join("\n");
}

/** The kind of fault that a run tested, and the actions that injected it. */
type ExecutedPlan = Pick<Plan, "kind" | "actions">;

/** Returns the target of the plan's last fault, or else the step of its first action. */
function describeFaultTarget({ actions }: ExecutedPlan): string {
  const { verb, target, name, subresource } = actions.findLast((action) => "fault" in action)?.fault ?? {};
  const request = collapseWhitespace(`${verb ?? ""} ${[target, name, subresource].filter(Boolean).join("/")}`);
  if (request !== "") return request;

  const [firstAction = { before: 0 }] = actions;
  const stepNumber = "before" in firstAction ? firstAction.before : firstAction.after;
  return `step ${stepNumber}`;
}

/**
 * Appends the fault's target to the symptoms of a controller exit or a failed check. These symptoms mention no object,
 * so a single line in the `--accept` file would otherwise match the same symptom wherever the fault was injected.
 */
const symptomsWithTarget = (plan: ExecutedPlan, finding: Finding): readonly string[] =>
  listSymptoms(finding).map((symptom) =>
    finding.kind === "died" || finding.kind === "check" ? `${symptom} (at ${describeFaultTarget(plan)})` : symptom,
  );

/** Returns the lines that the user must add to the `--accept` file to accept this finding. */
export const toAcceptFileLines = (plan: ExecutedPlan, finding: Finding): readonly string[] =>
  symptomsWithTarget(plan, finding).map((symptom) => `${plan.kind} ${symptom}`);

/** The contents of the `--accept` file. Each line is a fault kind (or `*` for any), followed by a symptom. */
export class AcceptedFindings {
  readonly #lines = new Set<string>();
  readonly #used = new Set<string>();

  /** Throws a SyntaxError for a malformed line. */
  constructor(text = "") {
    for (const [i, words] of text.split("\n").map(splitWords).entries()) {
      const [fault = ""] = words;
      if (fault === "" || fault.startsWith("#")) continue;
      if (words.length < 3 || !(fault === "*" || isPlanKind(fault)))
        throw new SyntaxError(
          `line ${i + 1} must have the form <fault kind or *> <finding kind> <details>: ` +
            "copy lines from the alarms.txt file that trimast try writes when it fails",
        );
      this.#lines.add(toOneLine(words.join(" ")));
    }
  }

  /** Returns whether all symptoms of the finding are listed, and marks the matching lines as used. */
  accept(plan: ExecutedPlan, finding: Finding): boolean {
    const matches = symptomsWithTarget(plan, finding).map((symptom) =>
      [`${plan.kind} ${symptom}`, `* ${symptom}`].filter((line) => this.#lines.has(line)),
    );
    for (const line of matches.flat()) this.#used.add(line);
    return matches.every((lines) => lines.length > 0);
  }

  /** Returns the lines that have not matched any finding. */
  get unusedLines(): readonly string[] {
    return [...this.#lines].filter((line) => !this.#used.has(line));
  }
}
