import type {
  ClusterTrustBundle,
  Container,
  DownwardAPIVolumeFile,
  KeyToPath,
  Pod,
  PodCertificateProjection,
  Volume,
  VolumeProjection,
} from "../../../kube/api/index.ts";
import { type Bytes, utf8 } from "../../../lib/base/index.ts";
import { ConfigError } from "./config-error.ts";
import { fieldText, type NodeView, resourceText } from "./fields.ts";
import { containersOf } from "./pod.ts";
import { joinTrustAnchors } from "./trust-anchors.ts";

/** A file of a volume, below its root. */
export interface VolumeFile {
  readonly path: string;
  readonly bytes: Bytes;
  readonly mode: number;
  /** undefined: root. */
  readonly owner?: number;
}
export type Data = ReadonlyMap<string, Bytes>;
export interface CredentialBundle {
  readonly keyPem: string;
  readonly chainPem: string;
}
export interface CertificateFiles {
  trustBundles(): readonly ClusterTrustBundle[];
  /** Throws a ConfigError if the source has no certificate. */
  credentialBundle(sourceIndex: number): CredentialBundle;
}
/** What volumes are filled with, as it is now; undefined: not there. */
export interface FileSources extends CertificateFiles {
  configMap(name: string): Data | undefined;
  secret(name: string): Data | undefined;
  token(audience: string | undefined, expirationSeconds: number): Bytes;
  readonly node: NodeView;
}

/** The files of a volume that the API fills; undefined: it is one of another kind. */
export function filesOf(pod: Pod, volume: Volume, sources: FileSources): readonly VolumeFile[] | undefined {
  const { configMap, secret, downwardAPI, projected } = volume;
  if (configMap !== undefined) return dataFiles(configMapSource(configMap, sources), configMap.defaultMode);
  if (secret !== undefined) return dataFiles(secretSource({ ...secret, name: secret.secretName ?? "" }, sources), secret.defaultMode);
  if (downwardAPI !== undefined) return downwardFiles(pod, downwardAPI.items ?? [], downwardAPI.defaultMode, sources);
  if (projected === undefined) return undefined;
  return joined(
    (projected.sources ?? []).map(
      (source, index) => () => projectedFiles(pod, source, { name: volume.name, index, mode: projected.defaultMode }, sources),
    ),
  );
}
function projectedFiles(
  pod: Pod,
  source: VolumeProjection,
  { name, index, mode }: { readonly name: string; readonly index: number; readonly mode: number },
  sources: FileSources,
): readonly VolumeFile[] {
  if (source.configMap !== undefined) return dataFiles(configMapSource(source.configMap, sources), mode);
  if (source.secret !== undefined) return dataFiles(secretSource(source.secret, sources), mode);
  if (source.downwardAPI !== undefined) return downwardFiles(pod, source.downwardAPI.items ?? [], mode, sources);
  const { serviceAccountToken: token, clusterTrustBundle: bundle, podCertificate: certificate } = source;
  const access = credentialAccess(pod, mode);
  if (token !== undefined) return [{ path: token.path, bytes: sources.token(token.audience, token.expirationSeconds), ...access }];
  if (bundle !== undefined) return [{ path: bundle.path, bytes: utf8(joinTrustAnchors(bundle, sources.trustBundles())), ...access }];
  if (certificate !== undefined)
    return certificateFiles(certificate, sources.credentialBundle(index)).map((file) => ({ ...file, ...access }));
  throw new ConfigError(`volume "${name}" has a source that this node does not have`);
}
function certificateFiles(
  { credentialBundlePath, keyPath, certificateChainPath }: PodCertificateProjection,
  { keyPem, chainPem }: CredentialBundle,
): readonly Pick<VolumeFile, "path" | "bytes">[] {
  const files = [
    [credentialBundlePath, keyPem + chainPem],
    [keyPath, keyPem],
    [certificateChainPath, chainPem],
  ] as const;
  return files.flatMap(([path, pem]) => (path ? [{ path, bytes: utf8(pem) }] : []));
}
/** All files, or one error that names everything that is wrong. */
function joined(parts: readonly (() => readonly VolumeFile[])[]): readonly VolumeFile[] {
  const wrong = new Set<string>();
  const files = parts.flatMap((filesOfPart) => {
    try {
      return filesOfPart();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      wrong.add(error.message);
      return [];
    }
  });
  const [first, ...others] = wrong;
  if (first === undefined) return files;
  throw new ConfigError(others.length === 0 ? first : `[${[...wrong].join(", ")}]`);
}
/** If the containers' user or group is known, only they can read tokens and certificates. */
function credentialAccess(pod: Pod, mode: number): Pick<VolumeFile, "mode" | "owner"> {
  const { runAsUser, fsGroup } = pod.spec.securityContext ?? {};
  const [owner, ...others] = new Set(containersOf(pod).map((c) => c.securityContext?.runAsUser ?? runAsUser));
  if (owner !== undefined && others.length === 0) return { mode: CREDENTIAL_MODE, owner };
  return { mode: fsGroup === undefined ? mode : CREDENTIAL_MODE };
}
const CREDENTIAL_MODE = 0o600;

interface Reference {
  readonly name?: string;
  readonly items?: readonly KeyToPath[];
  readonly optional?: boolean;
}
interface DataSource extends Reference {
  readonly what: "configmap" | "secret";
  readonly data: Data | undefined;
}
const configMapSource = (ref: Reference, sources: FileSources): DataSource => ({
  ...ref,
  what: "configmap",
  data: sources.configMap(ref.name ?? ""),
});
const secretSource = (ref: Reference, sources: FileSources): DataSource => ({
  ...ref,
  what: "secret",
  data: sources.secret(ref.name ?? ""),
});

function dataFiles({ what, name, items, optional, data }: DataSource, defaultMode: number): readonly VolumeFile[] {
  if (data === undefined) {
    if (optional) return [];
    throw new ConfigError(`${what} "${name}" not found`);
  }
  if (items === undefined) return [...data].map(([path, bytes]) => ({ path, bytes, mode: defaultMode }));
  return items.flatMap(({ key, path, mode = defaultMode }) => {
    const bytes = data.get(key);
    if (bytes !== undefined) return [{ path, bytes, mode }];
    if (optional) return [];
    throw new ConfigError(
      `${what === "secret" ? "references non-existent secret key" : "configmap references non-existent config key"}: ${key}`,
    );
  });
}

const downwardFiles = (
  pod: Pod,
  items: readonly DownwardAPIVolumeFile[],
  defaultMode: number,
  { node }: FileSources,
): readonly VolumeFile[] =>
  items.map(({ path, fieldRef, resourceFieldRef, mode = defaultMode }) => {
    const of = pod.spec.containers.find(({ name }) => name === resourceFieldRef?.containerName) as Container;
    const text =
      resourceFieldRef === undefined ? fieldText(pod, fieldRef?.fieldPath ?? "", node) : resourceText(of, resourceFieldRef, node);
    return { path, bytes: utf8(text), mode };
  });
