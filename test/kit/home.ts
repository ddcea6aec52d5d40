import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";

// Imported first by everything that starts the program: what it writes into a home (a context for kubectl, the list of clusters) must not reach
// the home of the person who runs the tests.

export const HOME = process.platform === "win32" ? "USERPROFILE" : "HOME";
/** Set by the process that made the home, for those that it starts. */
export const MADE = "TEST_HOME_MADE";
const LEFTOVERS = "folders-to-remove";

/** Vitest kills its workers, so their own handlers of `exit` do not run. */
export const removeAfterRun = (folder: string): void => appendFileSync(join(process.env[MADE] as string, LEFTOVERS), `${folder}\n`);

if (process.env[MADE] === undefined) {
  const real = homedir();
  const home = mkdtempSync(join(tmpdir(), "trimast-home-"));
  for (const name of ["KUBECONFIG", "XDG_DATA_HOME", "XDG_CONFIG_HOME", "LOCALAPPDATA"]) delete process.env[name];
  Object.assign(process.env, {
    // Registries and downloaded packages are the machine's.
    npm_config_userconfig: process.env["npm_config_userconfig"] ?? join(real, ".npmrc"),
    npm_config_cache: process.env["npm_config_cache"] ?? join(real, ".npm"),
    [HOME]: home,
    [MADE]: home,
  });
  removeAfterRun(home);
  process.on("exit", () => {
    for (const folder of readFileSync(join(home, LEFTOVERS), "utf8").trimEnd().split("\n"))
      rmSync(folder, { recursive: true, force: true });
  });
}
