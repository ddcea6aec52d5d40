import { escapeControls } from "../../lib/base/index.ts";
import type { Log, LogFields, LogLevel } from "../../lib/host/index.ts";
import { withSourceStacks } from "../../lib/host/node/index.ts";
import { writeLogLine } from "../../lib/host/start/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { type EtcdSettings, isTrue, listOf } from "./flags.ts";
import { logFile, type Rotation, rotationOf } from "./log-files.ts";

/** etcd's levels; the last three end the process there and are errors here. */
const LEVELS: Readonly<Record<string, LogLevel>> = {
  debug: "debug",
  info: "info",
  warn: "warn",
  warning: "warn",
  error: "error",
  dpanic: "error",
  panic: "error",
  fatal: "error",
};
const SEVERITY: Readonly<Record<LogLevel, number>> = { debug: 0, info: 1, warn: 2, error: 3 };
const FORMATS = ["json", "console"] as const;

/** Log lines as etcd's own logger writes them, to wherever its flags say. */
export function etcdLog(settings: EtcdSettings): Log {
  const format = oneOf("log-format", settings.get("log-format") || "json", FORMATS);
  const level = isTrue(settings.get("debug")) ? "debug" : LEVELS[(settings.get("log-level") || "info").toLowerCase()];
  if (level === undefined) {
    throw new OperationError("wrongValue", `unrecognized level: "${settings.get("log-level")}"`, { fix: "--log-level info" });
  }
  const writers = outputsOf(settings);
  const at =
    (of: LogLevel, context: LogFields) =>
    (message: string, fields: LogFields = {}): void => {
      if (SEVERITY[of] < SEVERITY[level]) return;
      const all = { ...context, ...withSourceStacks(fields) };
      const line = escapeControls(format === "json" ? jsonLine(of, message, all) : consoleLine(of, message, all));
      for (const write of writers) write(line);
    };
  const make = (context: LogFields): Log => ({
    debug: at("debug", context),
    info: at("info", context),
    warn: at("warn", context),
    error: at("error", context),
    with: (fields) => make({ ...context, ...fields }),
  });
  return make({});
}

function oneOf<T extends string>(flag: string, value: string, known: readonly T[]): T {
  const found = known.find((name) => name === value);
  if (found !== undefined) return found;
  throw new OperationError("wrongValue", `--${flag} ${value} is not one of ${known.join(", ")}`, { fix: `--${flag} ${known[0]}` });
}

/** Names that are no files. Under systemd, what a service writes there is in its journal. */
const DESCRIPTORS: Readonly<Record<string, 1 | 2>> = { default: 2, stderr: 2, "systemd/journal": 2, stdout: 1 };

function outputsOf(settings: EtcdSettings): readonly ((line: string) => void)[] {
  const list = settings.get("log-outputs") || settings.get("log-output") || "default";
  const names = [...new Set(listOf(list))];
  const rotation = isTrue(settings.get("enable-log-rotation")) ? rotationOf(settings.get("log-rotation-config-json") || "{}") : undefined;
  if (names.length > 1 && names.includes("default"))
    throw new OperationError("wrongValue", `multi logoutput for "default" is not supported yet`, { fix: "--log-outputs stderr,FILE" });
  if (rotation !== undefined && names.filter((name) => !(name in DESCRIPTORS)).length !== 1)
    throw new OperationError("wrongValue", "log outputs requires a single file path when log rotation is enabled", {
      fix: "--log-outputs FILE",
    });
  return names.map((name) => writerOf(name, rotation));
}

function writerOf(name: string, rotation: Rotation | undefined): (line: string) => void {
  const fd = DESCRIPTORS[name];
  return fd === undefined ? logFile(name, rotation) : (line) => writeLogLine(fd, line);
}

const plain = (fields: LogFields): Record<string, unknown> =>
  Object.fromEntries(Object.entries(fields).map(([k, v]) => [k, typeof v === "bigint" ? String(v) : v]));
const jsonLine = (level: LogLevel, msg: string, fields: LogFields): string =>
  `${JSON.stringify({ level, ts: new Date().toISOString(), caller: "trimast", msg, ...plain(fields) })}\n`;
const consoleLine = (level: LogLevel, msg: string, fields: LogFields): string => {
  const more = Object.keys(fields).length === 0 ? "" : `\t${JSON.stringify(plain(fields))}`;
  return `${new Date().toISOString()}\t${level}\ttrimast\t${msg}${more}\n`;
};
