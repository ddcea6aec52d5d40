import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ContainerEdits } from "./edits.ts";

/** Where a machine's devices are described; what stands in the later one wins. Source: the Container Device Interface. */
export const CDI_FOLDERS = ["/etc/cdi", "/var/run/cdi"] as const;
/** Parts of edits that are carried out. Another one would change what a container gets: the device is refused. */
const EDITS: ReadonlySet<string> = new Set(["env", "deviceNodes", "mounts", "hooks", "additionalGids"]);

interface Description {
  /** `vendor.com/class`. */
  readonly kind: string;
  readonly devices: readonly { readonly name: string; readonly containerEdits?: ContainerEdits }[];
  /** For each container that gets any of the devices. */
  readonly containerEdits?: ContainerEdits;
}
interface Found {
  readonly description: Description;
  readonly edits: ContainerEdits;
  readonly file: string;
}

/** What a container gets for the devices with these names. Rejects with the names that nothing on the machine describes. */
export async function editsFor(names: readonly string[], folders: readonly string[]): Promise<readonly ContainerEdits[]> {
  if (names.length === 0) return [];
  const known = new Map<string, Found>();
  for (const folder of folders) for (const [name, found] of await devicesIn(folder)) known.set(name, found);
  const missing = names.filter((name) => !known.has(name));
  if (missing.length > 0)
    throw new Error(`unresolvable CDI devices ${missing.join(", ")}: nothing in ${folders.join(" or ")} describes them`);
  const found = names.map((name) => known.get(name) as Found);
  const common = [...new Set(found.map(({ description }) => description))].flatMap(({ containerEdits }) => containerEdits ?? []);
  const edits = [...common, ...found.map((one) => one.edits)];
  for (const part of edits.flatMap((one) => Object.keys(one)))
    if (!EDITS.has(part)) throw new Error(`CDI devices ${names.join(", ")} need ${part}, which this runtime cannot do`);
  return edits;
}

/** Of two files in one folder that describe the same device neither counts. */
async function devicesIn(folder: string): Promise<ReadonlyMap<string, Found>> {
  const devices = new Map<string, Found>();
  const doubtful = new Set<string>();
  for (const name of (await readdir(folder).catch(() => [])).filter((one) => /\.(json|ya?ml)$/.test(one)).sort()) {
    const file = join(folder, name);
    const description = await readDescription(file);
    for (const device of description?.devices ?? []) {
      const full = `${description?.kind}=${device.name}`;
      if (devices.has(full)) doubtful.add(full);
      devices.set(full, { description: description as Description, edits: device.containerEdits ?? {}, file });
    }
  }
  for (const name of doubtful) devices.delete(name);
  return devices;
}
async function fromYaml(text: string): Promise<unknown> {
  const read = (await import("../../../lib/base/yaml/index.ts")).readYaml(text);
  return read.kind === "document" ? read.document.toJS() : {};
}
/** undefined: it is no description, and its devices are unknown. */
async function readDescription(file: string): Promise<Description | undefined> {
  try {
    const text = await readFile(file, "utf8");
    const parsed: unknown = file.endsWith(".json") ? JSON.parse(text) : await fromYaml(text);
    const { kind, devices } = parsed as Partial<Description>;
    return typeof kind === "string" && Array.isArray(devices) ? (parsed as Description) : undefined;
  } catch {
    return undefined;
  }
}
