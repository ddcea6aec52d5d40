import {
  Composer,
  CST,
  type Document,
  type DocumentOptions,
  Lexer,
  LineCounter,
  type ParseOptions,
  Parser,
  type SchemaOptions,
  type YAMLError,
} from "yaml";
import { runAll, type Steps, withoutStackTraces } from "../index.ts";
import { splitAsGo } from "./go-lexemes.ts";
import { createGoLexer, isAcceptedByGo } from "./go-syntax.ts";
import { describeLookalike } from "./lookalikes.ts";
import { findGoMisread, findMisread } from "./misreads.ts";

// Wraps the `yaml` library so that untrusted input cannot overflow the stack or block the event loop for long. Errors
// are returned, not thrown.

/** Maximum nesting depth of lists and maps. The library's composer overflows the main thread's stack at about 800. */
export const YAML_NESTING_MAX = 500;
/**
 * Maximum number of tokens (scalars, punctuation, indentation and line endings). A manifest has about eight per line. The limit bounds
 * both memory and blocking time: the library keeps about 200 bytes per token, and builds the document from them in one synchronous call.
 */
export const YAML_TOKENS_MAX = 600_000;
/** The parsing generator yields after this many tokens. */
const TOKENS_PER_YIELD = 1_000;

/** Describes why the input was rejected. */
export interface YamlReadError {
  readonly kind: "error";
  /** The YAML library's error code, or TOO_DEEP, TOO_LONG or NEEDS_QUOTES. */
  readonly code: string;
  readonly message: string;
  readonly line: number;
  readonly col: number;
}
export type YamlReadResult =
  { readonly kind: "document"; readonly document: Document; readonly lines: LineCounter; readonly text: string } | YamlReadError;

interface YamlOptions
  extends Pick<ParseOptions, "uniqueKeys">,
    Pick<DocumentOptions, "version" | "logLevel">,
    Pick<SchemaOptions, "schema" | "merge"> {
  /** By default, a second document is a MULTIPLE_DOCS error. */
  readonly extraDocuments?: "ignored" | "refused";
  /** If set, a CR without LF does not end a line and no misread is refused, for compatibility with Trimast 0.3.0 and earlier. */
  readonly keepsLoneCr?: boolean;
  /** If set, the looser syntax of go-yaml is accepted. A missing quote or bracket is then reported further from its cause. */
  readonly goSyntax?: boolean;
  /** If set, go-yaml also decides where it contradicts the specification. This changes values, so stored text must not use it. */
  readonly goTokens?: boolean;
}

/** Parses one document synchronously. */
export const readYaml = (text: string, options: YamlOptions = {}): YamlReadResult => runAll(readYamlSteps(text, options));

/** Like `readYaml`, but as a generator that yields regularly, so that the caller can let the event loop run. */
export function* readYamlSteps(
  text: string,
  { keepsLoneCr = false, goSyntax = false, goTokens = false, ...options }: YamlOptions = {},
): Steps<YamlReadResult> {
  const parsed = yield* parseTokens(keepsLoneCr ? text : normalizeLoneCr(text), 1, { goSyntax, goTokens, keepsLoneCr });
  return parsed.kind === "error" ? parsed : withoutStackTraces(() => composeFirst(parsed, options));
}

type YamlDocuments = { readonly kind: "documents"; readonly documents: readonly Document[]; readonly lines: LineCounter } | YamlReadError;

/** Parses all documents of a file, including empty ones. The nesting and token limits apply as in `readYaml`. */
export const readYamlDocuments = (text: string): YamlDocuments => runAll(readYamlDocumentSteps(text));

/** Like `readYamlDocuments`, but as a generator that yields regularly. */
export function* readYamlDocumentSteps(
  text: string,
  { goSyntax = false, goTokens = false, ...options }: Omit<YamlOptions, "extraDocuments" | "keepsLoneCr"> = {},
): Steps<YamlDocuments> {
  const parsed = yield* parseTokens(normalizeLoneCr(text), Number.POSITIVE_INFINITY, { goSyntax, goTokens });
  if (parsed.kind === "error") return parsed;
  const composed = new Composer(options).compose(parsed.tokens, true, text.length);
  const documents: Document[] = [];
  for (;;) {
    const next = withoutStackTraces(() => composed.next());
    if (next.done) return { kind: "documents", documents, lines: parsed.lines };
    const error = firstError(next.value, goSyntax);
    if (error !== undefined) return createSyntaxError(parsed, error);
    documents.push(next.value);
    yield;
  }
}

const COLLECTIONS: readonly string[] = ["block-map", "block-seq", "flow-collection"];

