import { describe, expect, test } from "vitest";
import { type Attributes, type Authorizer, impersonate } from "../../../../src/control-plane/apiserver/chain/index.ts";
import type { User } from "../../../../src/control-plane/apiserver/resources/index.ts";
import type { StatusError } from "../../../../src/kube/meta/index.ts";
import { asked } from "../asked.ts";
import { user } from "../reader.ts";

const ROOT = user("root", "ops");
type Headers = Readonly<Record<string, string | readonly string[]>>;
interface Outcome {
  readonly as: User | undefined;
  readonly code: number;
  readonly message: string;
  readonly questions: readonly string[];
}
/** Allows all but the resource that is named. Nodes are users too. */
async function outcome(headers: Headers, refuse = "", url = "/api/v1/namespaces/shop/pods"): Promise<Outcome> {
  const questions: string[] = [];
  const authorizer: Authorizer = {
    authorize: (a) => {
      const what = a.subresource === "" ? a.resource : `${a.resource}/${a.subresource}`;
      questions.push(`${a.user.name} ${a.verb} ${a.group}:${what} ${a.namespace}:${a.name}`);
      return a.resource === refuse || (refuse === "users" && a.resource === "nodes")
        ? { kind: "none", reason: "because" }
        : { kind: "allow", reason: "" };
    },
    rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false, evaluationError: "" }),
  };
  const { request, info } = asked(url, headers);
  try {
    return { as: await impersonate({ request, info, user: ROOT }, [authorizer]), code: 200, message: "", questions };
  } catch (error) {
    const { code, message = "" } = (error as StatusError).status;
    return { as: undefined, code, message, questions };
  }
}

test("without its headers the user stays, and nobody is asked", async () => {
  expect(await outcome({})).toEqual({ as: ROOT, code: 200, message: "", questions: [] });
});

test("each thing that is asked for is a question of its own, of the one who asks", async () => {
  const { as, questions } = await outcome({
    "impersonate-user": "ann",
    "impersonate-group": ["devs", "ops"],
    "impersonate-uid": "u-1",
    "impersonate-extra-acme.com%2fscope": ["a", "b"],
  });
  const verb = "root impersonate:user-info authentication.k8s.io";
  expect(questions).toEqual([
    "root impersonate-on:user-info:list :pods shop:",
    `${verb}:users :ann`,
    `${verb}:uids :u-1`,
    `${verb}:groups :devs`,
    `${verb}:groups :ops`,
    `${verb}:userextras/acme.com/scope :a`,
    `${verb}:userextras/acme.com/scope :b`,
  ]);
  const extra = new Map([["acme.com/scope", ["a", "b"]]]);
  expect(as).toEqual({ name: "ann", uid: "u-1", groups: ["devs", "ops", "system:authenticated"], extra });
});

test("a service account is asked for as one, and is in its groups unless others are named", async () => {
  const name = "system:serviceaccount:shop:till";
  const plain = await outcome({ "impersonate-user": name });
  expect(plain.questions.at(-1)).toBe("root impersonate:serviceaccount authentication.k8s.io:serviceaccounts shop:till");
  expect(plain.as?.groups).toEqual(["system:serviceaccounts", "system:serviceaccounts:shop", "system:authenticated"]);
  expect((await outcome({ "impersonate-user": name, "impersonate-group": "g" })).as?.groups).toEqual(["g", "system:authenticated"]);
});

test("the anonymous user is not authenticated", async () => {
  expect((await outcome({ "impersonate-user": "system:anonymous" })).as?.groups).toEqual(["system:unauthenticated"]);
});

describe("a refusal", () => {
  test.each(["users", "groups", "uids", "userextras"])("of %s alone refuses the request", async (resource) => {
    const headers = { "impersonate-user": "ann", "impersonate-group": "g", "impersonate-uid": "u", "impersonate-extra-k": "v" };
    const { as, code } = await outcome(headers, resource);
    expect([as, code]).toEqual([undefined, 403]);
  });
});

test.each([
  [{ "impersonate-group": ["a", "b"] }, 'UID:"", Groups:[]string{"a", "b"}, Extra:map[string][]string(nil)'],
  [{ "impersonate-uid": "u" }, 'UID:"u", Groups:[]string(nil), Extra:map[string][]string(nil)'],
  [{ "impersonate-extra-k": "v" }, 'UID:"", Groups:[]string(nil), Extra:map[string][]string{"k":[]string{"v"}}'],
] as readonly (readonly [Headers, string])[])("%o without a user name is a bad request", async (headers, text) => {
  const { code, message, questions } = await outcome(headers);
  expect({ code, message }).toEqual({
    code: 400,
    message: `requested &user.DefaultInfo{Name:"", ${text}} without impersonating a user name`,
  });
  expect(questions).toEqual([]);
});

// As kube-apiserver 1.36 answers a SelfSubjectReview of users with these roles.
const ROLES: Readonly<Record<string, (a: Attributes) => boolean>> = {
  admin: () => true,
  /** Any identity, for every action. */
  old: (a) => a.verb === "impersonate",
  /** Any identity in each constrained way, to create. */
  new: (a) => /^impersonate(-on)?:(user-info|serviceaccount|arbitrary-node)(:create)?$/.test(a.verb),
  both: (a) => ROLES["old"]?.(a) === true || ROLES["new"]?.(a) === true,
  none: () => false,
};
const ACCOUNT = "system:serviceaccount:shop:till";
const ACCOUNTS = "system:serviceaccounts system:serviceaccounts:shop system:authenticated";
const REVIEW = 'selfsubjectreviews.authentication.k8s.io is forbidden: User "none" cannot impersonate-on:';
const TAIL = ':create resource "selfsubjectreviews" in API group "authentication.k8s.io" at the cluster scope';
type Lines = Readonly<Record<string, string | readonly string[]>>;
const group = (...names: readonly string[]): Lines => ({ "impersonate-group": names });

