import { execFileSync } from "node:child_process";

// When a Node.js process dies on Windows, its children are ended, but their children run on. `taskkill /T` cannot find those, because it
// needs a living root. They still name their dead parent's pid, and creation times show whether that pid has been reused.

export interface WindowsProcess {
  readonly pid: number;
  readonly parentPid: number;
  /** Milliseconds since 1970. */
  readonly createdMs: number;
}

/** A period, in milliseconds since 1970, during which the pid certainly belonged to the process that is meant. */
export interface PidTenure {
  readonly pid: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

const POWERSHELL_MS_MAX = 30_000;
const QUERY =
  "Get-CimInstance Win32_Process | Where-Object CreationDate | ForEach-Object " +
  "{ '{0} {1} {2}' -f $_.ProcessId, $_.ParentProcessId, ([DateTimeOffset]$_.CreationDate).ToUnixTimeMilliseconds() }";

/** Returns no processes if PowerShell fails, so that none is killed without proof. */
export function listWindowsProcesses(): readonly WindowsProcess[] {
  const program = `${process.env["SystemRoot"] ?? "C:\\Windows"}\\System32\\WindowsPowerShell\\v1.0\\powershell.exe`;
  try {
    const options = { encoding: "latin1", timeout: POWERSHELL_MS_MAX, windowsHide: true, stdio: "pipe" } as const;
    const text = execFileSync(program, ["-NoProfile", "-NonInteractive", "-Command", QUERY], options);
    return [...text.matchAll(/^(\d+) (\d+) (\d+)\r?$/gm)].map(([, pid, parentPid, createdMs]) => ({
      pid: Number(pid),
      parentPid: Number(parentPid),
      createdMs: Number(createdMs),
    }));
  } catch {
    return [];
  }
}

/** Returns the pids of the process, if it still runs, and of its descendants. Parents come first. */
export function selectWindowsTree(processes: readonly WindowsProcess[], { pid, fromMs, untilMs }: PidTenure): readonly number[] {
  const isRoot = (each: WindowsProcess): boolean => each.pid === pid && each.createdMs <= fromMs;
  const isOrphan = (each: WindowsProcess): boolean => each.parentPid === pid && each.createdMs >= fromMs && each.createdMs <= untilMs;
  const tree = new Set([...processes.filter(isRoot), ...processes.filter(isOrphan)]);
  for (const parent of tree)
    for (const each of processes) if (each.parentPid === parent.pid && each.createdMs >= parent.createdMs) tree.add(each);
  return [...tree].map((each) => each.pid);
}
