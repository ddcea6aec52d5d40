import type { Fix } from "../../cluster/settings/index.ts";
import { nearest } from "../../lib/base/index.ts";
import { CliError, ERRORS, type ErrorCode, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { paint, table } from "../style.ts";

/** What an error code means, offline; without a code, the list. */
export function explain(code: string | undefined, out: Out): ExitCode {
  if (code === undefined) {
    out.print(table(Object.entries(ERRORS).map(([c, r]) => [c, r.title])));
    return EXIT.done;
  }
  const errorCode = code.toUpperCase();
  if (!(errorCode in ERRORS)) {
    const near = nearest(errorCode, Object.keys(ERRORS));
    throw new CliError("TE0002", `there is no error ${code}${near ? `. Did you mean ${near}?` : ""}`, {
      fix: "trimast explain lists them all",
    });
  }
  const row = ERRORS[errorCode as ErrorCode];
  out.print(
    `${paint(out.style, "bold", errorCode)} ${row.title}\n\n  ${row.why}\n\n  fix:       ${fixLines(row.fix).join("\n             ")}\n  exit code: ${row.exit}`,
  );
  return EXIT.done;
}

const STARTED_BY = { up: "up", init: "init, join", master: "master", etcd: "etcd" } as const;

/** The error may come from another machine, so each kind of cluster gets its line. */
function fixLines(fix: Fix): readonly string[] {
  if (typeof fix === "string") return [fix];
  return Object.entries(STARTED_BY).map(([kind, commands]) => `${`(${commands})`.padEnd(13)}${fix(kind as keyof typeof STARTED_BY)}`);
}
