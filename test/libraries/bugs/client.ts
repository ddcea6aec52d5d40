// Runs one client of the table as a service, and prints its record. The arguments are its name and SCOPE=URL,URL.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { findRow } from "./table.ts";

const [name = "", argument = ""] = process.argv.slice(2);
const [scope = "", endpoints = ""] = argument.split("=");
const revisionFile = join(process.env["RECORDS"] as string, "revision");
process.stdin.resume().on("end", () => process.exit());
await findRow(name).run?.({
  name,
  scope,
  endpoints: endpoints.split(","),
  record: (kind, revision, key = "") => console.log(`0 ${Date.now()} ${kind} ${revision} ${key}`),
  progress: () => console.log("progress"),
  harm: (kind) => console.log(`harm ${kind}`),
  knownRevision: () => Number(readFileSync(revisionFile, { encoding: "utf8", flag: "a+" })),
});
