import { expect, test } from "vitest";
import { type ClusterSpec, defaultClusterSpec } from "../../../src/cluster/settings/index.js";
import { toMasterSpec } from "../../../src/operations/resize/masters.js";

test.each([
  [["/c/m1.key"], "/c/m4.key"],
  [["/m1/c/m1/peer-m1.key", "/m1/c/m2/peer-m2.key"], "/m1/c/m4/peer-m4.key"],
  [["/c/m1.key", "/c/m1.key"], "/c/m1.key"],
  [["/c/pem1.key"], "/c/pem1.key"],
])("beside masters with the keys %j, a new one has %s", (keyFiles, expected) => {
  const spec = defaultClusterSpec(3);
  const masters = keyFiles.map((keyFile, i) => ({ ...spec.masters[i], tls: { peer: { kind: "files", keyFile } } }));
  const spare = { name: "m4", clientUrl: "http://127.0.0.1:1", peerUrl: "http://127.0.0.1:2" };
  expect(toMasterSpec({ ...spec, masters } as unknown as ClusterSpec, spare).tls).toMatchObject({ peer: { keyFile: expected } });
});
