import { CliError } from "./errors.ts";

export { kubeconfigExportCommand } from "../cluster/settings/index.ts";

/** Refused before anything is written: a directory with half a node in it would keep the next start from working. */
export function assertContainersSupported(platform: string = process.platform): void {
  if (platform === "linux") return;
  throw new CliError("TE0002", "containers run on Linux alone", {
    fix: `leave out --runtime for nodes that run no containers; for real ones use a virtual machine${platform === "win32" ? ", or WSL" : ""}`,
  });
}
