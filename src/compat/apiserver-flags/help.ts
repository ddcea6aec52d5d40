import { FLAGS, type FlagDefinition } from "./table.ts";

// Generates the output of `trimast kube-apiserver --help` from the table of flags, with one section for each level of support.

const SECTIONS: Readonly<Record<FlagDefinition["support"], string>> = {
  supported: "Supported",
  ignored: "Accepted; what happens instead",
  rejected: "Refused",
};

function describeFlag(flag: FlagDefinition): string {
  if (flag.support === "supported" && flag.defaultValue !== "") return `${flag.text} (default: ${flag.defaultValue})`;
  const allowed = flag.support === "rejected" ? flag.allowedValues.filter((value) => value !== "") : [];
  return allowed.length === 0 ? flag.text : `${flag.text} (allowed: ${allowed.join(", ")})`;
}

/**
 * Each flag gets a line that begins with its name, because envtest searches for that.
 */
export function helpText(): string {
  const flags = Object.entries<FlagDefinition>(FLAGS).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const sections = Object.entries(SECTIONS).map(([support, title]) => {
    const lines = flags.filter(([, flag]) => flag.support === support).map(([name, flag]) => `  --${name}  ${describeFlag(flag)}`);
    return `${title}:\n${lines.join("\n")}`;
  });
  return ["Usage: trimast kube-apiserver [flags]", "Takes kube-apiserver's own flags, with their defaults.", ...sections].join("\n\n");
}
