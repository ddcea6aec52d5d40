#!/usr/bin/env node
// Writes src/control-plane/apiserver/bootstrap/objects.ts from the objects that a fresh Kubernetes apiserver makes by itself.
// Roles are not among them, because `npm run kubernetes` reads those from the source.
//   node scripts/generate-bootstrap.ts OBJECTS.json [--check]
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";

const OUT = resolve(import.meta.dirname, "../src/control-plane/apiserver/bootstrap/objects.ts");
const KINDS = {
  priorityclasses: "PriorityClass",
  flowschemas: "FlowSchema",
  prioritylevelconfigurations: "PriorityLevelConfiguration",
  servicecidrs: "ServiceCIDR",
  apiservices: "APIService",
};
const HELP = `It needs the objects of a new kube-apiserver over an empty etcd, before anything else wrote to it:
  kubectl get ${Object.keys(KINDS).join(",")} -A -o json > objects.json
  node scripts/generate-bootstrap.ts objects.json`;
function fail(why: string): never {
  console.error(`${why}\n${HELP}`);
  process.exit(2);
}

const [file = ""] = process.argv.slice(2);
if (file === "" || file.startsWith("-")) fail("The objects are missing.");
const written = readObjects();

interface Listed {
  readonly kind?: string;
  readonly metadata: object;
  readonly status?: unknown;
}

/** One list, as kubectl writes it, or a list for each resource. */
function readObjects(): Readonly<Record<string, readonly Listed[]>> {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch (error) {
    return fail(`${file} cannot be read: ${(error as Error).message}`);
  }
}
function objectsOf([resource, kind]: readonly [string, string]): readonly Listed[] {
  const objects = written["items"]?.filter((o) => o.kind === kind) ?? written[resource] ?? [];
  return objects.length === 0 ? fail(`${file} has no ${resource}.`) : objects;
}

const KEPT = ["name", "namespace", "labels", "annotations"];
/** Without what every server decides for itself. */
function bare({ status: _, ...object }: Listed): object {
  return { ...object, metadata: Object.fromEntries(Object.entries(object.metadata).filter(([name]) => KEPT.includes(name))) };
}
const quoted = (text: string): string => `'${text.replace(/[\\']/g, "\\$&")}'`;
const lines = Object.entries(KINDS)
  .flatMap(objectsOf)
  .map((object) => `  ${quoted(JSON.stringify(bare(object)))},`);
const text = `// Made by scripts/generate-bootstrap.ts: objects of a fresh Kubernetes apiserver, one a line.
/** Texts, so that a start parses them and the program does not carry them as code. */
export const BOOTSTRAP_OBJECTS: readonly string[] = [\n${lines.join("\n")}\n];\n`;

if (!process.argv.includes("--check")) writeFileSync(OUT, text);
else if (readFileSync(OUT, "utf8") !== text) {
  console.error("src/control-plane/apiserver/bootstrap/objects.ts is not what these objects make: generate it again");
  process.exitCode = 1;
}
