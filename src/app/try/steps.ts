import { STEP_LIMIT_MS } from "./limits.js";
import type { Scenario } from "./types.js";

/** The default is never below the patience: a step may wait for the program, which has that long. */
export const stepLimitOf = ({ stepLimitMs, patienceMs }: Scenario): number => stepLimitMs ?? Math.max(STEP_LIMIT_MS, patienceMs);

/** Lines that only change the shell. Each step has a shell of its own, so they are repeated before all later ones. */
const isPreamble = (line: string): boolean =>
  /^(?:(?:set|cd|export|source|\.) |[A-Za-z_]\w*=(?:"[^"]*"|'[^']*'|[^\s"']*)$)/.test(line) && !/[;&|]/.test(line);
const HERE_DOCUMENT = /(?<!<)<<-? ?["']?([A-Za-z_]\w*)/;

/** A step is a line, with its continuations and its here-document. Comments and blank lines are none. Throws a SyntaxError. */
export function parseSteps(text: string): readonly string[] {
  const lines = text.split(/\r\n|\r|\n/);
  const preamble: string[] = [];
  const steps: string[] = [];
  for (let at = 0; at < lines.length; at++) {
    const first = at;
    const line = lines[at]?.trim() ?? "";
    if (line === "" || line.startsWith("#")) continue;
    while (["\\", "|", "&&"].some((end) => lines[at]?.trimEnd().endsWith(end)) && at + 1 < lines.length) at++;
    const end = HERE_DOCUMENT.exec(lines.slice(first, at + 1).join("\n"))?.[1];
    if (end !== undefined) at = lines.findIndex((later, i) => i > at && later.trim() === end);
    if (at < 0) throw new SyntaxError(`line ${first + 1}: the here-document has no line ${end} at its end`);
    const step = lines
      .slice(first, at + 1)
      .join("\n")
      .trim();
    if (isPreamble(step)) preamble.push(step);
    else steps.push([...preamble, step].join("\n"));
  }
  return steps;
}

const TITLE_CHARS_MAX = 80;
/** Its first line without the preamble. */
export function titleOf(step: string): string {
  const line = step.split("\n").find((one) => !isPreamble(one)) ?? step;
  return line.length > TITLE_CHARS_MAX ? `${line.slice(0, TITLE_CHARS_MAX - 3)}...` : line;
}
