import { utf8, utf8Text } from "../../../lib/base/index.ts";
import type { Disk } from "../../../lib/host/index.ts";
import type { ReplacedMarker } from "../decision/index.ts";
import type { GuardDeps } from "./dependencies.ts";

// --force-new-cluster and `trimast recover` create a new cluster that replaces the old one. A member of the old cluster
// must remember this even while the new one is unreachable, so it writes a marker file named after the new cluster's
// ID. `replaced-<id>` prevents the member from starting, and `overruled-<id>` lets it run anyway. The second marker is created
// by an operator who wants to keep the old cluster, or by the member itself if it decides that its own cluster should keep running.

const MARKER_PATTERNS = { replaced: /^replaced-([0-9a-f]{1,16})$/, overruled: /^overruled-([0-9a-f]{1,16})$/ } as const;
type MarkerKind = keyof typeof MARKER_PATTERNS;

export const findMarkedIds = (fileNames: readonly string[], kind: MarkerKind): readonly string[] =>
  fileNames.flatMap((name) => MARKER_PATTERNS[kind].exec(name)?.[1] ?? []);

/** Reads the `replaced-` markers that are not overruled. Each file has the reason on its first line, followed by the peers' URLs. */
export function readReplacedMarkers(disk: Disk, fileNames: readonly string[]): Promise<readonly ReplacedMarker[]> {
  const overruled = findMarkedIds(fileNames, "overruled");
  const read = async (id: string): Promise<ReplacedMarker> => {
    const [reason = "", ...lines] = utf8Text((await disk.readFile(`replaced-${id}`)) ?? new Uint8Array()).split("\n");
    return { id, reason, peerUrls: lines.filter((line) => URL.canParse(line)) };
  };
  return Promise.all(findMarkedIds(fileNames, "replaced").flatMap((id) => (overruled.includes(id) ? [] : [read(id)])));
}

/** Writes a marker file. A failure is only logged, because a full disk must not change whether the member stops or keeps running. */
export async function writeMarker(
  { disk, log }: GuardDeps["host"],
  name: `${MarkerKind}-${string}`,
  lines: readonly string[],
): Promise<void> {
  try {
    await disk.replaceFile(name, utf8(`${lines.join("\n")}\n`));
  } catch (error) {
    log.error("cannot record whether another cluster has replaced this one; this will be checked again at the next startup", {
      file: name,
      why: String(error),
    });
  }
}
