import { chmodSync, existsSync, readFileSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { MACHINE_DIRECTORY, replaceFile } from "../../cluster/directory/index.ts";
import { MASTER_ENVIRONMENT } from "../../cluster/processes/index.ts";
import { runProgram } from "../../lib/host/programs/index.ts";
import { SERVICE_STOP_MS_MAX } from "../../master/machine/index.ts";

// This module writes, starts and removes the systemd unit that runs `trimast serve` on a machine set up by `trimast
// init` or `trimast join`.

export const SYSTEMD_UNIT_NAME = "trimast.service";
export const UNIT_PATH = `/etc/systemd/system/${SYSTEMD_UNIT_NAME}`;
const UNIT_MODE = 0o644;

/** This detects systemd as sd_booted(3) does. Only root can add a system unit. */
export const hasSystemd = (): boolean => existsSync("/run/systemd/system") && process.getuid?.() === 0;

const unitHeader = (dataDir: string): string =>
  `# Written by trimast for ${JSON.stringify(resolve(dataDir))}; trimast uninstall removes it.`;

/**
 * Returns `own` if Trimast wrote the unit for this data directory. An `other` unit was written by hand or for another
 * directory, and is never modified.
 */
export function unitOwnership(dataDir: string): "absent" | "own" | "other" {
  if (!existsSync(UNIT_PATH)) return "absent";
  return readFileSync(UNIT_PATH, "utf8").startsWith(`${unitHeader(dataDir)}\n`) ? "own" : "other";
}

export interface UnitOptions {
  readonly dataDir: string;
  readonly nodeJsPath: string;
  /** The path of the `trimast` command, which stays the same across upgrades. */
  readonly program: string;
  /** The exit code with which the service tells systemd not to restart it, because an operator must intervene. */
  readonly noRestartExitCode: number;
}

/** Quotes a word as systemd.syntax(7) requires: as in C, with `%` and `$` doubled. */
const quote = (word: string): string => (/^[\w/.=@-]+$/.test(word) ? word : JSON.stringify(word).replace(/[%$]/g, "$&$&"));

export function renderUnit({ dataDir, nodeJsPath, program, noRestartExitCode }: UnitOptions): string {
  const directory = resolve(dataDir);
  // The unit has no flags for V8, because a later Node.js may refuse one. `serve` restarts Node.js with those that it accepts.
  // MACHINE_DIRECTORY is the default data directory, so it needs no flag.
  const command = [nodeJsPath, program, "serve", ...(directory === MACHINE_DIRECTORY ? [] : ["--data-dir", directory])];
  const environment = Object.entries(MASTER_ENVIRONMENT).map(([name, value]) => `${name}=${value}`);
  return `${unitHeader(dataDir)}
# For changes of your own: systemctl edit trimast
[Unit]
Description=Trimast
Wants=network-online.target
After=network-online.target time-sync.target
RequiresMountsFor=${JSON.stringify(directory).replaceAll("%", "%%")}
StartLimitIntervalSec=0

[Service]
ExecStart=${command.map(quote).join(" ")}
Environment=${environment.join(" ")}
Restart=always
RestartSec=1
RestartPreventExitStatus=${noRestartExitCode}
# Containers outlive a restart.
KillMode=process
# Pods are killed before the master and the node, and a killed child does not stop the service.
OOMScoreAdjust=-999
OOMPolicy=continue
LimitNOFILE=1048576
TasksMax=infinity

[Install]
WantedBy=multi-user.target
`;
}

const systemctl = (...args: readonly string[]): Promise<unknown> => runProgram("systemctl", args, { timeoutMs: 4 * SERVICE_STOP_MS_MAX });

export async function installUnit(options: UnitOptions): Promise<void> {
  replaceFile(UNIT_PATH, renderUnit(options));
  chmodSync(UNIT_PATH, UNIT_MODE);
  await systemctl("daemon-reload");
  await systemctl("enable", "--now", SYSTEMD_UNIT_NAME);
}

export async function stopUnit(dataDir: string): Promise<void> {
  if (hasSystemd() && unitOwnership(dataDir) === "own") await systemctl("stop", SYSTEMD_UNIT_NAME);
}

/** Returns false if this directory has no unit. */
export async function removeUnit(dataDir: string): Promise<boolean> {
  if (!hasSystemd() || unitOwnership(dataDir) !== "own") return false;
  await systemctl("disable", "--now", SYSTEMD_UNIT_NAME);
  rmSync(UNIT_PATH);
  await systemctl("daemon-reload");
  return true;
}
