import type { FileResult } from "./record.ts";

const HEAVIEST_FILES = 25;

export function heaviestFilesText(results: readonly FileResult[]): string {
  const measured = results.flatMap(({ file, seconds, cpuSeconds }) => (cpuSeconds === undefined ? [] : [{ file, seconds, cpuSeconds }]));
  if (measured.length === 0) return "\nCPU time by file: unknown, because it needs the right to create a cgroup on Linux\n";
  const total = measured.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  const lines = measured
    .sort((a, b) => b.cpuSeconds - a.cpuSeconds)
    .slice(0, HEAVIEST_FILES)
    .map(({ file, seconds, cpuSeconds }) => {
      const [cpu, share] = [cpuSeconds, (100 * cpuSeconds) / total].map((figure) => figure.toFixed(1).padStart(6));
      return `${cpu} s${share} %  ${file} (ran for ${seconds} s)\n`;
    });
  return `\nthe heaviest files, of ${total.toFixed(0)} s of CPU time with their processes:\n${lines.join("")}`;
}
