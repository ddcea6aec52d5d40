import type { Descriptor } from "./manifest.ts";

/** What an image needs of a machine. */
export interface Platform {
  readonly os: string;
  readonly architecture: string;
  readonly variant: string;
  /** Of the system, beyond what each has; Linux has no names for any. Absent: none. */
  readonly features?: readonly string[];
}
export interface IndexEntry extends Descriptor {
  readonly platform: Platform | undefined;
  readonly annotations: Readonly<Record<string, string>>;
}

/** As images name it, where tools write something else. Source: containerd's platforms. */
const SAME: Readonly<Record<string, string>> = {
  "i386/": "386/",
  "x86_64/": "amd64/",
  "x86-64/": "amd64/",
  "amd64/v1": "amd64/",
  "aarch64/": "arm64/v8",
  "arm64/": "arm64/v8",
  "arm64/8": "arm64/v8",
  "arm/": "arm/v7",
  "arm/7": "arm/v7",
  "arm/6": "arm/v6",
  "arm/5": "arm/v5",
  "armhf/": "arm/v7",
  "armel/": "arm/v6",
};
const processorOf = ({ architecture, variant }: Platform): string => {
  const name = `${architecture}/${variant}`.toLowerCase();
  return SAME[name] ?? name;
};
/** Processors whose programs run on others too, best first. */
const ARM = ["arm/v8", "arm/v7", "arm/v6", "arm/v5"];
function runnable(machine: Platform): readonly string[] {
  const own = processorOf(machine);
  if (own === "amd64/") return [own, "386/"];
  if (own === "arm64/v8") return [own, ...ARM];
  return ARM.includes(own) ? ARM.slice(ARM.indexOf(own)) : [own];
}

/** The entry of an index for a machine. An entry without a platform fits every machine, but later than one that names it. */
export function choosePlatform(entries: readonly IndexEntry[], machine: Platform): IndexEntry | undefined {
  const possible = entries.filter(({ platform }) => (platform?.os || machine.os) === machine.os && !platform?.features?.length);
  for (const processor of runnable(machine)) {
    const entry = possible.find(({ platform }) => platform !== undefined && processorOf(platform) === processor);
    if (entry !== undefined) return entry;
  }
  return possible.find(({ platform }) => platform === undefined);
}
