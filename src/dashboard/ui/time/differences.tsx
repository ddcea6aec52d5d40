import { encodeJson } from "../../../lib/base/json/index.ts";
import { isReadableText } from "../../server/feed/index.ts";
import { DIFFERENCES_MAX, type Difference, type Value } from "../../server/history/index.ts";
import { DiffLines } from "../parts/diff-lines.tsx";
import { diff, diffParts } from "../parts/text-diff.ts";

/** In a longer value, the changed words are hard to find without a diff of its text. */
const SHORT_CHARS_MAX = 120;

interface DifferencesProps {
  readonly differences: readonly Difference[];
  /** The headings of the two sides. */
  readonly sides: readonly [string, string];
}

export function Differences({ differences, sides }: DifferencesProps) {
  if (differences.length === 0) return null;
  return (
    <table class="differences">
      {differences.length >= DIFFERENCES_MAX && <caption>These are the first {DIFFERENCES_MAX} differences.</caption>}
      <thead>
        <tr>
          {["Field", ...sides].map((heading) => (
            <th key={heading}>{heading}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {differences.map((difference, i) => (
          <tr key={i}>
            <th scope="row" class="mono">
              {difference.path}
            </th>
            <Sides {...difference} />
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Sides({ before, after }: Difference) {
  const lines = typeof before === "string" && typeof after === "string" ? diffLongText(before, after) : [];
  if (lines.length > 0)
    return (
      <td colSpan={2} class="diff mono">
        <DiffLines lines={lines} />
      </td>
    );
  const format = (value: Value | undefined): string => (value === undefined ? "" : encodeJson(value));
  return (
    <>
      <td class="mono bad">{format(before)}</td>
      <td class="mono good">{format(after)}</td>
    </>
  );
}

/** A long single line, such as an annotation with JSON, is compared in pieces that end with a comma or a space. */
function diffLongText(before: string, after: string) {
  // Control characters are visible only with the escapes of JSON.
  if (!isReadableText(before + after)) return [];
  if (before.includes("\n") || after.includes("\n")) return diff(before, after);
  const split = (text: string): string[] => text.split(/(?<=[, ])/);
  return Math.max(before.length, after.length) > SHORT_CHARS_MAX ? diffParts(split(before), split(after)) : [];
}
