import {
  type CelType,
  celTypes,
  compile,
  type DeclField,
  type DeclType,
  declareLater,
  type Environment,
  environment,
  field,
  objectDecl,
  type Program,
} from "../cel/index.ts";
import { AUTHORIZERS, NAMESPACE, PATCH_TYPES, REQUEST, variableType } from "./variables.ts";

/** `internal`: not caused by the author. */
export type Problem = { readonly kind: "invalid" | "internal"; readonly detail: string };
export type Expression =
  | { readonly kind: "program"; readonly text: string; readonly program: Program }
  | { readonly kind: "problem"; readonly text: string; readonly problem: Problem };

/** The variables of an expression besides object, oldObject, request and namespaceObject. */
export interface Scope {
  readonly params: boolean;
  readonly authorizer: boolean;
  /** Object{...} and JSONPatch{...} may be written. */
  readonly patches: boolean;
}

/**
 * The expressions of one policy: later ones can use the variables that were compiled before. Without `variables` there is no such variable.
 */
export class ExpressionCompiler {
  readonly #environments = new Map<string, Environment>();
  /** Variables as fields of one object type, which all environments share and which grows. */
  readonly #variables: Map<string, DeclField> | undefined;
  readonly #types: Types;
  constructor(options: { readonly variables: boolean; readonly types?: Types }) {
    this.#variables = options.variables ? new Map() : undefined;
    this.#types = options.types ?? {};
  }

  /** `returns`: the allowed result types; undefined allows any. */
  compile(text: string, scope: Scope, returns: readonly CelType[] | undefined): Expression {
    const outcome = compile(text, this.#environment(scope));
    const failed = (kind: Problem["kind"], detail: string): Expression => ({ kind: "problem", text, problem: { kind, detail } });
    if (outcome.kind === "errors") {
      return outcome.stage === "program"
        ? failed("internal", `program instantiation failed: ${outcome.text}`)
        : failed("invalid", `compilation failed: ${outcome.text}`);
    }
    const { program } = outcome;
    if (returns !== undefined && !returns.some((type) => celTypes.sameType(type, program.outputType)))
      return failed("invalid", mismatch(program.outputType, returns));
    return { kind: "program", text, program };
  }

  /** A variable that does not compile is declared nevertheless, so that expressions that use it only report their own errors. */
  variable(name: string, text: string, scope: Scope): Expression {
    const expression = this.compile(text, scope, undefined);
    const type = variableType(expression.kind === "program" ? expression.program.outputType : celTypes.DYN);
    this.#variables?.set(name, field(name, type, true));
    for (const known of this.#environments.values()) declareLater(known, type);
    return expression;
  }

  #environment(scope: Scope): Environment {
    const key = `${scope.params}/${scope.authorizer}/${scope.patches}`;
    const found = this.#environments.get(key) ?? made(scope, this.#variables, this.#types);
    this.#environments.set(key, found);
    return found;
  }
}
/** Types of variables whose schema is not known otherwise. */
interface Types {
  readonly object?: DeclType;
  readonly params?: DeclType;
}

function made(scope: Scope, variables: ReadonlyMap<string, DeclField> | undefined, types: Types): Environment {
  const object = types.object ?? celTypes.DYN;
  return environment({
    variables: {
      object,
      oldObject: object,
      namespaceObject: NAMESPACE,
      request: REQUEST,
      ...(scope.params ? { params: types.params ?? celTypes.DYN } : {}),
      ...(scope.authorizer ? AUTHORIZERS : {}),
      ...(variables === undefined
        ? {}
        : {
            variables: { ...objectDecl("kubernetes.variables", []), fields: variables },
          }),
    },
    ...(scope.patches ? { construct: PATCH_TYPES } : {}),
  });
}

function mismatch(actual: CelType, wanted: readonly CelType[]): string {
  const [first] = wanted;
  const got = declaredName(actual);
  return wanted.length === 1 && first !== undefined
    ? `must evaluate to ${declaredName(first)} but got ${got}`
    : `must evaluate to one of [${wanted.map(declaredName).join(" ")}] but got ${got}`;
}
/** These texts have the types' full names; those of the checker have short ones. */
export function declaredName(type: CelType): string {
  const params = celTypes.parameters(type);
  const name = celTypes.typeName(type);
  return params.length === 0 ? name : `${name}(${params.map(declaredName).join(", ")})`;
}
