// Loaded when a verb needs it. By its own name the bundled package would arrive with nothing but a `default`.
import { type Document, LineCounter, parseDocument, type SchemaOptions } from "yaml";

export { stringify } from "yaml";

export type YamlRead = { readonly kind: "document"; readonly document: Document } | { readonly kind: "fault"; readonly message: string };

/** Only the first error is located: the library's `prettyErrors` scans the line again for each error, which is quadratic. */
export function readYaml(text: string, options: SchemaOptions = {}): YamlRead {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { ...options, lineCounter, prettyErrors: false });
  const [error] = document.errors;
  if (error === undefined) return { kind: "document", document };
  const { line, col } = lineCounter.linePos(error.pos[0]);
  const message = error.code === "RESOURCE_EXHAUSTION" ? "it is nested too deeply" : error.message;
  return { kind: "fault", message: `${message} at line ${line}, column ${col}` };
}
