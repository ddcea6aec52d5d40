import { BOOTSTRAP_ROLES } from "../../src/control-plane/apiserver/bootstrap/gen/roles.ts";
import { checkout } from "./checkout.ts";
import { readYaml } from "./source.ts";
import { HEADER, type Output } from "./tables.ts";

/** Kubernetes' tests hold these lists equal to what its API server creates while all gates have their defaults. */
const FOLDER = "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/testdata";
const LISTS = [
  "cluster-roles",
  "controller-roles",
  "cluster-role-bindings",
  "controller-role-bindings",
  "namespace-roles",
  "namespace-role-bindings",
];

interface RoleOrBinding {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly rules?: readonly object[] | null;
  readonly subjects?: readonly object[];
}

/** Returns a line for the object itself, and one for each of its rules and subjects. */
function listFacts({ kind, metadata, rules, subjects }: RoleOrBinding): readonly string[] {
  const name = `${kind} ${metadata.namespace === undefined ? "" : `${metadata.namespace}/`}${metadata.name}`;
  return [name, ...[...(rules ?? []), ...(subjects ?? [])].map((part) => `${name} ${JSON.stringify(part)}`)];
}

const objects = LISTS.flatMap((list) => readYaml<{ readonly items: readonly RoleOrBinding[] }>(checkout, `${FOLDER}/${list}.yaml`).items);
const [before, after] = [new Set(BOOTSTRAP_ROLES.flatMap((text) => listFacts(JSON.parse(text)))), new Set(objects.flatMap(listFacts))];

export const roles: Output = {
  file: "src/control-plane/apiserver/bootstrap/gen/roles.ts",
  text: `${HEADER}
/** These are texts, so that a start parses them and the program does not carry them as code. */
export const BOOTSTRAP_ROLES: readonly string[] = [
${objects.map((object) => `  \`${JSON.stringify(object)}\`,`).join("\n")}
];
`,
  changes: [
    ...[...before.difference(after)].map((fact) => `removed ${fact}`),
    ...[...after.difference(before)].map((fact) => `added ${fact}`),
  ],
};
