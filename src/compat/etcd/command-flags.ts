import type { FlagKind } from "../../cluster/settings/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { checkKind } from "./flags.ts";

/** Arguments of etcd's own commands `gateway start` and `grpc-proxy start`: flags may stand on either side of `start`, and lists may be given
 *  in several flags. */
export function commandFlags(
  command: string,
  args: readonly string[],
  known: Readonly<Record<string, FlagKind>>,
): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const verbs: string[] = [];
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] as string;
    const match = /^--([a-z][a-z0-9-]*)(?:=([\s\S]*))?$/.exec(arg);
    if (match === null) {
      verbs.push(arg);
      continue;
    }
    const name = match[1] as string;
    const kind = Object.hasOwn(known, name) ? known[name] : undefined;
    if (kind === undefined)
      throw new OperationError("etcdFlagUnknown", `unknown flag --${name} of ${command}`, { fix: `trimast etcd ${command} --help` });
    const value = match[2] ?? (kind === "bool" ? "true" : args[++i]);
    if (value === undefined) throw new OperationError("wrongValue", `flag --${name} needs a value`, { fix: `--${name}=VALUE` });
    checkKind(name, kind, value);
    const before = values.get(name);
    values.set(name, before === undefined || kind !== "string" ? value : `${before},${value}`);
  }
  if (verbs.join(" ") !== "start")
    throw new OperationError("usage", `${command} has one command, start, not "${verbs.join(" ")}"`, {
      fix: `trimast etcd ${command} start --endpoints 127.0.0.1:2379`,
    });
  return values;
}
