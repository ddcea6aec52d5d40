import { listBuiltinRows } from "../../control-plane/apiserver/index.ts";
import { type KubernetesRelease, LATEST_RELEASE } from "../../kube/meta/index.ts";
import type { Log } from "../../lib/host/index.ts";
import {
  type Flags,
  findUnsupported,
  findUnsupportedGates,
  readBoolean,
  readEmulatedVersion,
  type ToggleResult,
} from "../apiserver-flags/index.ts";

// Checks kube-apiserver's flags --runtime-config and --feature-gates. Trimast serves all stable APIs of its Kubernetes release with the
// default gates, and cannot switch any of them on or off.

/**
 * Logs one warning for all APIs and feature gates that the flags enable but Trimast does not implement. Throws FlagError if a setting
 * is invalid or cannot be ignored.
 */
export function checkGatesAndApis(flags: Flags, log: Pick<Log, "warn">): void {
  const release = readEmulatedVersion(flags) ?? LATEST_RELEASE;
  const servedKeys = collectServedKeys(release);
  const apis = findUnsupported("runtime-config", flags.list("runtime-config"), (key, value) => evaluateEntry(key, value, servedKeys));
  const gates = findUnsupportedGates(flags);
  if (apis.length === 0 && gates.length === 0) return;
  log.warn(`ignoring unsupported APIs and feature gates: only the defaults of Kubernetes ${release.name} are implemented`, {
    ...(apis.length > 0 && { apis: apis.join(", ") }),
    ...(gates.length > 0 && { gates: gates.join(", ") }),
  });
}

/** Returns every key of --runtime-config that names a served API, such as "apps/v1" and "apps/v1/deployments". */
function collectServedKeys(release: KubernetesRelease): ReadonlySet<string> {
  const keys = new Set<string>();
  for (const { group, resource, versions } of listBuiltinRows(release)) {
    for (const { name } of versions) {
      const spellings = group === "" ? [name, `/${name}`, `api/${name}`] : [`${group}/${name}`];
      for (const groupVersion of spellings) keys.add(groupVersion).add(`${groupVersion}/${resource}`);
    }
  }
  return keys;
}

/** How many of the APIs that a key names are served by Trimast. */
interface Coverage {
  readonly isAnyServed: boolean;
  /** A description for the warning. It is absent if all of the APIs are served. */
  readonly unservedApis?: string;
}

const WILDCARD_KEYS: ReadonlyMap<string, Coverage> = new Map([
  ["api/all", { isAnyServed: true, unservedApis: "alpha and beta APIs" }],
  ["api/ga", { isAnyServed: true }],
  ["api/beta", { isAnyServed: false, unservedApis: "beta APIs" }],
  ["api/alpha", { isAnyServed: false, unservedApis: "alpha APIs" }],
]);
const API_KEY = /^[^/]*\/v\d+((alpha|beta)\d+)?(\/[a-z0-9]+)?$/;

function findCoverage(key: string, servedKeys: ReadonlySet<string>): Coverage {
  const wildcard = WILDCARD_KEYS.get(key);
  if (wildcard !== undefined) return wildcard;
  return servedKeys.has(key) ? { isAnyServed: true } : { isAnyServed: false, unservedApis: key };
}

function evaluateEntry(key: string, value: string, servedKeys: ReadonlySet<string>): ToggleResult {
  const isOn = readBoolean(value || "true");
  if (isOn === undefined) return { kind: "rejected", why: `write ${key}=true or ${key}=false` };

  const { isAnyServed, unservedApis } = findCoverage(key, servedKeys);
  // An attempt to disable a served API cannot be ignored, because it may be meant to restrict access.
  if (!isOn && isAnyServed) return { kind: "rejected", why: "switching off an API that is on by default is not supported" };
  if (!isOn || unservedApis === undefined) return { kind: "unchanged" };

  const isWellFormed = WILDCARD_KEYS.has(key) || API_KEY.test(key);
  if (!isWellFormed) return { kind: "rejected", why: "write GROUP/VERSION, GROUP/VERSION/RESOURCE or api/all" };
  return { kind: "unimplemented", feature: unservedApis };
}
