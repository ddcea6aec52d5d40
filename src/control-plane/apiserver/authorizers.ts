import { type Clock, type Log, type Soon, whenAvailable } from "../../lib/host/index.ts";
import { AuthenticationConfigError } from "./authentication/index.ts";
import { type AuthorizerConfig, WebhookAuthorizer, WebhookMeasures } from "./authorization/index.ts";
import { type Attributes, type Authorizer, type Decision, decide, masters, type Rules } from "./chain/index.ts";
import type { User } from "./resources/index.ts";
import type { ServerAt } from "./webhooks/index.ts";

/** An authorizer of the configuration; a webhook with the way to it. */
export type FileAuthorizer =
  | Exclude<AuthorizerConfig, { readonly kind: "Webhook" }>
  | (Extract<AuthorizerConfig, { readonly kind: "Webhook" }> & { readonly at: ServerAt });
/** AlwaysAllow and AlwaysDeny can only be set with kube-apiserver's --authorization-mode. */
export type ConfiguredAuthorizer = FileAuthorizer | { readonly kind: "AlwaysAllow" | "AlwaysDeny" };

/** As kubeadm configures it. */
const USUAL: readonly ConfiguredAuthorizer[] = [{ kind: "Node" }, { kind: "RBAC" }];

const EVERYTHING: Rules = {
  resourceRules: [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"], resourceNames: [] }],
  nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
  incomplete: false,
  evaluationError: "",
};
const CONSTANT: Readonly<Record<"AlwaysAllow" | "AlwaysDeny", Authorizer>> = {
  AlwaysAllow: { authorize: () => ({ kind: "allow", reason: "" }), rulesFor: () => EVERYTHING },
  // Despite its name it has no opinion, as in Kubernetes: a later authorizer may allow.
  AlwaysDeny: {
    authorize: () => ({ kind: "none", reason: "Everything is forbidden." }),
    rulesFor: () => ({ ...EVERYTHING, resourceRules: [], nonResourceRules: [] }),
  },
};

/** A refusal lists the reasons of all authorizers, so each begins with the name of its own. */
function withNamedReason(authorizer: Authorizer, name: string): Authorizer {
  const addName = (decision: Decision): Decision =>
    decision.kind === "none" && decision.reason !== "" ? { ...decision, reason: `${name}: ${decision.reason}` } : decision;
  return {
    authorize: (attributes) => whenAvailable(authorizer.authorize(attributes), addName),
    rulesFor: (user, namespace) => authorizer.rulesFor(user, namespace),
  };
}

/** Authorizers that can be replaced. A request ends with those that it began with. */
class Replaceable implements Authorizer {
  #all: readonly Authorizer[];
  constructor(all: readonly Authorizer[]) {
    this.#all = all;
  }
  use(all: readonly Authorizer[]): void {
    this.#all = all;
  }
  authorize(attributes: Attributes): Soon<Decision> {
    return decide(this.#all, attributes);
  }
  async rulesFor(user: User, namespace: string): Promise<Rules> {
    const all: Rules[] = [];
    for (const authorizer of this.#all) all.push(await authorizer.rulesFor(user, namespace));
    return {
      resourceRules: all.flatMap(({ resourceRules }) => resourceRules),
      nonResourceRules: all.flatMap(({ nonResourceRules }) => nonResourceRules),
      incomplete: all.some(({ incomplete }) => incomplete),
      evaluationError: all.flatMap(({ evaluationError: why }) => (why === "" ? [] : [why])).join("\n"),
    };
  }
}

interface OrderParts {
  readonly authorization?: readonly ConfiguredAuthorizer[] | undefined;
  readonly clock: Clock;
  readonly log: Log;
}
/** As in Kubernetes, the cluster's own authorizers leave at a start only: a slip in a file must not lock out all nodes or users at once. */
function refuseLoss(before: readonly ConfiguredAuthorizer[], after: readonly ConfiguredAuthorizer[]): void {
  const lost = before.find(({ kind }) => kind !== "Webhook" && !after.some((one) => one.kind === kind));
  if (lost !== undefined)
    throw new AuthenticationConfigError(
      `authorizers: ${lost.kind} cannot leave while the API runs; restart it, or name ${lost.kind} again`,
    );
}

interface OrderedAuthorizers {
  readonly asked: readonly Authorizer[];
  readonly useAuthorization: (authorization: readonly ConfiguredAuthorizer[]) => void;
  readonly measures: Pick<WebhookMeasures, "families">;
}
/** All authorizers in their order. system:masters is checked first, so that no configuration can lock administrators out. */
export function orderedAuthorizers(
  { authorization = USUAL, clock, log }: OrderParts,
  own: { readonly node: Authorizer; readonly rbac: Authorizer },
): OrderedAuthorizers {
  const measures = new WebhookMeasures();
  const made = (all: readonly ConfiguredAuthorizer[]): readonly Authorizer[] =>
    all.map((one) => {
      const authorizer =
        one.kind === "Webhook"
          ? new WebhookAuthorizer(one, one.at, { clock, log, measures })
          : { ...CONSTANT, Node: own.node, RBAC: own.rbac }[one.kind];
      return withNamedReason(authorizer, ("name" in one ? one.name : undefined) ?? one.kind.toLowerCase());
    });
  const configured = new Replaceable(made(authorization));
  const useAuthorization = (all: readonly ConfiguredAuthorizer[]): void => {
    refuseLoss(authorization, all);
    configured.use(made(all));
  };
  return { asked: [masters, configured], useAuthorization, measures };
}
