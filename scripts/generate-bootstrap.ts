#!/usr/bin/env node
// Writes src/control-plane/apiserver/bootstrap/objects.ts from the objects that a new kube-apiserver created when the oracle was recorded.
// Roles are not among them, because `npm run kubernetes` reads those from the source.
//   node scripts/generate-bootstrap.ts
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { readSurface } from "../test/oracle/surface.ts";

const OUT = resolve(import.meta.dirname, "../src/control-plane/apiserver/bootstrap/objects.ts");

const quoted = (text: string): string => `'${text.replace(/[\\']/g, "\\$&")}'`;
const lines = readSurface().objects.map((object) => `  ${quoted(JSON.stringify(object))},`);
const text = `// Made by scripts/generate-bootstrap.ts: objects of a fresh Kubernetes apiserver, one a line.
/** Texts, so that a start parses them and the program does not carry them as code. */
export const BOOTSTRAP_OBJECTS: readonly string[] = [\n${lines.join("\n")}\n];\n`;

writeFileSync(OUT, text);
