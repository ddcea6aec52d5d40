import { existsSync } from "node:fs";
import { type MasterSettings, ownedPath } from "../../cluster/directory/index.ts";
import {
  type ClusterSpec,
  type MasterSpec,
  type Resolution,
  readSettingsFile,
  resolveSpec,
  storedSpecToLayer,
  withoutBindHosts,
} from "../../cluster/settings/index.ts";
import { omitUndefined, parseHostAndPort } from "../../lib/base/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { httpsUrl } from "./address.ts";

// A master (control-plane process) set up by `trimast init` or `trimast join` has no configuration file that lists all masters.
// Its `ClusterSpec`, the complete description of the cluster, is built in two steps:
// 1. `withSettingsFile` applies the operator's settings.yaml to the initial settings, with which the cluster was created. Input and
//    result are both `MasterSettings`: what all masters share, without any master's name or address.
// 2. `buildClusterSpec` adds the masters' names and addresses, from the store's member list.

/** The settings file that operators edit. It is read on every startup. Omitted settings keep their initial values. */
export const settingsPath = (dataDir: string): string => ownedPath(dataDir, "settings.yaml");
export const readSettingsText = (dataDir: string): string | undefined =>
  existsSync(settingsPath(dataDir)) ? readText(settingsPath(dataDir)) : undefined;

/** Returns the initial settings with the settings file applied. */
export async function withSettingsFile(initialSettings: MasterSettings, file: string): Promise<MasterSettings> {
  const { masters, ...cluster } = (await resolveMachineSpec(initialSettings, file)).spec;
  return { ...initialSettings, cluster, ...omitUndefined({ serving: masters[0]?.serving }) };
}

interface ResolveOptions {
  /** The masters to list in the resulting spec. The default is a single placeholder. */
  readonly masters?: readonly MasterSpec[];
  /** The spec with which this master last started. If it is given, settings that are less secure cause a warning or an error. */
  readonly previousSpec?: ClusterSpec | undefined;
}

/** Merges the settings file into the initial settings. Returns the result as a spec, with warnings and the origin of each value. */
export async function resolveMachineSpec(initialSettings: MasterSettings, file: string, options: ResolveOptions = {}): Promise<Resolution> {
  // Merging works on specs, so both inputs are converted first. A spec needs a cluster name, store settings and at least one master.
  const placeholderMaster = buildMasterSpec(initialSettings, /* name */ "", "127.0.0.1");
  const { masters = [placeholderMaster], previousSpec } = options;

  const fileSettings = existsSync(file) ? await readSettingsFile(file) : undefined;
  const { name, store } = initialSettings.cluster;
  // A spec repeats the serving options, such as the allowed hosts, for each master.
  const serving = fileSettings?.serving ?? initialSettings.serving ?? {};
  const specFromFile = { name, store, ...fileSettings?.cluster, masters: masters.map((master) => ({ ...master, serving })) };
  const initialSpec = { ...initialSettings.cluster, masters: [placeholderMaster] };
  const initialValuesByKey = storedSpecToLayer(initialSpec);

  return resolveSpec({
    // This selects the rules for starting a single master: addresses and omitted settings are not taken from `previousSpec`.
    command: "master",
    isFromFile: true,
    requested: specFromFile,
    inherited: initialValuesByKey,
    stored: previousSpec && { spec: previousSpec },
  });
}

/** Reads the file's `unset` list. With `unset: [encryptionConfig]`, for example, an operator confirms the removal of that setting. */
export async function readIntendedRemovals(file: string): Promise<Pick<ClusterSpec, "unset">> {
  return existsSync(file) ? omitUndefined({ unset: (await readSettingsFile(file)).cluster.unset }) : {};
}

export const hostOf = (url: string): string => parseHostAndPort(url).host;
const portOf = (url: string): number => parseHostAndPort(url).port;

/** Builds the spec of a master that listens on `host`, with the cluster's shared ports. */
export function buildMasterSpec({ ports, tls, serving }: MasterSettings, name: string, host: string): MasterSpec {
  const client = [httpsUrl(host, ports.client)];
  const peer = [httpsUrl(host, ports.peer)];
  const urls = { clientUrls: client, advertiseClientUrls: client, peerUrls: peer, advertisePeerUrls: peer };
  return { name, ...urls, apiUrl: httpsUrl(host, ports.api), tls, ...omitUndefined({ serving }) };
}

/** A master's entry in the store's member list. */
export interface ListedMaster {
  /** The name is "" until the master has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

/** Builds the spec with this master at its current address, and the others at their listed addresses. */
export function buildClusterSpec(settings: MasterSettings, localMaster: MasterSpec, listed: readonly ListedMaster[]): ClusterSpec {
  const others = listed.flatMap(({ name, peerUrls, clientUrls }): MasterSpec[] => {
    const [client] = clientUrls;
    // A master that has never started has no client URL yet.
    if (client === undefined || name === localMaster.name) return [];
    const urls = { clientUrls, advertiseClientUrls: clientUrls, peerUrls, advertisePeerUrls: peerUrls };
    return [{ ...buildMasterSpec(settings, name, hostOf(client)), ...urls }];
  });
  return { ...settings.cluster, masters: [localMaster, ...others].sort((a, b) => (a.name < b.name ? -1 : 1)) };
}

export const toListedMasters = ({ masters }: Pick<ClusterSpec, "masters">): readonly ListedMaster[] =>
  masters.map(({ name, advertisePeerUrls, advertiseClientUrls }) => ({
    name,
    peerUrls: advertisePeerUrls,
    clientUrls: advertiseClientUrls,
  }));

/**
 * Derives the settings for joining masters from a cluster's spec. If the cluster does not support joining, returns the
 * reason as a string, which the caller appends to a message such as "this cluster does not accept more masters: ".
 */
export function deriveMasterSettings(spec: ClusterSpec): MasterSettings | string {
  const { masters, ...cluster } = withoutBindHosts(spec);
  const { tls, serving, apiUrl, advertiseClientUrls: [client] = [], advertisePeerUrls: [peer] = [] } = masters[0] ?? {};
  if (apiUrl === undefined || client === undefined || peer === undefined) return "its masters serve no Kubernetes API";
  if (tls?.client?.kind !== "cluster" || tls.peer?.kind !== "cluster")
    return "its store does not use the cluster's certificates (spec.tls.cluster), which trimast init and trimast certs set up";
  const ports = { client: portOf(client), peer: portOf(peer), api: portOf(apiUrl) };
  return { cluster, ports, tls, ...omitUndefined({ serving }) };
}
