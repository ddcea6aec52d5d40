import { addContext, type Context } from "../../cluster/context/index.ts";
import type { UpOptions } from "./options.ts";
import type { UpPlan } from "./plan.ts";

/** Where kubectl finds the cluster without further ado. The name of its context; undefined where it got none. */
export async function contextFor(
  { dataDir, spec }: Pick<UpPlan, "dataDir" | "spec">,
  { addsContext, report }: UpOptions,
): Promise<Context | undefined> {
  if (!addsContext) return undefined;
  const outcome = await addContext(dataDir, spec);
  if (outcome.kind === "left")
    report({ kind: "warning", text: `no context for kubectl: ${outcome.why}. It stays as it is\n    fix:  ${outcome.fix}` });
  if (outcome.kind === "there" && outcome.wasOpen)
    report({
      kind: "warning",
      text: `${outcome.file} was readable by other users: it holds the cluster's key, so now only its owner reads it`,
    });
  return outcome.kind === "there" ? outcome : undefined;
}
