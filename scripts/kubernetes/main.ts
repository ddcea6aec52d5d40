#!/usr/bin/env node
// Writes all tables that come from a checkout of Kubernetes, and prints what the release changes.
//   npm run kubernetes -- CHECKOUT [--check]
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { isCheck } from "./checkout.ts";
import { gatedFields, gates } from "./gates.ts";
import { messages } from "./messages.ts";
import { newFields } from "./new-fields.ts";
import { describeConformance, describeDiscovery } from "./reports.ts";
import { roles } from "./roles.ts";

// Everything is read before anything is written, so that a failure leaves the tables of one release.
const outputs = [messages, newFields, gatedFields, gates, roles];
console.log([...outputs.flatMap(({ changes }) => changes), ...describeDiscovery(), ...describeConformance()].join("\n"));

for (const { file, text } of outputs) {
  const path = resolve(import.meta.dirname, "../..", file);
  if (!isCheck) writeFileSync(path, text);
  else if (readFileSync(path, "utf8") !== text) {
    console.error(`${file} is not what this checkout generates.`);
    process.exitCode = 1;
  }
}
