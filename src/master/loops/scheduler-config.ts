import { isSchedulerCopy } from "../../cluster/directory/index.ts";
import { type Profiles, parseSchedulerConfig } from "../../control-plane/scheduler/index.ts";
import { encodeJson, isObject, type Json } from "../../kube/meta/index.ts";
import { parseLegacyYaml } from "../../kube/schema/index.ts";
import { readText } from "../../lib/host/text/index.ts";

/**
 * Reads a KubeSchedulerConfiguration file. A user's file is parsed strictly. The copy stored in a data directory may
 * have been written by version 0.2.0, which was more lenient, so if it fails to parse, it is parsed again by the 0.2.0
 * rules and a warning is added to `notes`. Throws SchedulerConfigError or a file system error.
 */
export function readSchedulerConfig(file: string): Profiles {
  const text = readText(file);
  try {
    return parseSchedulerConfig(text, file);
  } catch (error) {
    const isStoredCopy = isSchedulerCopy(file);
    const legacy = isStoredCopy ? parseLegacyConfig(text, file) : undefined;
    if (legacy === undefined) throw error;
    return { ...legacy, notes: [`${(error as Error).message}. The stored text is read as by release 0.2.0`, ...(legacy.notes ?? [])] };
  }
}

/**
 * Parses by the rules of version 0.2.0. The fields that 0.2.0 did not read are dropped first, because they may hold invalid values.
 * Returns undefined if the file is still invalid.
 */
function parseLegacyConfig(text: string, file: string): Profiles | undefined {
  try {
    // `parseLegacyYaml` is as lenient as the YAML parser of earlier versions. For example, it allows duplicate keys.
    const withProfiles = mapListField(parseLegacyYaml(text), "profiles", (list) => list.map(convertLegacyProfile));
    const converted = mapListField(withProfiles, "extenders", (list) => list.map(convertLegacyExtender));
    return parseSchedulerConfig(encodeJson(converted), file);
  } catch {
    return undefined;
  }
}

/** Version 0.2.0 ignored the arguments of these plugins. */
const PLUGINS_WITH_IGNORED_ARGS: readonly Json[] = ["DefaultPreemption", "VolumeBinding", "DynamicResources"];

/** In version 0.2.0 the last entry for a plugin won, and arguments that were not a mapping were ignored. */
function convertLegacyProfile(profile: Json): Json {
  return mapListField(profile, "pluginConfig", (configs) => {
    const byName = new Map(configs.filter(isObject).map((config) => [config["name"] ?? "", config["args"]]));
    return [...byName]
      .filter(([name]) => !PLUGINS_WITH_IGNORED_ARGS.includes(name))
      .map(([name, args]) => ({ name, args: isObject(args) ? omitKeys(args, "ignorePreferredTermsOfExistingPods") : {} }));
  });
}

function convertLegacyExtender(extender: Json): Json {
  const supported = omitKeys(extender, "preemptVerb", "enableHTTPS", "tlsConfig");
  return mapListField(supported, "managedResources", (list) => list.map((managed) => omitKeys(managed, "ignoredByScheduler")));
}

function mapListField(value: Json, key: string, change: (list: Json[]) => Json[]): Json {
  const list = isObject(value) ? value[key] : undefined;
  return isObject(value) && Array.isArray(list) ? { ...value, [key]: change(list) } : value;
}
const omitKeys = (value: Json, ...keys: readonly string[]): Json =>
  isObject(value) ? Object.fromEntries(Object.entries(value).filter(([key]) => !keys.includes(key))) : value;
