import { SecretValues, withoutSecrets } from "../../kube/secrets/index.ts";
import { followSecrets } from "../../operations/observe/api/index.ts";
import type { ApplicationSummary, ChaosReport } from "../../testing/chaos/index.ts";

// Removes secrets from the command line in a report, and from the output of a chaos run's checks. The rest of a chaos report consists of
// names and digests.

const WITHHELD = "(the output is left out, because the cluster's Secrets could not be read in order to hide them)";

const collectSecrets = (): SecretValues => new SecretValues().addEnvironment(process.env).addArguments(process.argv, process.env);

/** Returns a command line for the files that CI jobs publish. */
export function redactCommand(command: readonly string[]): readonly string[] {
  const secrets = collectSecrets();
  return withoutSecrets(command).map((word) => secrets.redact(word));
}

/** Follows the cluster's Secrets while `play` runs, because a check may print the value of one that is gone by the end. */
export async function withRedactedReport(dataDir: string, play: () => Promise<ChaosReport>): Promise<ChaosReport> {
  const secrets = collectSecrets();
  await using follower = followSecrets(dataDir, ({ data }) => void secrets.addSecretData(data));
  const report = await play();
  const { application } = report;
  if (application === undefined) return report;
  const { end, always } = application;
  const hasOutput = ("output" in end && end.output !== "") || Boolean(always?.lastNotJudged?.output);
  const knowsSecrets = !hasOutput || (await follower.catchUp());
  const redact = <T extends { readonly text: string; readonly output: string }>(failure: T): T => ({
    ...failure,
    text: secrets.redact(failure.text),
    output: knowsSecrets ? secrets.redact(failure.output) : WITHHELD,
  });
  const redacted: ApplicationSummary = {
    ...application,
    end: "output" in end ? redact(end) : end,
    ...(always?.lastNotJudged && { always: { ...always, lastNotJudged: redact(always.lastNotJudged) } }),
  };
  return { ...report, application: redacted };
}
