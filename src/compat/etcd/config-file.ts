import { existsSync } from "node:fs";
import { readText } from "../../lib/host/text/index.js";
import { OperationError } from "../../operations/base/index.js";
import { etcdSettings, flagKind, type Note, noEffectNote, type ParsedEtcd } from "./flags.js";
import { SECURITY_SECTIONS } from "./tls.js";

/** etcd's own configuration file. As etcd has it: with a file, flags and variables count for nothing. */
export async function readConfigFile(file: string): Promise<ParsedEtcd> {
  if (!existsSync(file)) throw new OperationError("wrongSettings", `error loading config file ${file}: no such file`);
  const read = (await import("../../lib/base/yaml/index.js")).readYaml(readText(file));
  if (read.kind === "error")
    throw new OperationError("wrongSettings", `error loading config file ${file}: line ${read.line}: ${read.message}`);
  const content: unknown = read.document.toJS() ?? {};
  if (typeof content !== "object" || content === null || Array.isArray(content))
    throw new OperationError("wrongSettings", `error loading config file ${file}: it is no mapping`, {
      fix: "write `name: m1`, one setting a line",
    });
  const notes: Note[] = [
    {
      level: "info",
      message: "loaded server configuration, other configuration command line flags and environment variables will be ignored",
      fields: { path: file },
    },
  ];
  const args = Object.entries(content).flatMap(([key, value]: [string, unknown]) => {
    if (isUnset(value)) return [];
    const section = SECURITY_SECTIONS[key];
    if (section !== undefined && typeof value === "object") return securityArgs(key, section, value as object);
    if (key === SOCKET_OPTIONS) {
      notes.push(noEffectNote(key, "sockets have the default options of Node.js"));
      return [];
    }
    if (flagKind(key) === undefined) {
      // etcd passes over them in silence.
      notes.push({ level: "warn", message: "unknown key in the configuration file", fields: { key } });
      return [];
    }
    return [argument(key, value)];
  });
  const parsed = etcdSettings(args, {});
  return { settings: parsed.settings, notes: [...notes, ...parsed.notes] };
}

/** Its settings have flags too, which change nothing here. */
const SOCKET_OPTIONS = "socket-options";
const isUnset = (value: unknown): boolean => value === null || value === undefined || value === "";

/** Lists as flags write them. A bare number where a time is expected counts nanoseconds, since it is Go that reads it. */
function argument(flag: string, value: unknown): string {
  const text = Array.isArray(value) ? value.join() : typeof value === "object" ? JSON.stringify(value) : String(value);
  return `--${flag}=${flagKind(flag) === "duration" && /^\d+$/.test(text) && text !== "0" ? `${text}ns` : text}`;
}

/** Certificates of one side. A misspelt key would leave a port open, so here it is refused. */
function securityArgs(name: string, section: Readonly<Record<string, string>>, values: object): string[] {
  return Object.entries(values).flatMap(([key, value]: [string, unknown]) => {
    if (isUnset(value)) return [];
    const flag = section[key];
    if (flag !== undefined) return [argument(flag, value)];
    throw new OperationError("wrongSettings", `${name} has no key ${key}; there are ${Object.keys(section).join(", ")}`);
  });
}
