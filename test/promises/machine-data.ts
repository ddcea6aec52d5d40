// Records the data directory that a release's `init` creates: machine.json, settings.yaml and the member's data. This needs root, because
// the machine runs in its own network namespace.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Fleet } from "../kit/fleet.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { packDirectory } from "./archive.ts";

export const MACHINE = "kept";
/** The address must not change, because the recorded files contain it. */
export const machineFleet = (): Fleet => new Fleet({ [MACHINE]: "10.79.3.1" });
export const KEPT_ON_MACHINE = { name: "kept", text: "before", eventTtlMs: 7_200_000 };

const SETTINGS = "apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec:\n  eventTtl: 2h\n";

/** Initializes a master, writes a ConfigMap, stops the master, and returns an archive of its data directory. */
export async function recordMachine(root: string): Promise<Buffer> {
  const fleet = machineFleet();
  const trimast = [process.execPath, join(root, "dist/trimast.js")];
  try {
    writeFileSync(join(fleet.directory, "settings.yaml"), SETTINGS);
    await fleet.run(MACHINE, [...trimast, "init", ...fleet.setupFlags(MACHINE), "--config", "settings.yaml"]);
    const service = fleet.spawn(MACHINE, [...trimast, "serve"]);
    for (const stream of [service.stdout, service.stderr]) stream?.resume();
    const create = ["kubectl", "create", "configmap", KEPT_ON_MACHINE.name, `--from-literal=text=${KEPT_ON_MACHINE.text}`];
    await until("the machine takes a write", () => fleet.run(MACHINE, create)).finally(() => stopProcess(service, "SIGTERM"));
    return packDirectory(fleet.dataDir(MACHINE));
  } finally {
    await fleet.close();
  }
}
