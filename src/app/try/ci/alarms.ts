import { type Finding, isPlanKind, type Plan } from "../../../faults/search/index.js";

const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);

/** The first line of a finding, without the revisions, times and step numbers that differ between plans of one cause. */
function gistOf({ kind, text }: Finding): string {
  const [line = ""] = text.split("\n");
  if (kind === "invariant") return text.split(" at revision ")[0] ?? "";
  if (kind === "step") return line.replace(/^step \d+ /, "");
  if (kind === "check" || kind === "died") return line;
  return wordsOf(line)
    .map((word) => (/\d/.test(word) ? "*" : word))
    .join(" ");
}

/** What is wrong, in words that are the same in every run. Findings with equal symptoms count as one cause. */
export function symptomsOf(finding: Finding): readonly string[] {
  const { kind, differences } = finding;
  // Whether it has reacted at all can depend on timing.
  const alarm = kind === "deaf" ? "state" : kind;
  const places = differences.map(({ object, path, isMissing }) => {
    const count = kind === "deleted" ? "" : isMissing ? "(missing)" : "(surplus)";
    return `${alarm} ${object} ${path || count}`;
  });
  return [...new Set(places.length > 0 ? places : [`${kind} ${gistOf(finding)}`])].map((one) => wordsOf(one).join(" ")).sort();
}

/** The lines that would accept this alarm. */
export const alarmLines = ({ kind }: Pick<Plan, "kind">, finding: Finding): readonly string[] =>
  symptomsOf(finding).map((symptom) => `${kind} ${symptom}`);

/** A file of alarms that do not fail the search. Each line is a fault or `*`, and a symptom. */
export class AcceptedAlarms {
  readonly #lines = new Set<string>();
  readonly #used = new Set<string>();

  /** Throws a SyntaxError. */
  constructor(text = "") {
    for (const [i, words] of text.split("\n").map(wordsOf).entries()) {
      const [fault = ""] = words;
      if (fault === "" || fault.startsWith("#")) continue;
      if (words.length < 3 || !(fault === "*" || isPlanKind(fault)))
        throw new SyntaxError(`line ${i + 1} is not FAULT ALARM WHAT: copy lines from the alarms.txt of a search`);
      this.#lines.add(words.join(" "));
    }
  }
  /** One new symptom makes it a new alarm. */
  accept({ kind }: Pick<Plan, "kind">, finding: Finding): boolean {
    const matches = symptomsOf(finding).map((symptom) => [`${kind} ${symptom}`, `* ${symptom}`].filter((line) => this.#lines.has(line)));
    for (const line of matches.flat()) this.#used.add(line);
    return matches.every((lines) => lines.length > 0);
  }
  get unused(): readonly string[] {
    return [...this.#lines].filter((line) => !this.#used.has(line));
  }
}
