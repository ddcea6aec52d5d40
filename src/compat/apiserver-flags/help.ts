import { FLAGS, type FlagDefinition } from "./table.js";

// Generates the output of `trimast kube-apiserver --help` from the table of flags. Flags are grouped by their level of support, which
// the table calls `fate`:
// - "effect": The flag is supported. `text` describes it, and `byDefault` is its default value, or "" if it has none.
// - "accepted": The flag is ignored. `text` says what the server does instead.
// - "refused": The flag makes startup fail. `text` gives the reason.

const SECTIONS: Readonly<Record<FlagDefinition["fate"], string>> = {
  effect: "Supported",
  accepted: "Accepted; what happens instead",
  refused: "Refused",
};

function describeFlag(flag: FlagDefinition): string {
  if (flag.fate === "effect" && flag.byDefault !== "") return `${flag.text} (default: ${flag.byDefault})`;
  // `except` lists the values that are allowed although the flag is otherwise rejected.
  const allowed = flag.fate === "refused" ? flag.except.filter((value) => value !== "") : [];
  return allowed.length === 0 ? flag.text : `${flag.text} (allowed: ${allowed.join(", ")})`;
}

/**
 * Each flag gets a line that begins with its name, because envtest searches for that. docs/kube-apiserver.md is generated from
 * this text.
 */
export function helpText(): string {
  const flags = Object.entries<FlagDefinition>(FLAGS).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const sections = Object.entries(SECTIONS).map(([fate, title]) => {
    const lines = flags.filter(([, flag]) => flag.fate === fate).map(([name, flag]) => `  --${name}  ${describeFlag(flag)}`);
    return `${title}:\n${lines.join("\n")}`;
  });
  return ["Usage: trimast kube-apiserver [flags]", "Takes kube-apiserver's own flags, with their defaults.", ...sections].join("\n\n");
}
