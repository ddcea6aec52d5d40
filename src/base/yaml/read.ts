import {
  Composer,
  type CST,
  type Document,
  type DocumentOptions,
  Lexer,
  LineCounter,
  type ParseOptions,
  Parser,
  type SchemaOptions,
} from "yaml";

/** Lists and maps within each other. The library's composer overflows the main thread's stack at about 800. */
export const YAML_NESTING_MAX = 500;

export interface YamlFault {
  readonly kind: "fault";
  /** The library's code, or TOO_DEEP. */
  readonly code: string;
  readonly message: string;
  readonly line: number;
  readonly col: number;
}
export type YamlRead = { readonly kind: "document"; readonly document: Document; readonly lines: LineCounter } | YamlFault;

interface YamlOptions
  extends Pick<ParseOptions, "uniqueKeys">,
    Pick<DocumentOptions, "version" | "logLevel">,
    Pick<SchemaOptions, "schema"> {
  /** What becomes of documents after the first. Default: "refused". */
  readonly further?: "ignored" | "refused";
}

/** Parses one document in time that is linear in its errors, and with a bounded stack. */
export function readYaml(text: string, options: YamlOptions = {}): YamlRead {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return compose(text, options);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function compose(text: string, { further = "refused", ...options }: YamlOptions): YamlRead {
  const lines = new LineCounter();
  const fault = (offset: number, code: string, message: string): YamlFault => ({ kind: "fault", code, message, ...lines.linePos(offset) });
  try {
    const documents = new Composer(options).compose(tokensOf(text, lines), true, text.length);
    // With `true` above, an empty text is a document too.
    const document = documents.next().value as Document.Parsed;
    const [error] = document.errors;
    if (error !== undefined) return fault(error.pos[0], error.code, error.message);
    const second = further === "ignored" ? undefined : documents.next().value;
    if (second) return fault(second.range[0], "MULTIPLE_DOCS", "the file has multiple documents: keep one");
    return { kind: "document", document, lines };
  } catch (error) {
    if (!(error instanceof TooDeep)) throw error;
    return fault(error.offset, "TOO_DEEP", `lists and maps are nested deeper than ${YAML_NESTING_MAX} levels`);
  }
}

class TooDeep extends Error {
  readonly offset: number;
  constructor(offset: number) {
    super("too deep");
    this.offset = offset;
  }
}

const COLLECTIONS: readonly string[] = ["block-map", "block-seq", "flow-collection"];

/** As the library's `Parser.parse`, which keeps open collections in a list and does not recurse into them. */
function* tokensOf(text: string, lines: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme);
    // The document is at the bottom of the stack, and a scalar may be on top.
    const beyond = parser.stack[YAML_NESTING_MAX + 1];
    if (beyond !== undefined && COLLECTIONS.includes(beyond.type)) throw new TooDeep(beyond.offset);
  }
  yield* parser.end();
}
