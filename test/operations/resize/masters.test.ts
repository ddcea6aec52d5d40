import { expect, test } from "vitest";
import { type ClusterSpec, defaultClusterSpec } from "../../../src/cluster/settings/index.ts";
import { toMasterSpec } from "../../../src/operations/resize/masters.ts";

const tlsWith = (keyFile: string) => ({ peer: { kind: "files", keyFile } });

function deriveKeyFile(keyFiles: readonly string[], template: string | undefined) {
  const spec = defaultClusterSpec(3);
  const masters = keyFiles.map((keyFile, i) => ({ ...spec.masters[i], tls: tlsWith(keyFile), tlsTemplate: template && tlsWith(template) }));
  const spare = { name: "m4", clientUrl: "http://127.0.0.1:1", peerUrl: "http://127.0.0.1:2" };
  return toMasterSpec({ ...spec, masters } as unknown as ClusterSpec, spare).tls;
}

test.each([
  [["/c/m1.key"], "/c/{name}.key", "/c/m4.key"],
  [["/m1/x/y/peerm1.key"], "/{name}/x/y/peer{name}.key", "/m4/x/y/peerm4.key"],
  [["/c/m1.key"], "/c/m1.key", "/c/m1.key"],
  [["/c/m1.key", "/c/m1.key"], undefined, "/c/m1.key"],
  [["/c/all.key"], undefined, "/c/all.key"],
  [["/c/all.key"], "/outdated/{name}.key", "/c/all.key"],
])("beside masters with the keys %j and the template %s, a new one has %s", (keyFiles, template, expected) => {
  expect(deriveKeyFile(keyFiles, template)).toEqual(tlsWith(expected));
});

test.each([[["/c/m1.key"]], [["/c/m1.key", "/c/m2.key"]]])("the keys %j of an earlier release are not guessed from", (keyFiles) => {
  expect(() => deriveKeyFile(keyFiles, undefined)).toThrow("do not say which TLS files m4 should use");
});
