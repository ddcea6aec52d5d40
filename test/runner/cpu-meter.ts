// Masters are daemons, so no parent collects their CPU time. A cgroup does: each worker joins one, and all that it starts inherits it.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The variable that tells the workers the run's cgroup. */
const RUN_CGROUP = "TRIMAST_TEST_CGROUP";
/** cgroup v2 is mounted at the second path on machines that also have v1. */
const MOUNTS = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"];

/** Returns undefined if this user may not create cgroups, or the system has none. */
function createCgroup(): string | undefined {
  try {
    const mount = MOUNTS.find((path) => existsSync(join(path, "cgroup.controllers")));
    const own = /^0::(.+)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
    return mount === undefined || own === undefined ? undefined : mkdtempSync(join(mount, own, "vitest-"));
  } catch {
    return undefined;
  }
}

/** A cgroup can only be removed when it is empty, so workers that are still ending move to `refuge`. */
function removeCgroup(cgroup: string, refuge: string): void {
  for (const entry of readdirSync(cgroup, { withFileTypes: true })) if (entry.isDirectory()) removeCgroup(join(cgroup, entry.name), refuge);
  try {
    for (const pid of readFileSync(join(cgroup, "cgroup.procs"), "utf8").split("\n").filter(Boolean))
      writeFileSync(join(refuge, "cgroup.procs"), pid);
    rmdirSync(cgroup);
  } catch (error) {
    console.error(`cannot remove the cgroup ${cgroup}: ${error}`);
  }
}

/** Call this in Vitest's main process, before it starts workers. A nested run counts towards the file that started it. */
export function createRunCgroup(): void {
  if (process.env["VITEST_POOL_ID"] !== undefined) delete process.env[RUN_CGROUP];
  else if (process.env[RUN_CGROUP] === undefined) {
    const cgroup = createCgroup();
    if (cgroup === undefined) return;
    process.env[RUN_CGROUP] = cgroup;
    process.on("exit", () => removeCgroup(cgroup, dirname(cgroup)));
  }
}

/** Starts counting the CPU seconds of this worker and its descendants. Returns undefined if the run has no cgroup. */
export function startCpuMeter(): (() => number) | undefined {
  const run = process.env[RUN_CGROUP];
  if (run === undefined) return undefined;
  const cgroup = join(run, String(process.pid));
  if (!existsSync(cgroup)) {
    mkdirSync(cgroup);
    writeFileSync(join(cgroup, "cgroup.procs"), String(process.pid));
  }
  const usage = (): number => Number(/^usage_usec (\d+)/m.exec(readFileSync(join(cgroup, "cpu.stat"), "utf8"))?.[1]) / 1e6;
  const before = usage();
  return () => usage() - before;
}