interface Tokens {
  readonly kind: "tokens";
  readonly tokens: readonly CST.Token[];
  readonly lines: LineCounter;
  readonly text: string;
  readonly goSyntax: boolean;
}

/** A lone CR also ends a line (YAML 1.2, section 5.4), which the library does not implement. */
const normalizeLoneCr = (text: string): string => text.replace(/\r(?!\n)/g, "\n");

/**
 * Converts the text to a syntax tree like the library's `Parser.parse`, but also enforces the nesting and token limits. This stage is
 * safe for deeply nested input, because the parser does not recurse. It reads up to one document more than `documentsMax`, so that the
 * caller can tell that there are too many.
 */
function* parseTokens(text: string, documentsMax: number, options: YamlOptions): Steps<Tokens | YamlReadError> {
  const { goSyntax = false, goTokens, keepsLoneCr } = options;
  const lines = new LineCounter();
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  const tokens: CST.Token[] = [];
  let documents = 0;
  let count = 0;
  let isScalarNext = false;
  const lexemes = (goSyntax ? createGoLexer() : new Lexer()).lex(text);
  for (const lexeme of goTokens ? splitAsGo(lexemes) : lexemes) {
    const misread = isScalarNext && (findMisread(parser, lexeme, text) ?? (goTokens && findGoMisread(parser, lexeme, text)));
    if (misread && !keepsLoneCr) return createError(lines, parser.offset, misread.code, misread.message);
    isScalarNext = lexeme === CST.SCALAR;
    for (const token of parser.next(lexeme)) {
      tokens.push(token);
      if (token.type === "document") documents++;
    }
    if (documents > documentsMax) break;
    // `parser.stack[0]` is the document, so index N holds the node at nesting depth N. Only a list or map counts as a level, not a scalar.
    const tooDeepNode = parser.stack[YAML_NESTING_MAX + 1];
    if (tooDeepNode !== undefined && COLLECTIONS.includes(tooDeepNode.type))
      return createError(lines, tooDeepNode.offset, "TOO_DEEP", `lists and maps are nested deeper than ${YAML_NESTING_MAX} levels`);
    count++;
    if (count > YAML_TOKENS_MAX) return createError(lines, parser.offset, "TOO_LONG", `the text has more than ${YAML_TOKENS_MAX} tokens`);
    if (count % TOKENS_PER_YIELD === 0) yield;
  }
  if (documents <= documentsMax) tokens.push(...parser.end());
  return { kind: "tokens", tokens, lines, text, goSyntax };
}

const createError = (lines: LineCounter, offset: number, code: string, message: string): YamlReadError => ({
  kind: "error",
  code,
  message,
  ...lines.linePos(offset),
});

/**
 * Converts a library error, and adds a hint if it may be caused by a character that only looks like ASCII, such as a curly quote.
 * The adjacent lines are searched too, because the library may report such an error one line too early or too late.
 */
function createSyntaxError({ lines, text }: Tokens, { pos: [offset], code, message }: YAMLError): YamlReadError {
  const { line } = lines.linePos(offset);
  const notes = [line, line - 1, line + 1].map((lineNumber) => {
    const start = lines.lineStarts[lineNumber - 1] ?? text.length;
    // A byte order mark at the start is harmless, and so is anything in a comment.
    const [content = ""] = text.slice(start === 0 && text[0] === "\ufeff" ? 1 : start, lines.lineStarts[lineNumber]).split("#", 1);
    return describeLookalike(content, `line ${lineNumber}`);
  });
  return createError(lines, offset, code, message + (notes.find((note) => note !== "") ?? ""));
}

/**
 * Returns the most useful error. If several share a position, a reserved character (such as a Markdown backtick) is the
 * root cause, although the library reports it last.
 */
function firstError(document: Document, goSyntax: boolean): YAMLError | undefined {
  const errors = goSyntax ? document.errors.filter((error) => !isAcceptedByGo(error)) : document.errors;
  const [first] = errors;
  return errors.find(({ code, pos }) => code === "BAD_SCALAR_START" && pos[0] === first?.pos[0]) ?? first;
}

function composeFirst(parsed: Tokens, { extraDocuments = "refused", ...options }: YamlOptions): YamlReadResult {
  const { tokens, lines, text } = parsed;
  const documents = new Composer(options).compose(tokens, true, text.length);
  // The `true` above makes the composer yield a document even for empty input.
  const document = documents.next().value as Document.Parsed;
  const error = firstError(document, parsed.goSyntax);
  if (error !== undefined) return createSyntaxError(parsed, error);
  const second = extraDocuments === "ignored" ? undefined : documents.next().value;
  if (second) return createError(lines, second.range[0], "MULTIPLE_DOCS", "the file has multiple documents: keep one");
  return { kind: "document", document, lines, text };
}
