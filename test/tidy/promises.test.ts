import { globSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import {
  isArrowFunction,
  isCallExpression,
  isClassDeclaration,
  isClassExpression,
  isFunctionDeclaration,
  isFunctionExpression,
  isMethodDeclaration,
  isPropertyAccessExpression,
  isThrowStatement,
  isTryStatement,
  type Node,
  SyntaxKind,
} from "typescript/ast";
import { API, type Checker, type Project, SignatureKind, type Type } from "typescript/sync";
import { afterAll, beforeAll, expect, test } from "vitest";
import { slashed } from "../kit/systems.ts";

/**
 * A function whose type is a promise has to reject. If it throws instead, `call().catch(...)` catches nothing: in the handler of an event that
 * is an uncaught exception, which ends the process. `async` makes a `throw` a rejection.
 */

const ROOT = resolve(import.meta.dirname, "../..");
let api: API;
let project: Project;
beforeAll(() => {
  api = new API({ cwd: ROOT });
  const [first] = api.createSnapshot({ openProjects: [join(ROOT, "tsconfig.json")] }).getProjects();
  project = first as Project;
});
afterAll(() => api.close());

const isFunction = (node: Node): boolean =>
  isFunctionDeclaration(node) || isFunctionExpression(node) || isArrowFunction(node) || isMethodDeclaration(node);
const isAsync = (node: Node): boolean =>
  [...((node as { readonly modifiers?: Iterable<Node> }).modifiers ?? [])].some(({ kind }) => kind === SyntaxKind.AsyncKeyword);
/** Callbacks of promises may throw: that rejects the next promise. */
function isCallback({ parent }: Node): boolean {
  if (!isCallExpression(parent) || !isPropertyAccessExpression(parent.expression)) return false;
  return ["then", "catch", "finally"].includes(parent.expression.name.text);
}

/** Whether a `throw` leaves the function; those of functions and classes within it do not count. */
function throws(node: Node): boolean {
  if (isThrowStatement(node)) return true;
  if (isFunction(node) || isClassDeclaration(node) || isClassExpression(node)) return false;
  if (isTryStatement(node) && node.catchClause !== undefined) return [node.catchClause, node.finallyBlock].some((n) => n && throws(n));
  return node.forEachChild((child) => throws(child) || undefined) === true;
}

function isPromised(checker: Checker, node: Node): boolean {
  const isPromise = (type: Type | undefined): boolean => type?.getSymbol()?.name === "Promise";
  const returned = (type: Type | undefined): boolean =>
    type !== undefined &&
    checker.getSignaturesOfType(type, SignatureKind.Call).some((signature) => isPromise(checker.getReturnTypeOfSignature(signature)));
  if (returned(checker.getTypeAtLocation(node))) return true;
  return (isArrowFunction(node) || isFunctionExpression(node)) && returned(checker.getContextualType(node));
}

function throwing(file: string): readonly string[] {
  const source = project.program.getSourceFile(file);
  const found: string[] = [];
  const look = (node: Node): void => {
    const body = isFunction(node) ? (node as { readonly body?: Node }).body : undefined;
    if (body !== undefined && !isAsync(node) && !isCallback(node) && throws(body) && isPromised(project.checker, node)) {
      const line = source?.text.slice(0, node.getStart()).split("\n").length;
      found.push(`${slashed(relative(ROOT, file))}:${line}`);
    }
    node.forEachChild(look);
  };
  source?.forEachChild(look);
  return found;
}

test("functions that return promises reject instead of throwing: those with a throw are async", () => {
  const files = project.program.getSourceFileNames().filter((file) => file.startsWith(join(ROOT, "src/")));
  expect(files.length, "the compiler lists the sources").toBeGreaterThan(1_000);
  expect(files.flatMap(throwing)).toEqual([]);
});

test("every property is awaited, because a test would otherwise pass before its property has run", () => {
  const isDropped = (file: string) => /(?<!(?:await|return|=>)\s+)\bfc\.assert\(/.test(readFileSync(join(ROOT, file), "utf8"));
  expect(globSync("test/**/*.ts", { cwd: ROOT }).filter(isDropped)).toEqual([]);
});
