import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { nearest } from "../../lib/base/index.ts";
import { OperationError } from "../base/index.ts";

/**
 * Validates a master's name from the command line, and returns it. For an unknown name it throws, and suggests the most
 * similar valid name. `nodes` are further names to list in the error.
 */
export function requireMasterName(
  spec: { readonly masters: readonly { readonly name: string }[] },
  name: string,
  nodes: readonly string[] = [],
): string {
  const masters = spec.masters.map((m) => m.name);
  if (masters.includes(name)) return name;
  const names = [...masters, ...nodes];
  // Some commands accept "leader" in place of a master's name.
  const suggestion = nearest(name, [...names, "leader"]);
  const hint = suggestion === undefined ? "" : `. Did you mean ${suggestion}?`;
  const noun = nodes.length > 0 ? "master or node" : "master";
  throw new OperationError("noSuchMaster", `no ${noun} named ${name}: there are ${names.join(", ")}${hint}`);
}

/** Validates a list of arguments, each of which may have several names separated by commas. */
export const parseMasterNames = (spec: ClusterSpec, list: readonly string[]): readonly string[] =>
  list
    .flatMap((part) => part.split(","))
    .filter((n) => n !== "")
    .map((n) => requireMasterName(spec, n));
