import { isDeepStrictEqual } from "node:util";
import { type ClusterFile, type SpareMaster, updateClusterFile } from "../../cluster/directory/index.ts";
import { findPortsInUse, freePorts } from "../../cluster/processes/index.ts";
import {
  type ClusterSpec,
  defaultClusterSpec,
  forMaster,
  type MasterSpec,
  type SettingsLayer,
  withBindUrls,
} from "../../cluster/settings/index.ts";
import { assertDefined, omitUndefined } from "../../lib/base/index.ts";
import type { TlsSide } from "../../lib/host/index.ts";
import { OperationError } from "../base/index.ts";

// These functions choose the names and addresses of new masters, and move masters between the two lists of cluster.json: `spec.masters`,
// which commands start and report, and `spareMasters`.

const firstMasterOf = ({ masters }: ClusterSpec): MasterSpec => assertDefined(masters[0], "a cluster has a master");

function withPort(url: string | undefined, port: number | string | undefined): string {
  const { protocol, hostname } = new URL(assertDefined(url, "a master has a client and a peer URL"));
  return `${protocol}//${hostname}:${port}`;
}
const portOf = (url: string | undefined): string | undefined => url && new URL(url).port;

/** Returns a new master's certificates for one port. Without a stored template, only settings that all masters share can be used. */
function deriveTlsSide(spec: ClusterSpec, side: "client" | "peer", name: string): TlsSide | undefined {
  const { name: firstName, tls, tlsTemplate } = firstMasterOf(spec);
  const first = tls?.[side];
  if (tlsTemplate !== undefined && isDeepStrictEqual(forMaster(tlsTemplate, firstName)[side], first))
    return forMaster(tlsTemplate, name)[side];
  const others = spec.masters.slice(1);
  const isShared =
    others.length > 0
      ? others.every((master) => isDeepStrictEqual(master.tls?.[side], first))
      : !JSON.stringify(first ?? null).includes(firstName);
  if (first?.kind !== "files" || isShared) return first;
  throw new OperationError("wrongMachineState", `the stored settings do not say which TLS files ${name} should use`, {
    fix: "trimast down, then trimast up --config FILE, which stores where the paths have {name}; then repeat the command",
  });
}

function deriveTls(spec: ClusterSpec, name: string): MasterSpec["tls"] {
  const { tls } = firstMasterOf(spec);
  return tls && { ...tls, ...omitUndefined({ client: deriveTlsSide(spec, "client", name), peer: deriveTlsSide(spec, "peer", name) }) };
}

/** A new master has the settings of the first one. Client TLS and the roles may have changed since the spare got its addresses. */
export function toMasterSpec(spec: ClusterSpec, { name, clientUrl, peerUrl, apiUrl }: SpareMaster): MasterSpec {
  const { clientUrls, advertiseClientUrls, peerUrls, apiUrl: firstApiUrl, tlsTemplate, serving } = firstMasterOf(spec);
  return {
    name,
    clientUrls: [withPort(clientUrls[0], portOf(clientUrl))],
    advertiseClientUrls: [withPort(advertiseClientUrls[0], portOf(clientUrl))],
    peerUrls: [withPort(peerUrls[0], portOf(peerUrl))],
    advertisePeerUrls: [peerUrl],
    ...omitUndefined({ apiUrl: firstApiUrl && apiUrl, tls: deriveTls(spec, name), tlsTemplate, serving }),
  };
}

function toSpare({ name, advertiseClientUrls: [clientUrl = ""], advertisePeerUrls: [peerUrl = ""], apiUrl }: MasterSpec): SpareMaster {
  return { name, clientUrl, peerUrl, ...omitUndefined({ apiUrl }) };
}

/** Returns the names of the listed masters, then those of the spares, and then as many new names as are needed for `count`. */
export function listMasterNames({ spec, spareMasters = [] }: ClusterFile, count: number): readonly string[] {
  const names = new Set([...spec.masters, ...spareMasters].map(({ name }) => name));
  for (let number = names.size + 1; names.size < count; number++) names.add(`m${number}`);
  return [...names];
}

/** Prefers the master's earlier ports, or the default ones in a cluster that uses them. If one is in use, free ports are chosen. */
export async function chooseAddresses({ spec, spareMasters = [], provenance }: ClusterFile, name: string): Promise<SpareMaster> {
  const first = firstMasterOf(spec);
  const atPorts = ([client, peer, api]: readonly (number | string | undefined)[]): SpareMaster => ({
    name,
    clientUrl: withPort(first.advertiseClientUrls[0], client),
    peerUrl: withPort(first.advertisePeerUrls[0], peer),
    ...omitUndefined({ apiUrl: first.apiUrl && withPort(first.apiUrl, api) }),
  });
  const defaults = defaultClusterSpec(5).masters.map(toSpare);
  const usesDefaults = provenance?.ports !== "auto" && portOf(first.advertisePeerUrls[0]) === portOf(defaults[0]?.peerUrl);
  const preferred = [...spareMasters, ...(usesDefaults ? defaults : [])].find((spare) => spare.name === name);
  if (preferred !== undefined) {
    const needsApiPort = first.apiUrl !== undefined && preferred.apiUrl === undefined;
    const apiPort = needsApiPort ? (await freePorts(1))[0] : portOf(preferred.apiUrl);
    const spare = atPorts([portOf(preferred.clientUrl), portOf(preferred.peerUrl), apiPort]);
    const { masters } = withBindUrls({ ...spec, masters: [toMasterSpec(spec, spare)] });
    if ((await findPortsInUse(masters)).length === 0) return spare;
  }
  return atPorts(await freePorts(3));
}

export function storeSpare(dataDir: string, spare: SpareMaster): void {
  updateClusterFile(dataDir, (file) => file && withSpare(file, spare));
}

/** Spares return in the order of their names, whichever was removed first. */
function withSpare(file: ClusterFile, spare: SpareMaster): ClusterFile {
  const others = (file.spareMasters ?? []).filter(({ name }) => name !== spare.name);
  return { ...file, spareMasters: [spare, ...others].sort((a, b) => (a.name < b.name ? -1 : 1)) };
}

export function listMaster(dataDir: string, master: MasterSpec): void {
  updateClusterFile(dataDir, (file) => {
    if (file === undefined || file.spec.masters.some(({ name }) => name === master.name)) return undefined;
    const spareMasters = (file.spareMasters ?? []).filter(({ name }) => name !== master.name);
    return withMasters({ ...file, spareMasters }, [...file.spec.masters, master]);
  });
}

export function unlistMaster(dataDir: string, name: string): void {
  updateClusterFile(dataDir, (file) => {
    const master = file?.spec.masters.find((m) => m.name === name);
    if (file === undefined || master === undefined) return undefined;
    const others = file.spec.masters.filter((m) => m !== master);
    return withMasters(withSpare(file, toSpare(master)), others);
  });
}

/** The record of where each setting came from repeats the API's URLs, and counts only while it agrees with the settings. */
function withMasters(file: ClusterFile, masters: readonly MasterSpec[]): ClusterFile {
  const apiUrls = masters.map(({ apiUrl }) => apiUrl ?? null);
  const update = (layer: SettingsLayer): SettingsLayer => (layer.apiUrls === undefined ? layer : { ...layer, apiUrls });
  const { provenance: stored } = file;
  const provenance = stored && { ...stored, file: update(stored.file), chosen: update(stored.chosen) };
  return { ...file, spec: { ...file.spec, masters }, provenance };
}
