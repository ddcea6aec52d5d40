import { Lexer, type YAMLError } from "yaml";

// Kubernetes and etcd read YAML with go-yaml, which accepts two things that the specification forbids: any indentation inside quotes or
// brackets, and a comment without a space before it.

const SCANNERS = ["parseFlowCollection", "parseQuotedScalar"] as const;

/** The library has no option for this, so these private members are used. It is bundled, and tests cover each form. */
type LexerInternals = Record<(typeof SCANNERS)[number], () => Generator<string, unknown>> & { indentNext: number };

/** Returns a lexer that requires no indentation inside quotes and brackets. */
export function createGoLexer(): Lexer {
  const lexer = new Lexer();
  const internals = lexer as unknown as LexerInternals;
  for (const name of SCANNERS) internals[name] = scanUnindented.bind(undefined, internals, internals[name]);
  return lexer;
}

function* scanUnindented(lexer: LexerInternals, scan: () => Generator<string, unknown>): Generator<string, unknown> {
  const { indentNext } = lexer;
  lexer.indentNext = 0;
  const nextState = yield* scan.call(lexer);
  lexer.indentNext = indentNext;
  return nextState;
}

export const isAcceptedByGo = ({ message }: YAMLError): boolean => message.startsWith("Comments must be separated");
