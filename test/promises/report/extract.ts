import { execFile } from "node:child_process";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import type { ReleaseTypes } from "../types.ts";

export const REPORT_FILE = resolve("test/promises/report/trimast.api.md");
const EXTRACTOR = resolve("node_modules/@microsoft/api-extractor/bin/api-extractor");

const SILENT = { default: { logLevel: "none", addToApiReportFile: false } };
const CONFIG = {
  projectFolder: ".",
  mainEntryPointFilePath: "entries.d.ts",
  newlineKind: "lf",
  compiler: {
    skipLibCheck: true,
    overrideTsconfig: {
      files: ["entries.d.ts"],
      compilerOptions: { target: "esnext", module: "nodenext", types: ["node"], skipLibCheck: true },
    },
  },
  apiReport: { enabled: true, reportFolder: ".", includeForgottenExports: true },
  docModel: { enabled: false },
  dtsRollup: { enabled: false },
  tsdocMetadata: { enabled: false },
  messages: { extractorMessageReporting: SILENT, tsdocMessageReporting: SILENT },
};
/** The extractor's remarks on doc comments would change the report when no type does. */
const REMARK = /^ *\/\/(?!.*@deprecated).*\n| \(undocumented\)/gm;

/** Returns API Extractor's report of every type that the entries reach. `folder` holds their declarations. */
export async function extractReport(folder: string, { entries }: ReleaseTypes): Promise<string> {
  // The extractor takes one entry point, so each of the package's becomes a namespace.
  const namespaces = Object.entries(entries).map(([entry, file]) => {
    const name = `trimast${entry.slice(1).replace("/", "_")}`;
    return `import * as ${name} from "./${file}.js";\nexport { ${name} };\n`;
  });
  writeFileSync(join(folder, "entries.d.ts"), namespaces.join(""));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "trimast", version: "0.0.0", type: "module" }));
  writeFileSync(join(folder, "api-extractor.json"), JSON.stringify(CONFIG));
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"), "junction");
  await promisify(execFile)(process.execPath, [EXTRACTOR, "run", "--local"], { cwd: folder });
  return readFileSync(join(folder, "trimast.api.md"), "utf8").replace(REMARK, "");
}
