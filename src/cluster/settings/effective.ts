import { isDeepStrictEqual } from "node:util";
import { formatExactDuration } from "../../lib/base/words/index.ts";
import type { TlsSettings, TlsSide } from "../../lib/host/index.ts";
import type { Keys as KeyDefinitions } from "./key.ts";
import { MASTER_KEY_DEFINITIONS, SPEC_KEY_DEFINITIONS } from "./keys.ts";
import type { ClusterSpec, MasterSpec } from "./spec.ts";
import { deriveRoles } from "./spec.ts";
import { DEFAULT_STORE, usesEarlySuspicion } from "./store-keys.ts";
import { duration } from "./values.ts";

// This module lists a cluster's effective configuration, including defaults, under the key names of the configuration
// file. Commands use it to print the settings, and to report which of them a restart changes.
//
// The input is the parsed configuration, a `ClusterSpec`. It differs from the file in some names and formats. For example, the file has a
// duration as "5m", and the `ClusterSpec` has it in milliseconds. `effectiveKeys` therefore works in two steps:
// 1. It rearranges the spec's values into the sections of the file.
// 2. It walks the file's schema (the key definitions), which gives each key's name, type and default, and emits an entry for each key.

/** A key under `spec` in the cluster's configuration file, with its effective value. */
export interface EffectiveKey {
  /** The dotted path of the key, such as "store.autoCompaction.mode". */
  readonly key: string;
  /** The value in the syntax of the configuration file, or null if the key is unset and has no fixed default. */
  readonly value: unknown;
  readonly isDefault: boolean;
  /** Describes the default in words, if it is not a fixed value. */
  readonly note?: string | undefined;
}
/** The values of one section (a YAML mapping) of the configuration, by property name. */
type Values = Readonly<Record<string, unknown>>;

/**
 * Returns an entry for each key in `definitions`, and descends into nested sections. A section that is not set gets a single
 * entry. `prefix` is the path of the enclosing section, such as "store.".
 */
function listKeys(definitions: KeyDefinitions, values: Values, prefix: string): readonly EffectiveKey[] {
  return Object.entries(definitions).flatMap(([property, definition]): readonly EffectiveKey[] => {
    const { type } = definition;
    const nameInFile = definition.key ?? property;
    const key = `${prefix}${nameInFile}`;
    const value = values[property];

    // The masters are a list of sections. They are skipped here, because `listMasterKeys` lists them.
    const isSectionList = "items" in type;
    if (isSectionList) return [];
    if (value === undefined) return [describeUnsetKey(key, definition)];
    const isSection = "keys" in type;
    if (isSection) return listKeys(type.keys, value as Values, `${key}.`);

    // A default is written in the file's syntax, so `type.read` parses it for the comparison.
    const noConfigFilePath = "";
    const isDefault = definition.default !== undefined && type.read(definition.default, noConfigFilePath) === value;
    if (isDefault) return [{ key, value: definition.default, isDefault }];
    const isDuration = type.schema === duration.schema;
    return [{ key, value: isDuration ? formatExactDuration(value as number) : value, isDefault }];
  });
}

function describeUnsetKey(key: string, definition: KeyDefinitions[string]): EffectiveKey {
  // Both fields are defaults. The parser applies `default`, whereas `assumed` is applied later by the component that uses the setting.
  const defaultValue = definition.default ?? definition.assumed;
  return { key, value: defaultValue ?? null, isDefault: true, note: definition.defaultNote };
}

function compactionValues({ store: { autoCompaction: setting } }: ClusterSpec): Values | undefined {
  if (setting.kind === "off") return undefined;
  return { mode: setting.kind, retention: setting.kind === "revision" ? setting.retention : formatExactDuration(setting.retentionMs) };
}

