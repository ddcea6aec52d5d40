import {
  CelList,
  CelMap,
  type CelValue,
  celTypes,
  compile,
  environment,
  evaluate,
  field,
  fromJson,
  listDecl,
  mapDecl,
  objectDecl,
  type Program,
  type Result,
  STRING_DECL,
  toJson,
  unescapeName,
} from "../../../kube/cel/index.ts";
import type { Json, JsonObject } from "../../../kube/meta/index.ts";
import { AuthenticationConfigError } from "./errors.ts";

const MANY = 1_000_000;
/** As Kubernetes declares authentication/v1's UserInfo. */
const USER = objectDecl("kubernetes.UserInfo", [
  field("username", STRING_DECL, false),
  field("uid", STRING_DECL, false),
  field("groups", listDecl(STRING_DECL, MANY), false),
  field("extra", mapDecl(listDecl(STRING_DECL, MANY), MANY), false),
]);
const SELECTOR = (name: string) =>
  objectDecl(name, [
    field("rawSelector", STRING_DECL),
    field(
      "requirements",
      listDecl(
        objectDecl("kubernetes.SelectorRequirement", [
          field("key", STRING_DECL),
          field("operator", STRING_DECL),
          field("values", listDecl(STRING_DECL, MANY)),
        ]),
        MANY,
      ),
    ),
  ]);
/** As Kubernetes declares authorization/v1's SubjectAccessReviewSpec. */
const REQUEST = objectDecl("kubernetes.SubjectAccessReviewSpec", [
  field(
    "resourceAttributes",
    objectDecl("kubernetes.ResourceAttributes", [
      ...["namespace", "verb", "group", "version", "resource", "subresource", "name"].map((name) => field(name, STRING_DECL)),
      field("fieldSelector", SELECTOR("kubernetes.FieldSelectorAttributes")),
      field("labelSelector", SELECTOR("kubernetes.LabelSelectorAttributes")),
    ]),
  ),
  field("nonResourceAttributes", objectDecl("kubernetes.NonResourceAttributes", [field("path", STRING_DECL), field("verb", STRING_DECL)])),
  field("user", STRING_DECL),
  field("groups", listDecl(STRING_DECL, MANY)),
  field("extra", mapDecl(listDecl(STRING_DECL, MANY), MANY)),
  field("uid", STRING_DECL),
]);
const ENVIRONMENTS = {
  claims: environment({ variables: { claims: celTypes.mapOf(celTypes.STRING, celTypes.ANY) } }),
  user: environment({ variables: { user: USER } }),
  request: environment({ variables: { request: REQUEST } }),
} as const;

type Variable = keyof typeof ENVIRONMENTS;
type Outcome = { readonly kind: "value"; readonly value: Json | undefined } | { readonly kind: "error"; readonly message: string };
/** An expression of a configuration, ready to be used for each token. */
export interface Rule {
  readonly text: string;
  /** Whether it selects this field of its variable. */
  reads(field: string): boolean;
  run(value: JsonObject): Outcome;
}

/** Whether a claim's value, or a text or list of them, may come out of it. */
const RESULTS = {
  bool: { kinds: ["bool"], text: "bool" },
  string: { kinds: ["string", "any", "dyn"], text: "string" },
  strings: { kinds: ["string", "list", "any", "dyn"], text: "string or list of strings" },
} as const;

export function ruleOf(text: string, variable: Variable, result: keyof typeof RESULTS, at: string): Rule {
  const outcome = compile(text, ENVIRONMENTS[variable]);
  if (outcome.kind === "errors") throw new AuthenticationConfigError(`${at}: ${outcome.text}`);
  const { kinds, text: expected } = RESULTS[result];
  const { kind } = outcome.program.outputType;
  if (!(kinds as readonly string[]).includes(kind))
    throw new AuthenticationConfigError(`${at}: write an expression whose value is a ${expected}, not ${kind}`);
  const { program } = outcome;
  return { text, reads: (name) => program.selections.has(`${variable}.${name}`), run: (value) => run(program, variable, value) };
}

function run(program: Program, variable: Variable, value: JsonObject): Outcome {
  const result = evaluate(program, { [variable]: unescaped(fromJson(value)) });
  return result.kind === "value" ? { kind: "value", value: toJson(result.value) } : { kind: "error", message: result.message };
}

/** Names that are no identifiers can be selected as in Kubernetes: `claims.tenant__dot__id` is the claim "tenant.id". */
function unescaped<T extends Result>(value: T): T | UnescapedMap | UnescapedList {
  if (value instanceof CelMap) return new UnescapedMap(value);
  return value instanceof CelList ? new UnescapedList(value) : value;
}
class UnescapedMap extends CelMap {
  readonly #map: CelMap;
  constructor(map: CelMap) {
    super();
    this.#map = map;
  }
  override get size(): number {
    return this.#map.size;
  }
  override find(key: CelValue): Result | undefined {
    const name = typeof key === "string" ? (unescapeName(key) ?? key) : key;
    const value = this.#map.find(name);
    return value && unescaped(value);
  }
  override keys(): readonly CelValue[] {
    return this.#map.keys();
  }
}
class UnescapedList extends CelList {
  readonly #list: CelList;
  constructor(list: CelList) {
    super();
    this.#list = list;
  }
  override get size(): number {
    return this.#list.size;
  }
  override at(index: number): Result {
    return unescaped(this.#list.at(index));
  }
}
