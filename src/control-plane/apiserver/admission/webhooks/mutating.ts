import { encodeJson, equalJson, internalError, type Json, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import { applyJsonPatch, PatchError } from "../../../../kube/patch/index.ts";
import { applyDefaults, DecodeError, type KindSchema, toNormalForm } from "../../../../kube/schema/index.ts";
import { putBack, Rounds, schemaOf } from "../../policies/index.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";
import { Caller, type CallerParts } from "./caller.ts";
import { Configurations } from "./configurations.ts";
import { dispatched, isSent, objectsFor, type WebhookPluginParts } from "./dispatch.ts";
import { type Applying, applies, type Fitting } from "./selection.ts";

/** MutatingWebhookConfigurations: one webhook after the other, each sees what the one before made of the object. */
export function mutatingWebhooks(parts: WebhookPluginParts & CallerParts): AdmissionPlugin {
  const configurations = new Configurations(parts.reader, "mutating", parts.changes, parts.staticObjects);
  const caller = new Caller(parts, "mutating");
  // By request: both rounds are about one.
  const known = new WeakMap<AdmissionRequest, Rounds>();
  const ask = (request: AdmissionRequest) =>
    dispatched(parts, configurations, request, (found, x) => {
      const rounds = known.get(request) ?? new Rounds();
      known.set(request, rounds);
      return mutate(found, request, { ...x, caller, rounds });
    });
  return {
    name: "MutatingAdmissionWebhook",
    concerns: isSent,
    admit: (request) => (request.operation === "DELETE" || configurations.areNone ? undefined : ask(request)),
    // What is deleted is known only now.
    validate: (request) => (request.operation !== "DELETE" || configurations.areNone ? undefined : ask(request)),
  };
}

interface Mutating extends Applying {
  readonly caller: Caller;
  readonly rounds: Rounds;
}
async function mutate(found: readonly Fitting[], request: AdmissionRequest, x: Mutating): Promise<void> {
  const isSecond = request.rounds?.isSecond === true;
  if (isSecond && x.rounds.isOtherThanLeft(request.object)) x.rounds.invokeAgain();
  for (const one of found) {
    const isMeant = await applies(one, request, x);
    // A webhook that did not apply in the first round is not called in the second one either.
    if (isMeant && (!isSecond || x.rounds.isInvokedAgain(one.hook.id))) await invoke(one, request, x);
  }
  if (found.some(({ hook }) => hook.runsAgain)) x.rounds.left(request.object);
}

async function invoke(one: Fitting, request: AdmissionRequest, x: Mutating): Promise<void> {
  const { hook, seen } = one;
  const { table, caller, rounds } = x;
  const objects = await objectsFor(table, request, seen);
  const outcome = await caller.ask(one, request, objects);
  const place = `round_${request.rounds?.isSecond === true ? 1 : 0}_index_${hook.index}`;
  const refusal = caller.refusalOf(hook, outcome, request, place);
  if (refusal !== undefined) throw refusal;
  const patch = outcome.kind === "allowed" ? outcome.patch : [];
  const changed = patch.length === 0 ? undefined : patchedBy(hook.name, patch, objects.object, () => schemaOf(table, seen));
  const mutated = changed !== undefined && !equalJson(objects.object as Json, changed as Json);
  request.annotate?.(
    `mutation.webhook.admission.k8s.io/${place}`,
    encodeJson({ configuration: hook.configuration, webhook: hook.name, mutated }),
  );
  if (mutated) {
    await putBack(table, request, seen, changed);
    rounds.invokeAgain();
    request.rounds?.wantSecond();
  }
  if (hook.runsAgain) rounds.invoked(hook.id);
}

/** The object with a webhook's patch, and with the defaults of what that added. */
function patchedBy(name: string, patch: readonly JsonObject[], object: KubeObject | undefined, schema: () => KindSchema): KubeObject {
  if (object === undefined)
    throw internalError(
      `admission webhook ${JSON.stringify(name)} attempted to modify the object, which is not supported for this operation`,
    );
  const kind = schema();
  try {
    const value = applyJsonPatch(object as Json, patch as Json[]) as JsonObject;
    const isSameKind = value?.["apiVersion"] === object.apiVersion && value["kind"] === object.kind;
    if (!isSameKind) throw internalError(`admission webhook ${JSON.stringify(name)} attempted to change the object's kind or version`);
    return applyDefaults(kind, toNormalForm(value, kind, { fieldValidation: "ignore" }).object);
  } catch (error) {
    throw error instanceof PatchError || error instanceof DecodeError ? internalError(error.message) : error;
  }
}
