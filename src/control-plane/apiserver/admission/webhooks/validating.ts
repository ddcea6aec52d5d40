import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";
import { Caller, type CallerParts } from "./caller.ts";
import { Configurations } from "./configurations.ts";
import { dispatched, isSent, objectsFor, type WebhookPluginParts } from "./dispatch.ts";
import { type Applying, applies, type Fitting } from "./selection.ts";

/** ValidatingWebhookConfigurations: all at once, and the first refusal in their order is returned. */
export function validatingWebhooks(parts: WebhookPluginParts & CallerParts): AdmissionPlugin {
  const configurations = new Configurations(parts.reader, "validating", parts.changes, parts.staticObjects);
  const caller = new Caller(parts, "validating");
  return {
    name: "ValidatingAdmissionWebhook",
    concerns: isSent,
    validate: (request) =>
      configurations.areNone ? undefined : dispatched(parts, configurations, request, (found, x) => validate(found, request, x, caller)),
  };
}

async function validate(found: readonly Fitting[], request: AdmissionRequest, x: Applying, caller: Caller): Promise<void> {
  const meant: Fitting[] = [];
  for (const one of found) if (await applies(one, request, x)) meant.push(one);
  const outcomes = await Promise.all(meant.map(async (one) => caller.ask(one, request, await objectsFor(x.table, request, one.seen))));
  const refusals = outcomes.map((outcome, i) => caller.refusalOf((meant[i] as Fitting).hook, outcome, request, `round_0_index_${i}`));
  const first = refusals.find((refusal) => refusal !== undefined);
  if (first !== undefined) throw first;
}
