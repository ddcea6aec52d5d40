import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { MasterSettings } from "../../cluster/directory/index.js";
import {
  type ClusterSpec,
  type MasterSpec,
  type Resolution,
  readSettingsFile,
  resolveSpec,
  storedSpecToLayer,
} from "../../cluster/settings/index.js";
import { omitUndefined, parseHostAndPort } from "../../lib/base/index.js";
import { httpsUrl } from "./address.js";

// A master (control-plane process) set up by `trimast init` or `trimast join` has no configuration file that lists all masters.
// This module builds its `ClusterSpec`, the complete description of the cluster, from three sources:
// - `MasterSettings`, which all masters share: the cluster-wide settings, ports and TLS, without any master's name or address;
// - the operator's settings.yaml, which overrides those;
// - the store's member list, which has the names and addresses.
// The last two functions do the reverse, and extract the member list and the `MasterSettings` from a spec.

/**
 * The settings file that operators edit. It is read on every startup. Omitted settings keep the values that the cluster
 * was created with.
 */
export const settingsPath = (dataDir: string): string => join(dataDir, "settings.yaml");
export const readSettingsText = (dataDir: string): string | undefined =>
  existsSync(settingsPath(dataDir)) ? readFileSync(settingsPath(dataDir), "utf8") : undefined;

/** The optional inputs of `resolveMachineSpec`. */
interface MachineSources {
  /** The cluster's current masters. */
  readonly masters?: readonly MasterSpec[];
  /** The spec with which this master last started. If it is given, settings that are less secure cause a warning or an error. */
  readonly previousSpec?: ClusterSpec | undefined;
}

/** Computes the `ClusterSpec` for the master on this machine, by applying a settings file on top of the cluster's initial settings. */
export async function resolveMachineSpec(initialSettings: MasterSettings, file: string, sources: MachineSources = {}): Promise<Resolution> {
  // The initial settings name no master, but a spec needs one. The placeholder also serves callers that have no member list.
  const placeholderMaster = buildMasterSpec(initialSettings, /* name */ "", "127.0.0.1");
  const { masters = [placeholderMaster], previousSpec } = sources;

  // Express the file and the initial settings as specs. Every spec needs a cluster name and store settings, even if there is no file.
  const fileSettings = existsSync(file) ? await readSettingsFile(file) : undefined;
  const { name, store } = initialSettings.cluster;
  // The file has the serving options, such as the allowed hosts, only once, whereas a spec has them for each master.
  const serving = fileSettings?.serving ?? initialSettings.serving ?? {};
  const specFromFile = { name, store, ...fileSettings?.cluster, masters: masters.map((master) => ({ ...master, serving })) };
  const initialSpec = { ...initialSettings.cluster, masters: [placeholderMaster] };

  // Merge the two specs as layers: each requested setting overrides the inherited one.
  return resolveSpec({
    // As in `trimast master`, the masters' addresses are taken as requested, even if they differ from those of the last startup.
    command: "master",
    isFromFile: true,
    requested: specFromFile,
    inherited: storedSpecToLayer(initialSpec),
    stored: previousSpec && { spec: previousSpec },
  });
}

/** Reads `unset`, the list of security settings that the file removes intentionally. */
export async function readIntendedRemovals(file: string): Promise<Pick<ClusterSpec, "unset">> {
  return existsSync(file) ? omitUndefined({ unset: (await readSettingsFile(file)).cluster.unset }) : {};
}

/** Returns the initial settings with the settings file applied. */
export async function withSettingsFile(initialSettings: MasterSettings, file: string): Promise<MasterSettings> {
  const { masters, ...cluster } = (await resolveMachineSpec(initialSettings, file)).spec;
  return { ...initialSettings, cluster, ...omitUndefined({ serving: masters[0]?.serving }) };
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
export function deriveMasterSettings({ masters, ...cluster }: ClusterSpec): MasterSettings | string {
  const { tls, serving, apiUrl, advertiseClientUrls: [client] = [], advertisePeerUrls: [peer] = [] } = masters[0] ?? {};
  if (apiUrl === undefined || client === undefined || peer === undefined) return "its masters serve no Kubernetes API";
  if (tls?.client?.kind !== "cluster" || tls.peer?.kind !== "cluster")
    return "its store does not use the cluster's certificates (spec.tls.cluster), which trimast init and trimast certs set up";
  const ports = { client: portOf(client), peer: portOf(peer), api: portOf(apiUrl) };
  return { cluster, ports, tls, ...omitUndefined({ serving }) };
}
