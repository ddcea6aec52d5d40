import { CST } from "yaml";

// go-yaml splits a few forms into other tokens than the specification does. This module corrects the stream between the library's lexer
// and its parser, where `CST.SCALAR` announces a plain or block scalar. The total length stays the same, so positions remain valid.

/** The lexer puts an empty scalar between an indicator and a comma. It is removed, because the indicator then becomes text. */
function closeFlowItem(pending: string[], at: number): boolean {
  if (pending[at] === CST.SCALAR && pending[at + 1] === "" && pending[at + 2] === ",") pending.splice(at, 2);
  return [",", "]", "}"].includes(pending[at] ?? "");
}

/** The longest form has the marker, the text, spaces, a colon, an empty scalar with its marker, and a comma. */
const LOOKAHEAD = 7;

export function* splitAsGo(lexemes: Iterable<string>): Generator<string> {
  const pending: string[] = [];
  for (const lexeme of lexemes) if (pending.push(lexeme) >= LOOKAHEAD) yield* takeToken(pending);
  while (pending.length > 0) yield* takeToken(pending);
}

function takeToken(pending: string[]): readonly string[] {
  const first = pending.shift() ?? "";
  if (first === CST.SCALAR) {
    // In `[x:, z]` the colon is part of the text, because no space follows it.
    const colonAt = CST.tokenType(pending[1] ?? "") === "space" ? 2 : 1;
    const includesColon = pending[colonAt] === ":" && closeFlowItem(pending, colonAt + 1);
    return [first, pending.splice(0, includesColon ? colonAt + 1 : 1).join("")];
  }
  if (first === "-" && closeFlowItem(pending, 0)) return [CST.SCALAR, first];
  if (!first.startsWith('"') || !first.includes("\\'")) return [first];
  const unescaped = first.replace(/\\./gs, (sequence) => (sequence === "\\'" ? "'" : sequence));
  return unescaped === first ? [first] : [unescaped, " ".repeat(first.length - unescaped.length)];
}
