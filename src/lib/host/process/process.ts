import { readdirSync, readFileSync } from "node:fs";
import { counter, type Family, gauge } from "../../base/index.ts";

const NOBODY = {} as const;
/** Metrics of this process as a whole. Values that the machine does not provide are left out. */
export function processFamilies(wallMs: number): readonly Family[] {
  const { user, system } = process.cpuUsage();
  const families = [
    counter("process_cpu_seconds_total", "Time that this process has used of the processors.", (user + system) / 1e6),
    gauge("process_resident_memory_bytes", "Memory of this process that is in RAM.", [[NOBODY, process.memoryUsage.rss()]]),
    gauge("process_start_time_seconds", "When this process began, since 1970.", [[NOBODY, Math.round(wallMs / 1_000 - process.uptime())]]),
    gauge("nodejs_active_resources", "What keeps this thread awake, by type: sockets, timers, requests.", activeResources()),
  ];
  const open = openFiles();
  const virtual = virtualBytes();
  if (open !== undefined) families.push(gauge("process_open_fds", "Files and sockets that are open.", [[NOBODY, open]]));
  if (virtual !== undefined)
    families.push(gauge("process_virtual_memory_bytes", "Memory of this process, wherever it is.", [[NOBODY, virtual]]));
  return families;
}
/** Of the thread that asks, by type. */
export function activeResources(): readonly (readonly [labels: { readonly type: string }, count: number])[] {
  const counts = new Map<string, number>();
  for (const type of process.getActiveResourcesInfo()) counts.set(type, (counts.get(type) ?? 0) + 1);
  return [...counts].map(([type, count]) => [{ type }, count]);
}
function openFiles(): number | undefined {
  try {
    return readdirSync("/proc/self/fd").length;
  } catch {
    return undefined;
  }
}
const PAGE_BYTES = 4_096;
function virtualBytes(): number | undefined {
  try {
    const pages = Number(readFileSync("/proc/self/statm", "utf8").split(" ")[0]);
    return pages > 0 ? pages * PAGE_BYTES : undefined;
  } catch {
    return undefined;
  }
}
