import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { parse, stringify } from "yaml";
import { withKubeApiserver } from "./kubernetes.ts";
import { KINDS, nameOfKind, prepareStaleWrites } from "./stale-writes.ts";

const FILE = "test/beside/stale-writes.facts.yaml";
const USAGE = `usage: npm run beside -- stale-writes [--peers DIR]
Records in ${FILE} how the kube-apiserver in DIR (or $PEERS) responds to writes on deleted objects.
"npm test -- stale-writes" compares Trimast with that file.`;
/** A group holds the writes whose outcomes exactly these kinds share. */
type Groups = readonly { readonly kinds: string; readonly outcomes: Readonly<Record<string, readonly string[]>> }[];

export async function recordStaleWritesCommand(args: string[]): Promise<number> {
  const peers = parseArgs({ args, options: { peers: { type: "string" } } }).values.peers ?? process.env["PEERS"];
  if (peers === undefined) {
    console.error(USAGE);
    return 2;
  }
  const played = await withKubeApiserver(peers, async (transport) => {
    const play = await prepareStaleWrites(transport);
    return Promise.all(KINDS.map(async (kind) => ({ kind: nameOfKind(kind), outcomes: await play(kind) })));
  });
  const byKinds = new Map<string, Record<string, readonly string[]>>();
  const cases = played.flatMap(({ outcomes }) => Object.entries(outcomes));
  for (const [write, outcome] of cases) {
    const kinds = played.flatMap(({ kind, outcomes }) => (outcomes[write] === outcome ? kind : [])).join(" ");
    const outcomes = byKinds.get(kinds) ?? {};
    byKinds.set(kinds, { ...outcomes, [outcome]: [...new Set(outcomes[outcome]).add(write)] });
  }
  const groups: Groups = [...byKinds].map(([kinds, outcomes]) => ({ kinds, outcomes }));
  writeFileSync(FILE, stringify(groups, { lineWidth: 140 }));
  console.log(`${cases.length} writes recorded`);
  return 0;
}

/** Returns a function that looks up kube-apiserver's outcomes for a kind, by the description of each write. */
export function loadStaleFacts(): (kind: string) => Record<string, string> {
  const groups: Groups = parse(readFileSync(FILE, "utf8"));
  return (kind) => {
    const own = groups.filter(({ kinds }) => kinds.split(" ").includes(kind)).flatMap(({ outcomes }) => Object.entries(outcomes));
    return Object.fromEntries(own.flatMap(([outcome, writes]) => writes.map((write) => [write, outcome])));
  };
}
