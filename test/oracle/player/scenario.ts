// Parses and formats .scn files. ../README.md describes the format.

const KINDS = { "+": "file", $: "shell", "~": "retry", "@": "request", "&": "watch", "%": "events", "^": "capture" } as const;
type Mark = keyof typeof KINDS;

export interface Step {
  readonly kind: (typeof KINDS)[Mark];
  readonly mark: Mark;
  /** The rest of the step's first line. */
  readonly text: string;
  /** A file's content, standard input or a request body. */
  readonly input: string[];
  readonly headers: string[];
  /** The recorded output lines, including their prefixes. */
  readonly answers: string[];
}
/** A comment or a blank line. */
export interface Comment {
  readonly kind: "comment";
  readonly text: string;
}
export type Entry = Step | Comment;

const isMark = (character: string): character is Mark => Object.hasOwn(KINDS, character);

/** Steps that have an answer to compare. Reports and differences.txt number these, from 1. */
export const isCompared = (step: Step): boolean => step.kind !== "file" && step.kind !== "capture";

export function parseScenario(text: string): readonly Entry[] {
  const entries: Entry[] = [];
  for (const line of text.split("\n")) {
    const last = entries.at(-1);
    const step = last?.kind === "comment" ? undefined : last;
    const [mark, rest] = [line.charAt(0), line.slice(2)];
    // Blank lines of an answer are written as a pilcrow, so an empty line does not end it.
    if (line === "" && step !== undefined && step.answers.length > 0) continue;
    if (mark === "#" || line.trim() === "") entries.push({ kind: "comment", text: line });
    else if (isMark(mark) && line[1] === " ") entries.push({ kind: KINDS[mark], mark, text: rest, input: [], headers: [], answers: [] });
    else if (step === undefined) throw new Error(`a line that belongs to no step: ${line}`);
    else if (mark === "|") step.input.push(rest);
    else if (mark === ":") step.headers.push(rest);
    else step.answers.push(line);
  }
  return entries;
}

function linesOf(entry: Entry): readonly string[] {
  if (entry.kind === "comment") return [entry.text];
  const input = entry.input.map((line) => (line === "" ? "|" : `| ${line}`));
  return [`${entry.mark} ${entry.text}`, ...entry.headers.map((header) => `: ${header}`), ...input, ...entry.answers];
}

export const formatScenario = (entries: readonly Entry[]): string => `${entries.flatMap(linesOf).join("\n").replace(/\n+$/, "")}\n`;

/** Converts output to the prefixed lines in which a scenario records it. */
export function answerLines(prefix: "  " | "! ", text: string): readonly string[] {
  if (text === "") return [];
  const lines = text.replace(/\n$/, "").split("\n");
  return lines.map((line) => (line.trim() === "" ? `${prefix}¶` : `${prefix}${line}`.trimEnd()));
}
