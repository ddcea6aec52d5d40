import { resolve } from "node:path";
import { MACHINE_DIRECTORY, readMachineFile } from "../../cluster/directory/index.js";
import { pick } from "../../cluster/settings/index.js";
import { present } from "../../lib/base/index.js";
import type { PlaceOptions } from "../../operations/machine/index.js";
import { EXIT } from "../errors.js";
import { flagLayer } from "../settings.js";

export interface PlaceFlags {
  readonly dataDir?: string;
  readonly name?: string;
  readonly address?: string;
  readonly images?: readonly string[];
  /** It is false with `--no-node`. */
  readonly node: boolean;
  /** It is false with `--no-service`. */
  readonly service: boolean;
}

export const machineDirOf = ({ dataDir }: Pick<PlaceFlags, "dataDir">): string =>
  resolve(pick(dataDir, "data-dir", process.env)?.value ?? MACHINE_DIRECTORY);

export function readPlaceFlags(flags: PlaceFlags): PlaceOptions {
  const dataDir = machineDirOf(flags);
  const phase = readMachineFile(dataDir)?.phase.kind;
  // A machine that is set up only compares the paths with its own, so the archives need not exist any more.
  const isSetUp = phase !== undefined && phase !== "founding" && phase !== "joining";
  const images = isSetUp ? flags.images?.map((file) => resolve(file)) : flagLayer(flags, ["images"]).images;
  const unit = { node: process.execPath, program: present(process.argv[1], "the path of the program"), stayDownCode: EXIT.stayDown };
  return { dataDir, name: flags.name, address: flags.address, images, hasNode: flags.node, unit: flags.service ? unit : undefined };
}
