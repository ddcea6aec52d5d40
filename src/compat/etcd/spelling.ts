import { OperationError } from "../../operations/base/index.ts";
import { keyOfFlag } from "./file-keys.ts";
import { type Env, flagKind, parseEtcdArgs } from "./flags.ts";

// Settings are checked under the names of their flags. If they came from a file or from variables, errors use those names instead.

const FLAG = /(?<![\w/.-])(?:flag )?--([a-z][a-z0-9-]*)/g;
const ASSIGNMENT = /^--([a-z][a-z0-9-]*)(?:[ =](\S+))?$/;
const REASONS: readonly OperationError["reason"][] = ["wrongValue", "etcdFlagUnsupported", "wrongDirectory", "foreignFiles"];
/** The flags in this advice belong to another program. */
const RESTORE_COMMAND = "etcdutl snapshot restore";
const variableOf = (flag: string): string => `ETCD_${flag.toUpperCase().replaceAll("-", "_")}`;

export function inUsersFormat(error: unknown, args: readonly string[], env: Env): unknown {
  if (!(error instanceof OperationError) || !REASONS.includes(error.reason)) return error;
  let flags: ReadonlyMap<string, string>;
  try {
    flags = parseEtcdArgs(args);
  } catch {
    // The error is in the flags themselves.
    return error;
  }
  const file = flags.get("config-file") || env["ETCD_CONFIG_FILE"];
  const spell = (flag: string): string => {
    if (file) return keyOfFlag(flag);
    return flags.size === 0 || env[variableOf(flag)] ? variableOf(flag) : `--${flag}`;
  };
  const rename = (text: string): string =>
    text.replace(FLAG, (whole, flag: string) => (flagKind(flag) === undefined || spell(flag) === `--${flag}` ? whole : spell(flag)));
  const rewriteFix = (fix: string): string => {
    if (fix.includes(RESTORE_COMMAND)) return fix;
    const assignments = fix.split(/ (?=--)/).map((part) => ASSIGNMENT.exec(part));
    if (rename(fix) === fix || !assignments.every((match) => match !== null)) return rename(fix);
    return assignments.map(([, flag = "", value = "true"]) => `${spell(flag)}${file ? ": " : "="}${value}`).join(" and ");
  };
  const fix = typeof error.fix === "string" ? rewriteFix(error.fix) : error.fix;
  return new OperationError(error.reason, `${file ? `${file}: ` : ""}${rename(error.message)}`, { fix, cause: error.cause });
}
