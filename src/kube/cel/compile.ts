import { DYN } from "./celtypes.ts";
import { type Checked, check } from "./check/checker.ts";
import { estimate } from "./check/estimate.ts";
import { validate } from "./check/validators.ts";
import { RECURSION_MAX } from "./limits.ts";
import { descendants, type Expr, OPT_SELECT } from "./parse/ast.ts";
import { formatIssues, type Issue } from "./parse/errors.ts";
import { parse } from "./parse/parser.ts";
import { planProgram } from "./run/plan.ts";
import type { Compiled, Environment, Program } from "./types.ts";
import { CelError } from "./values.ts";

/** Parses, checks and plans an expression. Never throws; the caller caches programs. */
export function compile(expression: string, environment: Environment): Compiled {
  try {
    return compileNested(expression, environment);
  } catch (thrown) {
    // If the caller is already deep in the stack, an expression within the nesting limits may still overflow it.
    if (!(thrown instanceof RangeError)) throw thrown;
    return {
      kind: "errors",
      text: formatIssues(expression, [{ at: -1, message: `expression recursion limit exceeded: ${RECURSION_MAX}` }]),
    };
  }
}

function compileNested(expression: string, environment: Environment): Compiled {
  const failed = (issues: readonly Issue[]): Compiled => ({ kind: "errors", text: formatIssues(expression, issues) });
  const parsed = parse(expression, environment);
  if (parsed.kind === "errors") return failed(parsed.issues);
  const checked = check(parsed.expr, environment);
  if (checked.issues.length > 0) return failed(checked.issues);
  const refused = validate(checked);
  if (refused.length > 0) return failed(refused);
  const run = planProgram(checked);
  if (run instanceof CelError) return { kind: "errors", text: run.message, stage: "program" };
  return { kind: "program", program: programOf(expression, checked, run) };
}

function programOf(expression: string, checked: Checked, run: Program["run"]): Program {
  const references = new Set<string>();
  const selections = new Set<string>();
  for (const node of descendants(checked.expr)) {
    const selected = selectionOf(node);
    if (selected !== undefined) selections.add(selected);
    const reference = checked.references.get(node);
    if (reference?.kind === "ident" && !reference.typeValue) references.add(reference.name.replace(/^\./, ""));
  }
  return {
    expression,
    outputType: checked.types.get(checked.expr) ?? DYN,
    references,
    selections,
    estimate: (sizes) => estimate(checked, sizes),
    run,
  };
}

function selectionOf(node: Expr): string | undefined {
  if (node.kind === "select") return node.operand.kind === "ident" ? `${node.operand.name}.${node.field}` : undefined;
  if (node.kind !== "call" || node.fn !== OPT_SELECT) return undefined;
  const [variable, field] = node.args;
  return variable?.kind === "ident" && field?.kind === "literal" ? `${variable.name}.${String(field.value)}` : undefined;
}
