import { type Finding, isPlanKind, type Plan } from "../../../faults/search/index.js";

// Gives the alarms of `trimast try` a stable form. An alarm (a `Finding`) is a failure that the controller under test
// showed in a plan, which is one fault scenario. Its symptoms are one-line descriptions without anything that varies
// between runs. They are used to group alarms by cause, and to match the user's file of accepted alarms.

const splitWords = (text: string): readonly string[] => text.trim().split(/\s+/);

/** A word may vary between runs if it has a digit, or a suffix like those of generated names. */
const mayVary = (text: string): boolean => /\d|-[bcdfghj-np-tv-xz]{5}\b/.test(text);

/** Masks revisions, times and random names. Resource names are kept although many have a digit, as in `k8s.io`. */
export function maskVarying(line: string): string {
  const masked = splitWords(line).map((word, at, words) => {
    const hasResource = /^[a-z]/.test(word) && (word.includes("/") || words[at - 1] === "of");
    return word.split("/").map((part, i) => (mayVary(part) && !(hasResource && i === 0) ? "*" : part));
  });
  return masked.map((parts) => parts.join("/")).join(" ");
}

/**
 * Returns a finding's first line without the parts that differ between plans with the same cause. Steps keep their number, since many
 * begin alike.
 */
function summarizeStably({ kind, text }: Finding): string {
  const [line = ""] = text.split("\n");
  if (kind === "invariant") return text.split(" at revision ")[0] ?? "";
  if (kind === "step") return line.replace(/^step /, "");
  return kind === "check" || kind === "died" ? line : maskVarying(line);
}

/** Describes a finding in strings that are the same in every run. */
export function listSymptoms(finding: Finding): readonly string[] {
  const { kind, differences } = finding;
  // Treat "deaf" as "state": whether the program has reacted at all can depend on timing.
  const alarm = kind === "deaf" ? "state" : kind;
  const symptoms = differences.map(({ object, path, isMissing }) => {
    if (kind === "deleted") return `${alarm} ${object} ${path}`;
    return `${alarm} ${object} ${path || (isMissing ? "(missing)" : "(surplus)")}`;
  });
  return [...new Set(symptoms.length > 0 ? symptoms : [`${kind} ${summarizeStably(finding)}`])]
    .map((one) => splitWords(one).join(" "))
    .sort();
}

/** Returns a key that is equal for findings that can share one confirmation. Crashes and failed commands differ only in their output. */
export function toCauseKey(finding: Finding): string {
  const output = finding.text.split("\n").filter((line) => line.startsWith("| "));
  return [...listSymptoms(finding), ...output.map(maskVarying)].join("\n");
}

type PlayedPlan = Pick<Plan, "kind" | "actions">;

/** Returns the target of the plan's last fault, or else the step of its first action. */
function describeFaultTarget({ actions }: PlayedPlan): string {
  const { verb, target, name, subresource } = actions.findLast((action) => "fault" in action)?.fault ?? {};
  const targetText = splitWords(`${verb ?? ""} ${[target, name, subresource].filter(Boolean).join("/")}`).join(" ");
  const [first = { before: 0 }] = actions;
  return targetText || `step ${"before" in first ? first.before : first.after}`;
}

/** An exit and a failed check name no object, so the fault's target is added. Otherwise accepting one of them would accept all. */
const symptomsWithTarget = (plan: PlayedPlan, finding: Finding): readonly string[] =>
  listSymptoms(finding).map((symptom) =>
    finding.kind === "died" || finding.kind === "check" ? `${symptom} (at ${describeFaultTarget(plan)})` : symptom,
  );

/** Returns the lines that would accept this alarm in a file of accepted alarms. */
export const alarmLines = (plan: PlayedPlan, finding: Finding): readonly string[] =>
  symptomsWithTarget(plan, finding).map((symptom) => `${plan.kind} ${symptom}`);

/** A file of alarms that do not fail the search. Each line is a fault or `*`, and a symptom. */
export class AcceptedAlarms {
  readonly #lines = new Set<string>();
  readonly #used = new Set<string>();

  /** Throws a SyntaxError for a malformed line. */
  constructor(text = "") {
    for (const [i, words] of text.split("\n").map(splitWords).entries()) {
      const [fault = ""] = words;
      if (fault === "" || fault.startsWith("#")) continue;
      if (words.length < 3 || !(fault === "*" || isPlanKind(fault)))
        throw new SyntaxError(`line ${i + 1} is not FAULT ALARM WHAT: copy lines from the alarms.txt of a search`);
      this.#lines.add(words.join(" "));
    }
  }
  /** Returns whether all symptoms of the alarm are listed, and marks the matching lines as used. */
  accept(plan: PlayedPlan, finding: Finding): boolean {
    const matches = symptomsWithTarget(plan, finding).map((symptom) =>
      [`${plan.kind} ${symptom}`, `* ${symptom}`].filter((line) => this.#lines.has(line)),
    );
    for (const line of matches.flat()) this.#used.add(line);
    return matches.every((lines) => lines.length > 0);
  }
  get unused(): readonly string[] {
    return [...this.#lines].filter((line) => !this.#used.has(line));
  }
}
