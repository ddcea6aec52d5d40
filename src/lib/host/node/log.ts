import { escapeControls } from "../../base/index.ts";
import type { Log, LogFields, LogLevel } from "../index.ts";
import { applySourceMaps, writeLogLine } from "../start/index.ts";

const SEVERITY: Readonly<Record<LogLevel, number>> = { debug: 10, info: 20, warn: 30, error: 40 };

export interface NodeLogOptions {
  /** Lines of a lower level are not written. */
  readonly level?: LogLevel;
  /** `json`: one object per line, for machines. `text`: for reading. */
  readonly format?: "json" | "text";
  /** Receives each line, including its newline; standard error by default. */
  readonly write?: (line: string) => void;
  readonly wallMs?: () => number;
}

interface Sink {
  readonly severity: number;
  readonly format: "json" | "text";
  readonly write: (line: string) => void;
  readonly wallMs: () => number;
}

/** Writes each line at once, without a buffer: the last line before an abort is the most important one. */
export function createNodeLog(options: NodeLogOptions = {}): Log {
  const sink: Sink = {
    severity: SEVERITY[options.level ?? "info"],
    format: options.format ?? "text",
    write: options.write ?? ((line) => writeLogLine(2, line)),
    wallMs: options.wallMs ?? Date.now,
  };
  return logWith(sink, {});
}

function logWith(sink: Sink, context: LogFields): Log {
  const at = (level: LogLevel) => (message: string, fields?: LogFields) => {
    if (SEVERITY[level] < sink.severity) return;
    const all = fields === undefined ? context : { ...context, ...withSourceStacks(fields) };
    // Escape control characters, because logs contain client input and are read in terminals.
    sink.write(escapeControls(sink.format === "json" ? jsonLine(sink, level, message, all) : textLine(sink, level, message, all)));
  };
  return {
    debug: at("debug"),
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    with: (fields) => logWith(sink, { ...context, ...fields }),
  };
}

/** Any field may contain a stack trace, whose frames name the bundle's files. */
export const withSourceStacks = (fields: LogFields): LogFields =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, typeof value === "string" ? applySourceMaps(value) : value]));

function jsonLine(sink: Sink, level: LogLevel, message: string, fields: LogFields): string {
  const line: Record<string, unknown> = { time: new Date(sink.wallMs()).toISOString(), level, message };
  for (const [name, value] of Object.entries(fields)) line[name] = typeof value === "bigint" ? String(value) : value;
  return `${JSON.stringify(line)}\n`;
}

function textLine(sink: Sink, level: LogLevel, message: string, fields: LogFields): string {
  let line = `${new Date(sink.wallMs()).toISOString()} ${level.toUpperCase().padEnd(5)} ${message}`;
  for (const [name, value] of Object.entries(fields)) if (value !== undefined) line += ` ${name}=${textValue(value)}`;
  return `${line}\n`;
}

/** Quotes a value if its end would otherwise be ambiguous; a newline in a value must not forge a log line. */
function textValue(value: string | number | boolean | bigint): string {
  const text = String(value);
  return /^[\w.:/@+-]+$/.test(text) ? text : JSON.stringify(text);
}
