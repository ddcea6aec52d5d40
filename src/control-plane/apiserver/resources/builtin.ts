import { type KubernetesRelease, LATEST_RELEASE } from "../../../kube/meta/index.ts";
import { kindInRelease, releaseOfKind } from "../../../kube/schema/index.ts";
import { CORE } from "./core.ts";
import { GROUPS } from "./groups.ts";
import { once } from "./row.ts";
import type { ResourceRow, ServedVersion } from "./types.ts";

/** Every built-in resource of the latest release, in discovery's order: groups by priority, resources by name. */
export const builtinRows: readonly ResourceRow[] = [...CORE, ...GROUPS];

function emulateRow(row: ResourceRow, release: KubernetesRelease): ResourceRow {
  const emulate = <T extends Pick<ServedVersion, "schema">>(part: T): T => ({
    ...part,
    schema: once(() => kindInRelease(part.schema(), release)),
  });
  return { ...row, versions: row.versions.map(emulate), stored: row.stored && emulate(row.stored) };
}

const rowsByRelease = new Map([[LATEST_RELEASE, builtinRows]]);
/** Returns the built-in resources that a release serves. */
export const listBuiltinRows = (release: KubernetesRelease): readonly ResourceRow[] =>
  rowsByRelease.getOrInsertComputed(release, () =>
    builtinRows.filter(({ gate }) => release.isOn(gate)).map((row) => emulateRow(row, release)),
  );

/** Returns the release that a built-in row belongs to. Custom kinds are the same in all releases. */
export const releaseOfRow = ({ versions }: ResourceRow): KubernetesRelease => releaseOfKind((versions[0] as ServedVersion).schema());