describe("users, and whom they can impersonate", () => {
  const become = async (who: User, may: (a: Attributes) => boolean, name: string, more: Lines = {}): Promise<string> => {
    const authorizer: Authorizer = {
      authorize: (a) => (may(a) ? { kind: "allow", reason: "" } : { kind: "none", reason: "" }),
      rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false, evaluationError: "" }),
    };
    const headers = { "impersonate-user": name, ...more };
    const { request, info } = asked("/apis/authentication.k8s.io/v1/selfsubjectreviews", headers, "POST");
    return impersonate({ request, info, user: who }, [authorizer]).then(
      ({ groups, extra }) => groups.join(" ") + [...extra].map(([key, values]) => ` ${key}=${values.join("|")}`).join(""),
      (error: StatusError) => error.message,
    );
  };

  test.each<readonly [who: string, name: string, more: Lines, outcome: string]>([
    ["admin", "ann", {}, "system:authenticated"],
    ["admin", "system:node:n1", {}, "system:nodes system:authenticated"],
    ["admin", "system:node:n1", group("g"), "g system:authenticated"],
    ["admin", ACCOUNT, {}, ACCOUNTS],
    ["admin", ACCOUNT, group("g"), "g system:authenticated"],
    ["old", "ann", {}, "system:authenticated"],
    ["old", "system:node:n1", {}, "system:authenticated"],
    ["old", ACCOUNT, {}, ACCOUNTS],
    ["old", ACCOUNT, group("g"), "g system:authenticated"],
    ["new", "ann", {}, "system:authenticated"],
    ["new", "system:node:n1", {}, "system:nodes system:authenticated"],
    [
      "new",
      "system:node:n1",
      group("g"),
      'users "system:node:n1" is forbidden: User "new" cannot impersonate resource "users" in API group "" at the cluster scope',
    ],
    ["new", ACCOUNT, {}, ACCOUNTS],
    [
      "new",
      ACCOUNT,
      group("g"),
      'serviceaccounts "till" is forbidden: User "new" cannot impersonate resource "serviceaccounts" in API group "" in the namespace "shop"',
    ],
    ["new", "system:anonymous", {}, "system:unauthenticated"],
    ["both", "system:node:n1", {}, "system:nodes system:authenticated"],
    ["both", "system:node:n1", group("g"), "g system:authenticated"],
    ["none", "ann", {}, `${REVIEW}user-info${TAIL}`],
    ["none", "system:node:n1", {}, `${REVIEW}arbitrary-node${TAIL}`],
    ["none", ACCOUNT, {}, `${REVIEW}serviceaccount${TAIL}`],
    ["old", "ann", group("dev, system:masters"), "dev, system:masters system:authenticated"],
    ["old", "ann", { ...group("a", "b"), "impersonate-extra-k": ["x, y", "z"] }, "a b system:authenticated k=x, y|z"],
    ["old", "ann", group(""), " system:authenticated"],
    ["old", "system:serviceaccount:shop", {}, "system:authenticated"],
    ["old", "system:serviceaccount:Shop:x", {}, "system:authenticated"],
    ["both", "system:node:", {}, "system:authenticated"],
  ])("%s as %s, %o", async (who, name, more, expected) => {
    expect(await become(user(who), ROLES[who] as (a: Attributes) => boolean, name, more)).toBe(expected);
  });

  test("no constrained way makes an administrator", async () => {
    const may = ROLES["new"] as (a: Attributes) => boolean;
    expect(await become(user("new"), may, "ann", group("system:masters"))).toMatch(
      /"system:masters" is forbidden.*the system:masters group is not allowed$/,
    );
    expect(await become(user("new"), may, "ann", group(""))).toMatch(/the empty string group is not allowed$/);
    expect(await become(user("new"), may, "ann", { "impersonate-extra-scope": "x" })).toContain("invalid key in extra is not allowed");
    expect(await become(user("new"), may, "ann", { "impersonate-extra-acme.com%2fscope": "x" })).toBe(
      "system:authenticated acme.com/scope=x",
    );
  });

  test("a service account may be allowed to be the node on which it runs, and no other", async () => {
    const asked: string[] = [];
    const may = (a: Attributes): boolean => {
      asked.push(`${a.verb} ${a.resource} ${a.name} ${[...a.user.extra].join()}`.trim());
      return /associated-node/.test(a.verb);
    };
    const extra = new Map([["authentication.kubernetes.io/node-name", ["n1"]]]);
    const agent: User = { ...user("system:serviceaccount:kube-system:agent"), extra };
    expect(await become(agent, may, "system:node:n1")).toBe("system:nodes system:authenticated");
    // The same questions from every pod of the account.
    const keys = "authentication.kubernetes.io/associated-node-keys,authentication.kubernetes.io/node-name";
    expect(asked).toEqual([
      `impersonate-on:associated-node:create selfsubjectreviews  ${keys}`,
      `impersonate:associated-node nodes * ${keys}`,
    ]);
    expect(await become(agent, may, "system:node:n2")).toContain("cannot impersonate-on:arbitrary-node:create");
    expect(await become({ ...user("ann"), extra }, may, "system:node:n1")).toContain("cannot impersonate-on:arbitrary-node:create");
    expect(await become(agent, may, "system:node:n1", group("system:masters"))).toContain("is forbidden");
  });
});
