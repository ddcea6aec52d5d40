import { dnsLabelErrors, dnsSubdomainErrors, type StatusError } from "../../../kube/meta/index.ts";
import type { User } from "../resources/index.ts";
import { attributesOf, decide, refusal } from "./authorize.ts";
import { type Wanted, wantedIdentity } from "./impersonation-headers.ts";
import type { ApiRequest, Attributes, Authorizer, RequestInfo } from "./types.ts";
import { ANONYMOUS, AUTHENTICATED, SYSTEM_MASTERS_GROUP, UNAUTHENTICATED } from "./users.ts";

// The ways to impersonate, as in Kubernetes 1.36. Four are constrained: they need a permission for the identity (`impersonate:MODE`) and one for the
// action (`impersonate-on:MODE:VERB`). The last one, `impersonate`, is for every action.

const NODE = "system:node:";
const NODES = "system:nodes";
const NODE_NAME = "authentication.kubernetes.io/node-name";
const ASSOCIATED_KEYS = "authentication.kubernetes.io/associated-node-keys";
const SERVICE_ACCOUNT = /^system:serviceaccount:([^:]*):([^:]*)$/;
const AUTHENTICATION = "authentication.k8s.io";

type Constrained = "associated-node" | "arbitrary-node" | "serviceaccount" | "user-info";
type Mode = Constrained | "any";
const MODES: readonly Mode[] = ["associated-node", "arbitrary-node", "serviceaccount", "user-info", "any"];

/**
 * The effective user of the request: the authenticated one, or the one that it impersonates, if that is allowed. `allowedBy` is called with the
 * constrained verb that allows it, or "".
 */
export async function impersonate(
  { request, info, user, work }: { readonly request: ApiRequest; readonly info: RequestInfo } & Pick<Attributes, "user" | "work">,
  authorizers: readonly Authorizer[],
  allowedBy: (constraint: string) => void = () => {},
): Promise<User> {
  const wanted = wantedIdentity(request);
  if (wanted === undefined) return user;
  let first: StatusError | undefined;
  for (const mode of MODES.filter((m) => fits(m, wanted, user))) {
    const why = await refusalOf(questionsOf(mode, wanted, info, user), authorizers, work);
    if (why === undefined) {
      allowedBy(mode === "any" ? "" : `impersonate:${mode}`);
      return identityOf(wanted, mode);
    }
    first ??= why;
  }
  throw first as StatusError;
}

// ---------------------------------------------------------------- which identities can be impersonated, and how

const isSubdomain = (name: string): boolean => dnsSubdomainErrors(name, false).length === 0;
const nodeOf = ({ name }: Wanted): string | undefined =>
  name.startsWith(NODE) && isSubdomain(name.slice(NODE.length)) ? name.slice(NODE.length) : undefined;

export interface Account {
  readonly namespace: string;
  readonly name: string;
}
/** By a user's name; undefined: no service account has it. */
export function accountOf(user: string): Account | undefined {
  const [, namespace = "", name = ""] = SERVICE_ACCOUNT.exec(user) ?? [];
  return dnsLabelErrors(namespace, false).length === 0 && isSubdomain(name) ? { namespace, name } : undefined;
}

function fits(mode: Mode, wanted: Wanted, user: User): boolean {
  const hasNameAlone = wanted.groups.length === 0 && wanted.uid === "" && wanted.extra.size === 0;
  const node = nodeOf(wanted);
  switch (mode) {
    case "associated-node": {
      // The service account of a pod that runs on this node.
      const [own, ...more] = user.extra.get(NODE_NAME) ?? [];
      return hasNameAlone && node !== undefined && accountOf(user.name) !== undefined && own === node && more.length === 0;
    }
    case "arbitrary-node":
      return hasNameAlone && node !== undefined;
    case "serviceaccount":
      return hasNameAlone && accountOf(wanted.name) !== undefined;
    case "user-info":
      return node === undefined && accountOf(wanted.name) === undefined;
    case "any":
      return true;
  }
}

// ---------------------------------------------------------------- permissions

/** A question for the authorizers, or one that is answered with no by itself. */
interface Question {
  readonly attributes: Attributes;
  readonly never?: string;
}

