import { invalid, type JsonObject, type KubeObject, LATEST_RELEASE } from "../../../../kube/meta/index.ts";
import { objects, texts } from "../shared/read.ts";
import type { KindRules, RuleContext } from "../types.ts";

/** The names of policies and webhook configurations in files end with this. */
export const STATIC_SUFFIX = ".static.k8s.io";
const RESERVED = `names ending with "${STATIC_SUFFIX}" are reserved for static manifest-based configurations and cannot be managed via the API`;

/** No policy or webhook sees these resources, because a failing one would stop authentication and authorization. */
export const REVIEW_RESOURCES: ReadonlySet<string> = new Set([
  "selfsubjectreviews.authentication.k8s.io",
  "tokenreviews.authentication.k8s.io",
  "localsubjectaccessreviews.authorization.k8s.io",
  "selfsubjectaccessreviews.authorization.k8s.io",
  "selfsubjectrulesreviews.authorization.k8s.io",
  "subjectaccessreviews.authorization.k8s.io",
]);

function listNamedReviews(rule: JsonObject): readonly string[] {
  const [groups, resources] = [texts(rule, "apiGroups"), texts(rule, "resources")];
  if (groups.includes("*") || resources.includes("*")) return [];
  return [...new Set(groups.flatMap((group) => resources.map((resource) => `${resource}.${group}`)))].filter((name) =>
    REVIEW_RESOURCES.has(name),
  );
}

const listReviewWarnings = (object: KubeObject): readonly string[] =>
  objects(object as JsonObject, "webhooks").flatMap((webhook, i) =>
    objects(webhook, "rules").flatMap((rule, j) =>
      listNamedReviews(rule).map(
        (name) => `webhooks[${i}].rules[${j}]: ${name} is excluded from admission webhooks; this rule will have no effect`,
      ),
    ),
  );

const hasStaticName = ({ metadata }: KubeObject): boolean => metadata.name?.endsWith(STATIC_SUFFIX) === true;
const releaseOf = (context: RuleContext | undefined) => context?.release ?? LATEST_RELEASE;

/** Adds what all admission kinds share. An object that had a reserved name before it was reserved can still be changed. */
export const withReservations = (rules: KindRules): KindRules => ({
  ...rules,
  create: (object, context) => {
    const isReserved = hasStaticName(object) && !context?.isStatic && releaseOf(context).isOn("ManifestBasedAdmissionControlConfig");
    return [...rules.create(object, context), ...(isReserved ? [invalid("metadata.name", object.metadata.name, RESERVED)] : [])];
  },
  warnings: (object, _old, context) => [
    ...(hasStaticName(object) ? [`metadata.name: ${RESERVED}`] : []),
    ...(releaseOf(context).isOn("ExcludeAdmissionWebhookVirtualResources") ? listReviewWarnings(object) : []),
  ],
});
