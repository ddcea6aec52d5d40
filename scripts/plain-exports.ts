// In esbuild's CommonJS, each use of another part's export calls two getters. README.md in src/lib/host/start has their cost.
import { type AnyNode, parse } from "acorn";

const isNode = (value: unknown): value is AnyNode => typeof value === "object" && value !== null && "type" in value;

function visit(node: AnyNode, take: (node: AnyNode) => void): void {
  take(node);
  for (const value of Object.values(node)) {
    if (isNode(value)) visit(value, take);
    else if (Array.isArray(value)) for (const item of value) if (isNode(item)) visit(item, take);
  }
}

function findTarget(node: AnyNode): AnyNode | undefined {
  if (node.type === "UpdateExpression") return node.argument;
  return node.type === "AssignmentExpression" || node.type === "ForInStatement" || node.type === "ForOfStatement" ? node.left : undefined;
}

/** Returns the names that may change: those that are assigned anywhere in any scope, and imports, which another module may assign. */
function findVariableNames(module: AnyNode): ReadonlySet<string> {
  const names = new Set<string>();
  visit(module, (node) => {
    const target = node.type === "ImportDeclaration" ? node : findTarget(node);
    if (target === undefined || target.type === "MemberExpression") return;
    visit(target, (inner) => inner.type === "Identifier" && names.add(inner.name));
  });
  return names;
}

/** Returns a statement for the end of this ES module's CommonJS form. It turns each export that never changes into a plain property. */
export function plainExportsFooter(moduleText: string): string {
  const module = parse(moduleText, { ecmaVersion: "latest", sourceType: "module" });
  const variables = findVariableNames(module);
  const nameOf = (node: AnyNode): string => (node.type === "Identifier" ? node.name : fail(node));
  const properties = module.body.flatMap((statement) => {
    if (!statement.type.startsWith("Export")) return [];
    if (statement.type !== "ExportNamedDeclaration" || statement.declaration || statement.source) return fail(statement);
    return statement.specifiers.map(({ local, exported }) => {
      const name = nameOf(exported);
      return variables.has(nameOf(local)) ? `get ${name}() { return live.${name}; }` : `${name}: live.${name}`;
    });
  });
  return `module.exports = ((live) => ({ __esModule: true, ${properties.join(", ")} }))(module.exports);`;
}

function fail({ type }: AnyNode): never {
  throw new Error(`a bundle must export its names in a plain list, but this one uses ${type}`);
}
