// `npm run types` writes the report of the public types again.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readTypes } from "../types.ts";
import { extractReport, REPORT_FILE } from "./extract.ts";

const folder = mkdtempSync(join(tmpdir(), "trimast-types-"));
try {
  writeFileSync(REPORT_FILE, await extractReport(folder, await readTypes(process.cwd(), folder)));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
