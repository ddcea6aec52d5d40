import { builtinRows } from "../../src/control-plane/apiserver/index.ts";
import { checkout } from "./checkout.ts";
import { minor } from "./gates.ts";
import { readStableResources, readYaml } from "./source.ts";

const CONFORMANCE_LIST = "test/conformance/testdata/conformance.yaml";

/** Compares the resources of the checkout's stable versions with those that Trimast serves. */
export function describeDiscovery(): readonly string[] {
  const theirs = new Set(readStableResources(checkout).map(({ path }) => path));
  const ours = new Set(
    builtinRows.flatMap(({ group, versions, resource, subresources }) =>
      versions.flatMap(({ name }) => ["", ...subresources.map((sub) => `/${sub.name}`)].map((end) => `${group}/${name}/${resource}${end}`)),
    ),
  );
  return [
    ...[...theirs.difference(ours)].map((path) => `discovery: Trimast lacks ${path}`),
    ...[...ours.difference(theirs)].map((path) => `discovery: Kubernetes lacks ${path}`),
  ];
}

export function describeConformance(): readonly string[] {
  const tests = readYaml<readonly { readonly codename: string; readonly release: string }[]>(checkout, CONFORMANCE_LIST);
  const changed = tests.filter(({ release }) => release.split(/[\s,]+/).some((name) => name.replace(/^v/, "") === `1.${minor}`));
  return [
    `conformance: ${tests.length} tests, of which ${changed.length} are new or changed in 1.${minor}`,
    ...changed.map(({ codename }) => `conformance: ${codename}`),
  ];
}
