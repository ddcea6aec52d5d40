import type { EtcdSettings } from "./flags.ts";

// Says which data directory earlier releases chose for the same settings. `test/promises/etcd-settings.test.ts` compares this with
// their programs. Extend it whenever a change could give existing settings another directory.

/** Releases before 0.7.0 ignored YAML merges and keys with capitals. Those before 0.4.0 did not end a line at a CR without LF. */
export async function readAsEarlierReleases(text: string): Promise<readonly EtcdSettings[]> {
  const { readYaml } = await import("../../lib/base/yaml/index.ts");
  return [false, true].flatMap((keepsLoneCr) => {
    const read = readYaml(text, { keepsLoneCr });
    if (read.kind === "error") return [];
    try {
      const entries = Object.entries<unknown>(read.document.toJS() ?? {}).filter(([, value]) => value !== null && value !== "");
      return [new Map(entries.map(([key, value]) => [key, String(value)]))];
    } catch {
      // An alias has no anchor in this reading, so those releases did not start.
      return [];
    }
  });
}

/** Release 0.1.0 did not replace an empty flag with its default, so `--data-dir=` meant the working directory. */
export const earlierDataDirOf = (settings: EtcdSettings): string => settings.get("data-dir") ?? `${settings.get("name") ?? "default"}.etcd`;
