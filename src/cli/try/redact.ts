import { SecretValues, withoutSecrets } from "../../kube/secrets/index.js";
import type { ApplicationSummary, ChaosReport } from "../../testing/chaos/index.js";

// Removes secrets from the command line in a report, and from the output of a chaos run's checks. The rest of a chaos report consists of
// names and digests.

const collectSecrets = (): SecretValues => new SecretValues().addEnvironment(process.env).addArguments(process.argv);

/** Returns a command line for the files that CI jobs publish. */
export function redactCommand(command: readonly string[]): readonly string[] {
  const secrets = collectSecrets();
  return withoutSecrets(command).map((word) => secrets.redact(word));
}

export function redactChaosReport(report: ChaosReport): ChaosReport {
  const { application } = report;
  if (application === undefined) return report;
  const secrets = collectSecrets();
  const redact = <T extends { readonly text: string; readonly output: string }>(failure: T): T => ({
    ...failure,
    text: secrets.redact(failure.text),
    output: secrets.redact(failure.output),
  });
  const { end, always } = application;
  const redacted: ApplicationSummary = {
    ...application,
    end: "output" in end ? redact(end) : end,
    ...(always?.lastNotJudged && { always: { ...always, lastNotJudged: redact(always.lastNotJudged) } }),
  };
  return { ...report, application: redacted };
}
