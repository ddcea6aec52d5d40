import { encodeJson, type JsonObject } from "../../../kube/meta/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { Attributes, Authorizer, Decision, Rules } from "../chain/index.ts";
import type { ServerAt } from "../webhooks/index.ts";
import { meets, requestOf } from "./conditions.ts";
import type { AccessWebhook } from "./config.ts";
import { REMEMBERED_CHARACTERS_MAX } from "./limits.ts";
import type { WebhookMeasures } from "./measures.ts";
import { Remembered } from "./remembered.ts";
import { Reviewer } from "./reviewer.ts";
import { selectorsOf } from "./selectors.ts";

interface AccessParts {
  readonly clock: Pick<Clock, "monotonicMs" | "after">;
  readonly log: Log;
  readonly measures: WebhookMeasures;
}

/** A server elsewhere that decides about requests, asked with SubjectAccessReviews. */
export class WebhookAuthorizer implements Authorizer {
  readonly #config: AccessWebhook;
  readonly #reviewer: Reviewer;
  readonly #x: AccessParts;
  readonly #known: Remembered<Decision>;

  constructor(config: AccessWebhook, at: ServerAt, parts: AccessParts) {
    this.#config = config;
    this.#reviewer = new Reviewer(at);
    this.#x = parts;
    this.#known = new Remembered(parts.clock);
  }

  async authorize(attributes: Attributes): Promise<Decision> {
    const { conditions, deniesWithoutAnswer, name } = this.#config;
    const { measures } = this.#x;
    try {
      if (conditions.length > 0 && !meets(conditions, requestOf(attributes))) {
        measures.excluded(name);
        return NO_OPINION;
      }
    } catch (error) {
      measures.conditionFailed(name);
      return this.#undecided(error as Error);
    }
    try {
      attributes.work?.check();
      return await this.#decisionOn(attributes);
    } catch (error) {
      // The failure policy covers only the webhook's failures, not a request that has ended.
      attributes.work?.check();
      if (!deniesWithoutAnswer) measures.passedOver(name, error as Error);
      return this.#undecided(error as Error);
    }
  }
  /** The failure policy decides. */
  #undecided({ message: why }: Error): Decision {
    const { deniesWithoutAnswer, name } = this.#config;
    this.#x.log.warn("authorization webhook failed", { webhook: name, why });
    return deniesWithoutAnswer ? { kind: "deny", reason: `webhook ${name}: ${why}` } : { kind: "none", reason: "", error: why };
  }
  #decisionOn(attributes: Attributes): Promise<Decision> {
    const { name, reviewVersion, timeoutMs, allowedMs, refusedMs } = this.#config;
    const { clock, measures } = this.#x;
    const spec = specOf(attributes);
    const review = reviewOf(reviewVersion, spec);
    const tried = (seconds: number, error: Error | undefined): void => measures.asked(name, seconds, error);
    const ask = async (isWanted: () => boolean): Promise<Decision> =>
      decisionIn(await this.#reviewer.reviewAgain(review, { timeoutMs, clock, tried, isWanted }));
    const isSmall = charactersOf(attributes) < REMEMBERED_CHARACTERS_MAX;
    return this.#known.of(encodeJson(spec), ask, ({ kind }) => (isSmall ? (kind === "allow" ? allowedMs : refusedMs) : 0), attributes.work);
  }
  /** It knows no rules, only answers. */
  rulesFor(): Rules {
    return {
      resourceRules: [],
      nonResourceRules: [],
      incomplete: true,
      evaluationError: "webhook authorizer does not support user rule resolution",
    };
  }
}
const NO_OPINION: Decision = { kind: "none", reason: "" };

function decisionIn({ allowed, denied, reason }: JsonObject): Decision {
  // Guessing what "true" means could allow a request, or skip a refusal.
  for (const flag of [allowed ?? false, denied ?? false])
    if (typeof flag !== "boolean") throw new Error(`its answer has ${encodeJson(flag)} where true or false belongs`);
  const said = typeof reason === "string" ? reason : "";
  return { kind: denied === true ? "deny" : allowed === true ? "allow" : "none", reason: said };
}

const charactersOf = ({ namespace, verb, group, version, resource, subresource, name, path }: Attributes): number =>
  [namespace, verb, group, version, resource, subresource, name, path].reduce((sum, text) => sum + text.length, 0);

/** v1beta1 has the groups under another name. */
function reviewOf(version: AccessWebhook["reviewVersion"], { groups, ...spec }: JsonObject): JsonObject {
  const named = version === "v1" ? { groups: groups ?? [] } : { group: groups ?? [] };
  return { kind: "SubjectAccessReview", apiVersion: `authorization.k8s.io/${version}`, metadata: {}, spec: { ...spec, ...named } };
}

/** A SubjectAccessReview's spec; empty fields are left out. */
function specOf({ user, ...a }: Attributes): JsonObject {
  const filled = (fields: Readonly<Record<string, string>>): JsonObject =>
    Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== ""));
  const { verb, group, version, resource, subresource, namespace, name, path } = a;
  const asked = a.isResource
    ? {
        resourceAttributes: { ...filled({ namespace, verb, group, version, resource, subresource, name }), ...selectorsOf({ user, ...a }) },
      }
    : { nonResourceAttributes: filled({ path, verb }) };
  const extra = user.extra.size === 0 ? {} : { extra: Object.fromEntries([...user.extra].map(([key, values]) => [key, [...values]])) };
  return { ...asked, user: user.name, groups: [...user.groups], ...extra, ...(user.uid === "" ? {} : { uid: user.uid }) };
}
