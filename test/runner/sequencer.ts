import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { COSTS, LONG_SECONDS_MIN } from "./costs.ts";

/** Starts the slowest files first, so that none of them delays the end of the run. Short files follow in Vitest's order. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const seconds = new Map(files.map((file) => [file, this.#secondsOf(file)]));
    const of = (file: TestSpecification): number => seconds.get(file) ?? 0;
    const sorted = await super.sort(files);
    const long = sorted.filter((file) => of(file) >= LONG_SECONDS_MIN).sort((a, b) => of(b) - of(a));
    return [...long, ...sorted.filter((file) => of(file) < LONG_SECONDS_MIN)];
  }
  #secondsOf(specification: TestSpecification): number {
    const file = relative(this.ctx.config.root, specification.moduleId).replaceAll("\\", "/");
    const before = this.ctx.cache.getFileTestResults(`${specification.project.name}:${file}`);
    return before === undefined ? (COSTS[file]?.seconds ?? 0) : before.duration / 1_000;
  }
}
