/** What a recording consists of; FORMAT.md has the order. */
export type Recorded =
  | Start
  /** The keys of the store at this revision follow; what came before says nothing of them. */
  | { readonly kind: "base"; readonly revision: number }
  /** They are complete. */
  | { readonly kind: "baseEnd"; readonly keys: number }
  | KeyRecord
  | ChangeRecord
  | { readonly kind: "state"; readonly topic: string; readonly atMs: number; readonly data: object }
  | { readonly kind: "silence"; readonly topic: string; readonly atMs: number; readonly why: string }
  | { readonly kind: "end"; readonly atMs: number };

export interface Start {
  readonly kind: "recording";
  readonly version: number;
  /** That wrote it. */
  readonly program: string;
  readonly atMs: number;
  readonly withSecrets: boolean;
}
interface Written {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** Revision of the key's creation. */
  readonly created: number;
  /** Writes since then, this one included; 0: this deleted it. */
  readonly version: number;
  /** The value is not the whole one. */
  readonly omitted?: "secret" | "size";
}
/** A key as it was at the base. */
export interface KeyRecord extends Written {
  readonly kind: "key";
  readonly revision: number;
}
/** A write or a deletion since the base. */
export interface ChangeRecord extends Written {
  readonly kind: "change";
  readonly revision: number;
}

type Fields = Readonly<Record<string, unknown>>;
type Check = (value: unknown) => boolean;

const isCount: Check = (value) => typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
const isTime: Check = (value) => typeof value === "number" && Number.isFinite(value);
const isText: Check = (value) => typeof value === "string";
const isBytes: Check = (value) => value instanceof Uint8Array;
const isObject: Check = (value) => typeof value === "object" && value !== null;
const isOmitted: Check = (value) => value === undefined || value === "secret" || value === "size";

const WRITTEN = { revision: isCount, key: isBytes, value: isBytes, created: isCount, version: isCount, omitted: isOmitted };
const FIELDS: Readonly<Record<Recorded["kind"], Readonly<Record<string, Check>>>> = {
  recording: { version: isCount, program: isText, atMs: isTime, withSecrets: (value) => typeof value === "boolean" },
  base: { revision: isCount },
  baseEnd: { keys: isCount },
  key: WRITTEN,
  change: WRITTEN,
  state: { topic: isText, atMs: isTime, data: isObject },
  silence: { topic: isText, atMs: isTime, why: isText },
  end: { atMs: isTime },
};
const isKind = (kind: unknown): kind is Recorded["kind"] => typeof kind === "string" && Object.hasOwn(FIELDS, kind);

/** A decoded value as a record. "unknown": a later version of the same format has more kinds. */
export function recordOf(value: unknown): Recorded | "unknown" | "malformed" {
  if (!isObject(value)) return "malformed";
  const fields = value as Fields;
  const { kind } = fields;
  if (!isKind(kind)) return isText(kind) ? "unknown" : "malformed";
  return Object.entries(FIELDS[kind]).every(([name, check]) => check(fields[name])) ? (fields as unknown as Recorded) : "malformed";
}