/** Converts the TLS settings for either client or peer connections. "auto" means generated certificates, as with etcd's --auto-tls. */
function tlsSideValues(side: TlsSide | undefined): Values | undefined {
  if (side?.kind === "auto") return { auto: true, validityDays: side.days };
  return side?.kind === "files" ? { ...side } : undefined;
}
const tlsValues = ({ client, peer, minVersion, maxVersion, cipherSuites }: TlsSettings): Values => ({
  // The kind "cluster" means that the cluster's own CA issues the certificates.
  cluster: client?.kind === "cluster" || peer?.kind === "cluster",
  client: tlsSideValues(client),
  peer: tlsSideValues(peer),
  minVersion: minVersion?.replace("TLSv", ""),
  maxVersion: maxVersion?.replace("TLSv", ""),
  cipherSuites,
});

/** Lists the keys of one master (control-plane process), such as "masters.m1.client". */
function listMasterKeys(master: MasterSpec): readonly EffectiveKey[] {
  // The name is already part of the path of each key, so it gets no entry.
  const { name: _name, ...definitions } = MASTER_KEY_DEFINITIONS;
  const urls = {
    client: master.clientUrls,
    peer: master.peerUrls,
    advertiseClient: master.advertiseClientUrls,
    advertisePeer: master.advertisePeerUrls,
  };
  // The file has HOST:PORT addresses where the spec has URLs.
  const addresses = Object.entries(urls).map(([key, list]) => [key, list.map((url) => url.replace(/^https?:\/\//, "")).join()]);
  return listKeys(definitions, { ...Object.fromEntries(addresses), apiUrl: master.apiUrl }, `masters.${master.name}.`);
}

/** Lists all keys by their names in the configuration file. */
export function effectiveKeys(spec: ClusterSpec): readonly EffectiveKey[] {
  const [firstMaster] = spec.masters;
  const earlySuspicion = usesEarlySuspicion(spec.store) ? spec.store.earlySuspicion : false;
  const store = { ...DEFAULT_STORE, ...spec.store, earlySuspicion, autoCompaction: compactionValues(spec) };
  // The file has the TLS settings and the listener settings (`serving`, such as the allowed hosts) once for the whole cluster,
  // whereas the `ClusterSpec` has them for each master. Take them from the first master.
  const values = {
    ...spec,
    ...firstMaster?.serving,
    roles: spec.roles ?? deriveRoles(spec),
    store,
    tls: firstMaster?.tls && tlsValues(firstMaster.tls),
  };
  return [
    { key: "name", value: spec.name, isDefault: false },
    ...spec.masters.flatMap(listMasterKeys),
    ...listKeys(SPEC_KEY_DEFINITIONS, values, ""),
    {
      key: "nodeGroups",
      value: spec.nodeGroups === undefined ? null : JSON.stringify(spec.nodeGroups),
      isDefault: spec.nodeGroups === undefined,
    },
  ];
}

/** Returns the keys of `after` whose effective value differs from that in `before`. */
export function changedKeys(before: ClusterSpec, after: ClusterSpec): readonly EffectiveKey[] {
  const oldKeys = effectiveKeys(before);
  const oldValues = new Map(oldKeys.map(({ key, value }) => [key, value]));
  return effectiveKeys(after).filter(({ key, value, isDefault }) => {
    if (oldValues.has(key)) return !isDeepStrictEqual(oldValues.get(key), value);
    // The key is listed only in `after`, which happens when a section is added or removed:
    // - An added section is listed by its keys, such as "tls.minVersion". Only those with a non-default value count as changed.
    // - A removed section is listed as the single entry "tls", where `before` had "tls.minVersion" and others.
    const isRemovedSection = oldKeys.some((oldKey) => oldKey.key.startsWith(`${key}.`));
    return isRemovedSection || !isDefault;
  });
}

export function formatEffectiveValue({ value, note }: EffectiveKey): string {
  if (value !== null) return String(value);
  return note === undefined ? "(unset)" : `(unset: ${note.replaceAll("`", "")})`;
}
