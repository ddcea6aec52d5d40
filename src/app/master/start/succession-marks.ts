// Verdicts about a successor are files in the member's directory, named by the successor's id: they must hold while it is away.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { hexId } from "../../../lib/base/index.js";
import { quoted, replaceFile, StartRefused } from "../../cluster/index.js";
import { askStanding, type Standing } from "./standing.js";
import { rejoinFix, type StartContext } from "./start-context.js";

const MARKS = { replaced: /^replaced-([0-9a-f]{1,16})$/, overruled: /^overruled-([0-9a-f]{1,16})$/ } as const;
type Verdict = keyof typeof MARKS;

export const listMarks = (dataDir: string, verdict: Verdict): readonly string[] =>
  readdirSync(dataDir).flatMap((name) => MARKS[verdict].exec(name)?.[1] ?? []);

/** A full disk must not change the verdict. */
export function writeMark({ dataDir, log }: StartContext, name: `${Verdict}-${string}`, lines: readonly string[]): void {
  try {
    replaceFile(join(dataDir, name), `${lines.join("\n")}\n`);
  } catch (error) {
    log.error("cannot record the verdict about another cluster: the next start decides again", { file: name, why: String(error) });
  }
}

export function replacedRefusal(start: StartContext, id: string, what: string): StartRefused {
  const overrule = `touch ${quoted(join(start.dataDir, `overruled-${id}`))}`;
  return new StartRefused({
    reason: "otherCluster",
    what: `${what}. This data is from before; it is kept`,
    fix: `${rejoinFix(start)}. To go on with this data instead, stop the other cluster, and before the next start: ${overrule}`,
  });
}

/** A forced survivor has the same cluster id, but no longer lists this member. */
export const isFellow = ({ identity }: StartContext, standing: Standing | undefined): standing is Standing =>
  standing?.clusterId === hexId(identity.clusterId) && standing.memberIds.includes(hexId(identity.id));

/** A replaced master stays down, unless the operator or another member has overruled that. The mark has the reason, then the peers' URLs. */
export async function refuseReplaced(start: StartContext): Promise<void> {
  const { dataDir, security, spec } = start;
  for (const id of listMarks(dataDir, "replaced")) {
    if (listMarks(dataDir, "overruled").includes(id)) continue;
    const [what, ...urls] = readFileSync(join(dataDir, `replaced-${id}`), "utf8").split("\n");
    const peers = await Promise.all(urls.filter((url) => URL.canParse(url)).map((url) => askStanding(url, security.peer)));
    const witness = peers.find((peer) => isFellow(start, peer) && peer.overruled.includes(id));
    if (witness === undefined) throw replacedRefusal(start, id, what || `the cluster went on without ${spec.name}`);
    writeMark(start, `overruled-${id}`, [`${witness.name} goes on`]);
  }
}
