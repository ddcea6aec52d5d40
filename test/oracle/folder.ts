import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../kit/needs.ts";
import { type ApiFolder, apiFiles, FILE_MS_MAX, openSteps, playApi } from "./api.ts";
import { missingForFolder, type Subject, startSubject } from "./subjects.ts";

const REPORT_CHARS_MAX = 20_000;

interface Options {
  /** The scenario files to run. By default, all files in the folder run. */
  readonly files?: readonly string[];
  /** Scenarios that mostly wait are spread over several clusters, which run side by side. */
  readonly clusters?: number;
}

/** Declares a test for each file, which fails if more steps differ from Kubernetes' recorded responses than `openSteps` allows. */
export function testFolder(folder: ApiFolder, { files = apiFiles(folder), clusters = 1 }: Options = {}): void {
  const isLacking = lacks(missingForFolder(folder));
  for (let cluster = 0; cluster < clusters; cluster++)
    describe.skipIf(isLacking)(`the oracle's ${folder}, cluster ${cluster + 1}`, { concurrent: true }, () => {
      let subject: Subject;
      beforeAll(async () => {
        subject = await startSubject(folder);
      });
      afterAll(() => subject?.stop());
      for (const file of files.filter((_, i) => i % clusters === cluster))
        test(file, { concurrent: false, timeout: FILE_MS_MAX }, async () => {
          const outcome = await playApi(folder, file, subject.kubeconfig, subject.inside);
          expect(outcome.passed + outcome.failed, outcome.report).toBeGreaterThan(0);
          expect(outcome.failed, outcome.report.slice(0, REPORT_CHARS_MAX)).toBeLessThanOrEqual(openSteps(folder, file));
        });
    });
}
