import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { parse, stringify } from "yaml";
import { withKubeApiserver } from "./kubernetes.ts";
import { KINDS, nameOfKind } from "./stale-writes.ts";
import { prepareTenant } from "./tenant-paths.ts";

const FILE = "test/beside/tenant-paths.facts.yaml";
const USAGE = `usage: npm run beside -- tenant-paths [--peers DIR]
Records in ${FILE} which requests of a user of one namespace succeed on the kube-apiserver in DIR (or $PEERS).
"npm test -- tenant-paths" compares Trimast with that file.`;
/** A group holds the requests that succeed for exactly these kinds. */
type Groups = readonly { readonly kinds: string; readonly succeeded: readonly string[] }[];

export async function recordTenantPathsCommand(args: string[]): Promise<number> {
  const peers = parseArgs({ args, options: { peers: { type: "string" } } }).values.peers ?? process.env["PEERS"];
  if (peers === undefined) {
    console.error(USAGE);
    return 2;
  }
  const played = await withKubeApiserver(peers, async (transport) => {
    const play = await prepareTenant(transport);
    return Promise.all(KINDS.map(async (kind) => ({ kind: nameOfKind(kind), ...(await play(kind)) })));
  });
  const byKinds = new Map<string, readonly string[]>();
  for (const request of new Set(played.flatMap(({ succeeded }) => succeeded))) {
    const kinds = played.flatMap(({ kind, succeeded }) => (succeeded.includes(request) ? kind : [])).join(" ");
    byKinds.set(kinds, [...(byKinds.get(kinds) ?? []), request]);
  }
  const groups: Groups = [...byKinds].map(([kinds, succeeded]) => ({ kinds, succeeded }));
  writeFileSync(FILE, stringify(groups, { lineWidth: 140 }));
  const count = (of: (outcomes: (typeof played)[number]) => number) => played.reduce((sum, outcomes) => sum + of(outcomes), 0);
  console.log(`${count(({ succeeded }) => succeeded.length)} of ${count(({ sent }) => sent)} requests succeeded`);
  return 0;
}

/** Returns a function that lists the requests which succeed on kube-apiserver for a kind. */
export function loadTenantFacts(): (kind: string) => readonly string[] {
  const groups: Groups = parse(readFileSync(FILE, "utf8"));
  return (kind) => groups.flatMap(({ kinds, succeeded }) => (kinds.split(" ").includes(kind) ? succeeded : []));
}
