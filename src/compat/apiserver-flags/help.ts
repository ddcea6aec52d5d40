import { FLAGS, type FlagDefinition } from "./table.js";

// Generates the output of `trimast kube-apiserver --help` from the table of flags. Flags are grouped by their level of
// support (`fate`): supported, accepted without their usual effect, or rejected.

const SECTIONS: Readonly<Record<FlagDefinition["fate"], string>> = {
  effect: "Supported",
  accepted: "Accepted; what happens instead",
  refused: "Refused",
};

function describeFlag(row: FlagDefinition): string {
  if (row.fate === "effect" && row.byDefault !== "") return `${row.text} (default: ${row.byDefault})`;
  // `except` lists the values that are allowed although the flag is otherwise rejected.
  const allowed = row.fate === "refused" ? row.except.filter((value) => value !== "") : [];
  return allowed.length === 0 ? row.text : `${row.text} (allowed: ${allowed.join(", ")})`;
}

/** Each flag gets a line that begins with its name, because envtest searches for that. docs/kube-apiserver.md is generated from this text. */
export function helpText(): string {
  const rows = Object.entries<FlagDefinition>(FLAGS).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const sections = Object.entries(SECTIONS).map(([fate, title]) => {
    const lines = rows.filter(([, row]) => row.fate === fate).map(([name, row]) => `  --${name}  ${describeFlag(row)}`);
    return `${title}:\n${lines.join("\n")}`;
  });
  return ["Usage: trimast kube-apiserver [flags]", "Takes kube-apiserver's own flags, with their defaults.", ...sections].join("\n\n");
}
