import type { Bytes } from "../../lib/base/index.ts";
import type { Json } from "../meta/index.ts";
import { decodeMessage, readEnvelope } from "./envelope.ts";
import { type Decoded, type DecodeOptions, decodeParsed, describeBody, type ParsedBody, parseJsonBody } from "./json.ts";
import { BODY_MESSAGES_MAX } from "./limits.ts";
import { NO_REPEATED_KEYS } from "./parse.ts";
import { withinMessages } from "./protobuf-read.ts";
import type { KindSchema } from "./types.ts";
import { type ParsedYaml, parseYamlBody, yamlBody, yamlProblems } from "./yaml.ts";

type BodyFormat = "json" | "yaml" | "protobuf";

/** A body whose apiVersion and kind are known: the server checks them before it decodes the rest. */
export interface Body {
  /** "" where the body does not say. */
  readonly apiVersion: string;
  readonly kind: string;
  /** As it was read, before its meaning; undefined in protobuf. */
  readonly value: Json | undefined;
  /** Throws DecodeError of kind "type" (protobuf: "syntax" too). Without defaults. */
  readonly decode: (kind: KindSchema, options: DecodeOptions) => Decoded;
}

/** Throws DecodeError of kind "kind" or "syntax". */
export function readBody(bytes: Bytes, format: BodyFormat): Body {
  if (format === "protobuf") {
    const { apiVersion, kind, object } = readEnvelope(bytes);
    return {
      apiVersion,
      kind,
      value: undefined,
      decode: (schema) => ({ object: withinMessages(BODY_MESSAGES_MAX, () => decodeMessage(object, schema)), problems: [], emptied: [] }),
    };
  }
  return bodyOf(format === "json" ? parseJsonBody(bytes) : parseYamlBody(bytes));
}
/** Builds the body from YAML that was parsed in steps. Throws like `readBody`. */
export const parsedYamlBody = (parsed: ParsedYaml): Body => bodyOf(yamlBody(parsed));
/** A body without a text: `value` is what parsing it would return. Throws like `readBody`. */
export const valueBody = (value: Json): Body => bodyOf(describeBody({ value, repeated: NO_REPEATED_KEYS }, []));

function bodyOf(parsed: ParsedBody): Body {
  const { apiVersion, kind } = parsed;
  return {
    apiVersion,
    kind,
    value: parsed.value,
    decode: (schema, options) => decodeParsed({ ...parsed, problems: yamlProblems(parsed.problems, options) }, schema, options),
  };
}
