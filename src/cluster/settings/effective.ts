import { isDeepStrictEqual } from "node:util";
import type { TlsSettings, TlsSide } from "../../lib/host/index.js";
import type { Keys } from "./key.js";
import { DEFAULT_STORE, MASTER, SPEC } from "./keys.js";
import type { ClusterSpec, MasterSpec } from "./spec.js";
import { deriveRoles } from "./spec.js";
import { duration } from "./values.js";

// This module lists a cluster's effective configuration, including defaults, under the key names of the configuration
// file. Commands use it to print the settings, and to report which of them a restart changes.

/** A key under `spec` in the cluster's configuration file, with its effective value. */
export interface EffectiveKey {
  readonly key: string;
  /** The value in the syntax of the configuration file, or null if the key is unset and has no fixed default. */
  readonly value: unknown;
  readonly isDefault: boolean;
  /** Describes the default, if that depends on circumstances. */
  readonly note?: string | undefined;
}
type Values = Readonly<Record<string, unknown>>;

const UNITS = Object.entries({ h: 3_600_000, m: 60_000, s: 1_000 });
function formatDuration(ms: number): string {
  if (ms === 0) return "0s";
  const [unit, unitSizeMs] = UNITS.find(([, unitMs]) => ms % unitMs === 0) ?? ["ms", 1];
  return `${ms / unitSizeMs}${unit}`;
}

/** Flattens the key definitions and their values into rows. An unset section gets one row, and lists are skipped. */
function listKeys(keys: Keys, values: Values, prefix: string): readonly EffectiveKey[] {
  return Object.entries(keys).flatMap(([setting, { type, ...definition }]): readonly EffectiveKey[] => {
    const [key, value] = [`${prefix}${definition.key ?? setting}`, values[setting]];
    if ("items" in type) return [];
    // `assumed` is a default that is documented but not written into the spec.
    if (value === undefined)
      return [{ key, value: definition.default ?? definition.assumed ?? null, isDefault: true, note: definition.defaultNote }];
    if ("keys" in type) return listKeys(type.keys, value as Values, `${key}.`);
    // A default is written in the file's syntax, so parse it before comparing.
    if (definition.default !== undefined && type.read(definition.default, "") === value)
      return [{ key, value: definition.default, isDefault: true }];
    return [{ key, value: type.schema === duration.schema ? formatDuration(value as number) : value, isDefault: false }];
  });
}

function compactionValues({ store: { autoCompaction: setting } }: ClusterSpec): Values | undefined {
  if (setting.kind === "off") return undefined;
  return { mode: setting.kind, retention: setting.kind === "revision" ? setting.retention : formatDuration(setting.retentionMs) };
}

function tlsSideValues(side: TlsSide | undefined): Values | undefined {
  if (side?.kind === "auto") return { auto: true, validityDays: side.days };
  return side?.kind === "files" ? { ...side } : undefined;
}
const tlsValues = ({ client, peer, minVersion, maxVersion, cipherSuites }: TlsSettings): Values => ({
  cluster: client?.kind === "cluster" || peer?.kind === "cluster",
  client: tlsSideValues(client),
  peer: tlsSideValues(peer),
  minVersion: minVersion?.replace("TLSv", ""),
  maxVersion: maxVersion?.replace("TLSv", ""),
  cipherSuites,
});

function masterKeys(master: MasterSpec): readonly EffectiveKey[] {
  const { name: _name, ...keys } = MASTER;
  const urls = {
    client: master.clientUrls,
    peer: master.peerUrls,
    advertiseClient: master.advertiseClientUrls,
    advertisePeer: master.advertisePeerUrls,
  };
  const addresses = Object.entries(urls).map(([key, list]) => [key, list.map((url) => url.replace(/^https?:\/\//, "")).join()]);
  return listKeys(keys, { ...Object.fromEntries(addresses), apiUrl: master.apiUrl }, `masters.${master.name}.`);
}

/** Lists all keys by their names in the configuration file. Certificate paths are taken from the first master. */
export function effectiveKeys(spec: ClusterSpec): readonly EffectiveKey[] {
  const [first] = spec.masters;
  const store = { ...DEFAULT_STORE, ...spec.store, autoCompaction: compactionValues(spec) };
  const values = { ...spec, ...first?.serving, roles: spec.roles ?? deriveRoles(spec), store, tls: first?.tls && tlsValues(first.tls) };
  return [{ key: "name", value: spec.name, isDefault: false }, ...spec.masters.flatMap(masterKeys), ...listKeys(SPEC, values, "")];
}

/** Returns the keys of `after` whose value has changed. A new key counts if it is not at its default, or if it is a section that is now unset. */
export function changedKeys(before: ClusterSpec, after: ClusterSpec): readonly EffectiveKey[] {
  const oldKeys = effectiveKeys(before);
  const values = new Map(oldKeys.map(({ key, value }) => [key, value]));
  const wasSection = (key: string): boolean => oldKeys.some((row) => row.key.startsWith(`${key}.`));
  return effectiveKeys(after).filter(({ key, value, isDefault }) =>
    values.has(key) ? !isDeepStrictEqual(values.get(key), value) : !isDefault || wasSection(key),
  );
}

export const formatEffectiveValue = ({ value, note }: EffectiveKey): string =>
  value === null ? `(unset${note === undefined ? "" : `: ${note.replaceAll("`", "")}`})` : String(value);
