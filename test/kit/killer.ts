/**
 * The source of a module for `node --import`, which kills the process before it renames or removes a file below its working directory.
 * The variable KILL_AT selects the call: by its number, or by a regular expression for "FUNCTION PATH...".
 */
export const KILLER = `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { resolve } from "node:path";
const at = process.env.KILL_AT;
let calls = 0;
for (const name of ["renameSync", "rmSync", "rmdirSync"]) {
  const real = fs[name];
  fs[name] = (...args) => {
    // The program's cache of compiled code is elsewhere.
    if (!resolve(String(args[0])).startsWith(process.cwd())) return real(...args);
    if (String(++calls) === at || new RegExp("^" + at + "$").test([name, ...args.filter((a) => typeof a === "string")].join(" ")))
      process.kill(process.pid, "SIGKILL");
    return real(...args);
  };
}
syncBuiltinESMExports();
`;
