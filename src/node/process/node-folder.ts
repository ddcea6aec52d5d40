import { chmodSync, existsSync } from "node:fs";
import { join } from "node:path";
import { takeFolder, useNodeUmask } from "../../lib/host/folders/index.ts";

/** What people, drivers and the restoration of a backup put there before a node starts for the first time. */
const PREPARED = ["manifests", "plugins", "plugins_registry", "device-plugins", "claims"];
/** Folders that every node of a release before 0.3.0 made, and all others that it could have. These releases left no mark. */
const FORMER = ["device-plugins", "plugins_registry"];
const FORMER_ALL = [...PREPARED, "runtime", "pki", "logs", "pods"];

/** Volumes with secrets lie there, with modes that pods need: other users of the machine may not enter. */
const MODE = 0o700;

export function claimNodeDirectory(folder: string): void {
  useNodeUmask();
  takeFolder(folder, {
    owner: "a node",
    prepared: PREPARED,
    isFormer: (names) =>
      existsSync(join(folder, "runtime/images/images.json")) ||
      (FORMER.every((name) => names.includes(name)) && names.every((name) => FORMER_ALL.includes(name))),
  });
  // Earlier releases let them.
  chmodSync(folder, MODE);
}