function questionsOf(mode: Mode, wanted: Wanted, info: RequestInfo, user: User): readonly Question[] {
  if (mode === "any") return identityQuestions("impersonate", "", wanted, user);
  // For the node of its own pod an account needs one permission for all nodes: what differs from pod to pod is left out.
  const asking = mode === "associated-node" ? { ...user, extra: new Map([[ASSOCIATED_KEYS, [...user.extra.keys()].sort()]]) } : user;
  const action = { ...attributesOf(info, asking), verb: `impersonate-on:${mode}:${info.verb}` };
  return [{ attributes: action }, ...constrainedQuestions(mode, wanted, asking)];
}

function constrainedQuestions(mode: Constrained, wanted: Wanted, user: User): readonly Question[] {
  const questions = identityQuestions(`impersonate:${mode}`, AUTHENTICATION, wanted, user);
  const node = nodeOf(wanted);
  if (node !== undefined)
    return questions.map(({ attributes }) => ({
      attributes: { ...attributes, resource: "nodes", name: mode === "associated-node" ? "*" : node },
    }));
  return questions.map((question) => {
    const never = neverGranted(question.attributes);
    return never === undefined ? question : { ...question, never };
  });
}
/** No permission is enough for these, so that a right to some identities never makes an administrator. */
function neverGranted({ resource, subresource, name }: Attributes): string | undefined {
  if (resource === "groups" && name === "") return "impersonating the empty string group is not allowed";
  if (resource === "groups" && name === SYSTEM_MASTERS_GROUP) return "impersonating the system:masters group is not allowed";
  if (resource !== "userextras") return undefined;
  if (!isQualifiedKey(subresource)) return `impersonating an invalid key in extra is not allowed: ${JSON.stringify(subresource)}`;
  return name === "" ? "impersonating the empty string value in extra is not allowed" : undefined;
}
/** "acme.com/scope", in lower case. */
function isQualifiedKey(key: string): boolean {
  const [domain = "", ...path] = key.split("/");
  return isSubdomain(domain) && path.length > 0 && path.join("/") !== "" && key === key.toLowerCase();
}

/** One question for each impersonated attribute. `group`: of users, groups and accounts; the others have one of their own. */
function identityQuestions(verb: string, group: string, wanted: Wanted, user: User): readonly Question[] {
  const base = { user, verb, isResource: true, path: "", group, version: "v1", subresource: "", namespace: "" };
  const account = accountOf(wanted.name);
  const named =
    account === undefined ? { ...base, resource: "users", name: wanted.name } : { ...base, resource: "serviceaccounts", ...account };
  const own = { ...base, group: AUTHENTICATION };
  const all: readonly Attributes[] = [
    named,
    ...(wanted.uid === "" ? [] : [{ ...own, resource: "uids", name: wanted.uid }]),
    ...wanted.groups.map((name) => ({ ...base, resource: "groups", name })),
    ...[...wanted.extra].flatMap(([key, values]) => values.map((name) => ({ ...own, resource: "userextras", subresource: key, name }))),
  ];
  return all.map((attributes) => ({ attributes }));
}

async function refusalOf(
  questions: readonly Question[],
  authorizers: readonly Authorizer[],
  work: Attributes["work"],
): Promise<StatusError | undefined> {
  for (const { attributes, never } of questions) {
    if (never !== undefined) return refusal(attributes, never);
    const decision = await decide(authorizers, { ...attributes, work });
    if (decision.kind !== "allow") return refusal(attributes, decision.reason);
  }
  return undefined;
}

// ---------------------------------------------------------------- the impersonated user

function identityOf(wanted: Wanted, mode: Mode): User {
  const groups = groupsOf(wanted, mode);
  const missing = wanted.name === ANONYMOUS.name ? UNAUTHENTICATED : groups.includes(UNAUTHENTICATED) ? undefined : AUTHENTICATED;
  return { ...wanted, groups: missing === undefined || groups.includes(missing) ? groups : [...groups, missing] };
}
function groupsOf(wanted: Wanted, mode: Mode): readonly string[] {
  if (wanted.groups.length > 0) return wanted.groups;
  const account = accountOf(wanted.name);
  if (account !== undefined) return ["system:serviceaccounts", `system:serviceaccounts:${account.namespace}`];
  return mode !== "any" && nodeOf(wanted) !== undefined ? [NODES] : [];
}
