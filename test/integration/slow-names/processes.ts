import { readdirSync, readFileSync } from "node:fs";

function commandOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}

/** Returns the living processes of this PID namespace whose command line contains the text. */
export const pidsOf = (text: string): readonly number[] =>
  readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && commandOf(name).includes(text))
    .map(Number);

export const helperPids = (): readonly number[] => pidsOf("trimast-lookup");
