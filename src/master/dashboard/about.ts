import { X509Certificate } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { listNamedClusters, pkiDirectory, readClusterFile } from "../../cluster/directory/index.ts";
import { type ClusterSpec, effectiveKeys, formatEffectiveValue, VERSION } from "../../cluster/settings/index.ts";
import type { About, CertificateFrame, Setting } from "../../dashboard/server/feed/index.ts";

/** What a search for a fault begins with. Nothing in it is a secret. */
export function aboutCluster(dataDir: string): About {
  const file = readClusterFile(dataDir);
  if (file === undefined) throw new Error(`no cluster in ${dataDir}`);
  return {
    name: listNamedClusters().find(({ directory }) => directory === resolve(dataDir))?.name ?? basename(resolve(dataDir)),
    version: VERSION,
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    dataDir: resolve(dataDir),
    api: file.spec.front ?? "",
    origin: file.origin,
    settings: settingsOf(file.spec),
    certificates: certificatesIn(pkiDirectory(dataDir)),
  };
}

const settingsOf = (spec: ClusterSpec): readonly Setting[] =>
  effectiveKeys(spec).map((row) => ({ key: row.key, value: formatEffectiveValue(row), isSet: !row.isDefault }));

function certificatesIn(directory: string): readonly CertificateFrame[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith(".crt"))
    .map((file) => {
      const { subject, validTo } = new X509Certificate(readFileSync(join(directory, file)));
      return { file, subject: subject.replaceAll("\n", ", "), untilMs: Date.parse(validTo) };
    })
    .sort((a, b) => a.untilMs - b.untilMs);
}
