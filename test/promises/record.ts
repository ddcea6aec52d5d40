// Writes down what a release promises: `node test/promises/record.ts CHECKOUT`, where CHECKOUT is built. Run it once
// for each release, on its own sources; a recorded release is never written again.
import "../kit/home.ts";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { examplesOf } from "../kit/examples.ts";
import { recordData } from "./data.ts";
import { observeOutputs } from "./outputs.ts";
import { readSurface } from "./surface.ts";
import { exportedNames, readTypes } from "./types.ts";

const [checkout] = process.argv.slice(2);
if (checkout === undefined) throw new Error("record.ts CHECKOUT: the built sources of the release");
const root = resolve(checkout);
const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { readonly version: string };
const into = resolve("test/promises/releases", version);
if (existsSync(into)) throw new Error(`${into} exists: a promise is not written twice`);
const work = mkdtempSync(join(tmpdir(), "trimast-promises-"));
try {
  const surface = { ...(await readSurface(root)), ...(await observeOutputs(root, work)) };
  const names = exportedNames(await readTypes(root, join(work, "types")));
  const data = await recordData(root, join(work, "data"));
  mkdirSync(into, { recursive: true });
  writeFileSync(join(into, "surface.json"), `${JSON.stringify(surface, null, 2)}\n`);
  writeFileSync(join(into, "exported-names.json"), `${JSON.stringify(names, null, 2)}\n`);
  writeFileSync(join(into, "manual.json"), `${JSON.stringify(examplesOf(root, "overview.md"), null, 2)}\n`);
  writeFileSync(join(into, "commit"), execFileSync("git", ["rev-parse", "HEAD"], { cwd: root }));
  for (const [name, archive] of Object.entries(data)) writeFileSync(join(into, name), archive);
} finally {
  rmSync(work, { recursive: true, force: true });
}
