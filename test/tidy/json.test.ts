// API objects hold integers beyond 2^53 as bigints. JSON.stringify throws on those and JSON.parse rounds them, and ordinary tests never notice.
import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import type { CallExpression, Node, SourceFile } from "typescript/ast";
import { isAsExpression, isCallExpression } from "typescript/ast/is";
import { API, type Checker, type Project, type Type, TypeFlags } from "typescript/sync";
import { expect, test } from "vitest";
import { slashed } from "../kit/systems.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const CONFIGS = ["tsconfig.json", "src/dashboard/ui/tsconfig.json"].map((name) => resolve(ROOT, name));
/** These groups lie below Kubernetes' data. The parser of request bodies makes its own test for lost digits. */
const EXEMPT = /^src\/(lib\/|store\/|kube\/schema\/parse\.ts)/;
/** These folders also read API objects without a type, or with partial types of their own. There, only strings are beyond suspicion. */
const HANDLES_API_OBJECTS =
  /^src\/(kube|faults\/(search|resumption)|networking|control-plane|dashboard|node\/kubelet|master\/dashboard|testing\/(cluster|try))\//;
const VAGUE_TYPES = TypeFlags.Any | TypeFlags.Unknown | TypeFlags.NonPrimitive | TypeFlags.TypeParameter | TypeFlags.Number;
const SAMPLE = "test/tidy/json-sample.ts";

const pathOf = (file: string): string => slashed(relative(ROOT, file));

/** Returns whether a value of this type can contain a bigint. The generated API types call their 64-bit fields `number`. */
function canHoldBigint(checker: Checker, type: Type, isStrict: boolean, seen = new Set<number>()): boolean {
  if (seen.has(type.id)) return false;
  seen.add(type.id);
  const holds = (inner: Type | undefined): boolean => inner !== undefined && canHoldBigint(checker, inner, isStrict, seen);
  if (type.flags & TypeFlags.BigIntLike) return true;
  if (type.flags & VAGUE_TYPES) return isStrict;
  if (type.isUnionType() || type.isIntersectionType()) return type.getTypes().some(holds);
  if (!type.isObjectType()) return false;
  if (type.isTypeReference() && checker.isArrayLikeType(type)) return checker.getTypeArguments(type).some(holds);
  const properties = checker.getPropertiesOfType(type);
  // An object can have more fields than its type declares.
  if (isStrict && properties.length > 0) return true;
  return (
    checker.getIndexInfosOfType(type).some(({ valueType }) => holds(valueType)) ||
    properties.some((property) => {
      const propertyType = checker.getTypeOfSymbol(property);
      const isGenerated = property.declarations.some(({ path }) => path.includes("/kube/api/"));
      return (isGenerated && propertyType !== undefined && canBeNumber(propertyType)) || holds(propertyType);
    })
  );
}
const canBeNumber = (type: Type): boolean => (type.isUnionType() ? type.getTypes().some(canBeNumber) : !!(type.flags & TypeFlags.Number));

function findPlainCalls({ checker }: Project, source: SourceFile): string[] {
  const path = pathOf(source.fileName);
  const isCallOf = (node: Node, name: string): node is CallExpression =>
    isCallExpression(node) && source.text.slice(node.expression.pos, node.expression.end).endsWith(name);
  const problems: string[] = [];
  const check = (node: Node | undefined, advice: string): void => {
    const type = node && checker.getTypeAtLocation(node);
    if (node === undefined || type === undefined || !canHoldBigint(checker, type, HANDLES_API_OBJECTS.test(path))) return;
    problems.push(`${path}:${source.text.slice(0, node.getStart()).split("\n").length}: use ${advice}`);
  };
  const visit = (node: Node): void => {
    if (isCallOf(node, "JSON.stringify")) check(node.arguments[0], "encodeJson");
    if (isCallOf(node, "JSON.parse")) check(isAsExpression(node.parent) ? node.parent : node, "parseJson");
    node.forEachChild(visit);
  };
  visit(source);
  return problems;
}

function checkProject(project: Project): string[] {
  const names = project.program.getSourceFileNames().filter((name) => {
    const path = pathOf(name);
    return (path === SAMPLE || (path.startsWith("src/") && !EXEMPT.test(path))) && readFileSync(name, "utf8").includes("JSON.");
  });
  return names.flatMap((name) => findPlainCalls(project, project.program.getSourceFile(name) as SourceFile));
}

test("JSON.stringify and JSON.parse are not used for values that can hold a 64-bit integer", () => {
  const api = new API({ cwd: ROOT });
  try {
    const problems = new Set(api.createSnapshot({ openProjects: CONFIGS }).getProjects().flatMap(checkProject));
    // The sample proves that the check still recognizes each kind of mistake.
    const planted = readFileSync(resolve(ROOT, SAMPLE), "utf8")
      .split("\n")
      .flatMap((line, index) => (line.includes("// use ") ? [`${SAMPLE}:${index + 1}: ${line.split("// ")[1]}`] : []));
    expect([...problems].sort()).toEqual(planted.sort());
  } finally {
    api.close();
  }
}, 120_000);
