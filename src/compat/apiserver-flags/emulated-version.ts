import { findRelease, KUBERNETES_MAJOR, type KubernetesRelease, LATEST_RELEASE, SERVED_RELEASES } from "../../kube/meta/index.ts";
import { FlagError } from "./error.ts";

type VersionFlag = "emulated-version" | "min-compatibility-version";
interface Flags {
  list(name: VersionFlag): readonly string[];
}

/** Each entry of these flags is a version, which may follow the name of its component. The only component is "kube". */
function readVersion(flags: Flags, name: VersionFlag): string | undefined {
  const entries = flags.list(name).filter((entry) => entry !== "");
  if (entries.length > 1) throw new FlagError(`--${name}=${entries.join()}: give one version`);
  return entries[0]?.replace(/^kube=/, "");
}

/** Returns the release that --emulated-version selects, or undefined without that flag. */
export function readEmulatedVersion(flags: Flags): KubernetesRelease | undefined {
  const emulated = readVersion(flags, "emulated-version");
  const release = findRelease(emulated ?? LATEST_RELEASE.name);
  if (release === undefined)
    throw new FlagError(`--emulated-version=${emulated}: only ${SERVED_RELEASES.map(({ name }) => name).join(" and ")} can be served`);

  const previous = `${KUBERNETES_MAJOR}.${release.minor - 1}`;
  const compatible = readVersion(flags, "min-compatibility-version") ?? previous;
  if (compatible !== previous)
    throw new FlagError(`--min-compatibility-version=${compatible}: it is always ${previous} for ${release.name}`);
  return emulated === undefined ? undefined : release;
}
