import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { masterDirectory, ownCertificate } from "../../src/cluster/directory/index.ts";
import { defaultClusterSpec } from "../../src/cluster/settings/index.ts";
import { tlsFor } from "../../src/operations/store-tls/index.ts";

test("a master that lost its self-signed certificate does not keep commands from the others", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "trimast-tls-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const { certFile } = ownCertificate(masterDirectory(dataDir, "m1"), "client");
  mkdirSync(dirname(certFile), { recursive: true });
  writeFileSync(certFile, "of m1");
  const shipped = defaultClusterSpec(3);
  const masters = shipped.masters.map((master) => ({ ...master, tls: { client: { kind: "auto", days: 1 } } as const }));
  const file = { formatVersion: 1, origin: "", masters: [], spec: { ...shipped, masters } } as const;
  expect(String(tlsFor({}, ["https://127.0.0.1:2379"], { dataDir, file })?.ca)).toBe("of m1\n");
});
