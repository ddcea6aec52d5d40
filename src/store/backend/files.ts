import { type Bytes, crc32c, fromLatin1, latin1 } from "../../lib/base/index.ts";
import type { Disk } from "../../lib/host/index.ts";
import { BackendDamaged, BackendTooNew } from "./types.ts";

/**
 * Format 1 stored one pair per key. `locksOutOlderReleases` has the same layout as `packs`: its higher number locks out releases that
 * would misread the member's state.
 */
export const FORMAT = { packs: 2, locksOutOlderReleases: 3 } as const;
export const CURRENT = "CURRENT";

/** The current generation. `used`: it has contained a checkpoint, so finding none in it is damage. */
export interface Current {
  readonly generation: number;
  readonly used: boolean;
  /** Format of the generation's contents. */
  readonly format: number;
}

export const generationName = (generation: number): string => `gen-${generation}`;
export function generationOf(name: string): number | undefined {
  return /^gen-[1-9]\d*$/.test(name) ? Number(name.slice(4)) : undefined;
}

function currentLine(current: Current): string {
  const text = `trimast-backend ${current.format} ${generationName(current.generation)} ${current.used ? "used" : "new"}`;
  return `${text} ${crc32c(fromLatin1(text)).toString(16).padStart(8, "0")}\n`;
}

export async function writeCurrent(disk: Disk, directory: string, current: Current): Promise<void> {
  await disk.replaceFile(`${directory}/${CURRENT}`, fromLatin1(currentLine(current)));
}

/** Returns undefined when the file does not exist. One line: magic, format version, generation, used or new, checksum. */
export function parseCurrent(bytes: Bytes | undefined, nativeDirectory: string): Current | undefined {
  const path = `${nativeDirectory}/${CURRENT}`;
  if (bytes === undefined) return undefined;
  const [, text = "", crc] = /^(.*) ([0-9a-f]{8})\n$/.exec(latin1(bytes)) ?? [];
  if (crc === undefined || Number.parseInt(crc, 16) !== crc32c(fromLatin1(text))) {
    throw new BackendDamaged(`${path} does not match its checksum`);
  }
  const [what, version, name, state] = text.split(" ");
  if (what !== "trimast-backend") throw new BackendDamaged(`${path} is not a backend's`);
  if (Number(version) > FORMAT.locksOutOlderReleases) {
    throw new BackendTooNew(
      `${path} has backend format ${version}, this program reads up to ${FORMAT.locksOutOlderReleases}: use the version that wrote it`,
    );
  }
  const generation = generationOf(name ?? "");
  if (generation === undefined) throw new BackendDamaged(`${path} names no generation`);
  return { generation, used: state === "used", format: Number(version) };
}
