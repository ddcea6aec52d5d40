import { CORRECT_PROGRAMS } from "../correct/table.ts";
import type { Side } from "../record.ts";
import { createJobs, watchConfigMaps, writeAsLeader } from "./api-clients.ts";
import type { Context, Harm } from "./context.ts";
import { lockWithModel, watchWithModel } from "./model-clients.ts";
import { enqueueJobs, pollKey, watchKeys, writeUnderLock } from "./store-clients.ts";

/** A client in a run with long faults. */
export interface Participant {
  readonly name: string;
  readonly side: Side;
  /** If true, the load keeps changing the client's scope. */
  readonly watches: boolean;
  /** The command of a library's client. Those of this table are started by `client.ts`. */
  readonly command?: readonly string[];
  /** The run does not wait long for such a client to catch up. */
  readonly mayStall?: boolean;
}

interface Bug {
  /** The cheapest fault that provokes the bug. */
  readonly fault: string;
  /** What the client's own record then shows. */
  readonly harm: Harm;
  /** The findings that name the bug. */
  readonly findings: readonly string[];
}

export interface Row extends Participant {
  readonly run?: (context: Context) => Promise<void>;
  /** A program in another language has this instead of `run`. It returns the program's command. */
  readonly install?: () => readonly string[];
  /** The client can neither use TLS nor log in. */
  readonly isPlainOnly?: true;
  readonly bug?: Bug & { readonly twin: string };
}

const bug = (fault: string, harm: Harm, ...findings: readonly string[]): Bug => ({ fault, harm, findings });

/** Returns a correct client, and a copy of it for each bug. */
function withBugs<Name extends string>(twin: Participant, run: (context: Context<Name>) => Promise<void>, bugs: Record<Name, Bug>): Row[] {
  const copies = (Object.keys(bugs) as Name[]).map((name) => ({
    ...twin,
    name,
    mayStall: true,
    run: (context: Context) => run({ ...context, bug: name }),
    bug: { ...bugs[name], twin: twin.name },
  }));
  return [{ ...twin, run }, ...copies];
}

const SKIPS = bug("watch-drop", "skipped", "skipped");

export const ROWS: readonly Row[] = [
  ...withBugs({ name: "watcher", side: "store", watches: true }, watchKeys, {
    "no-revision": SKIPS,
    "other-header": SKIPS,
    "count-header": SKIPS,
    "created-header": SKIPS,
    "one-early": bug("kill", "repeated", "repeated"),
    "never-reconnects": bug("kill", "stalled", "deaf"),
    "ignores-compaction": bug("compaction", "stalled", "ignored compaction"),
    "one-endpoint": bug("long-kill", "stalled", "one endpoint"),
    "no-leader": bug("long-cut", "stalled", "no leader required"),
  }),
  ...withBugs({ name: "reader", side: "store", watches: false }, pollKey, {
    "no-deadline": bug("long-pause", "stalled", "no deadline"),
    serializable: bug("long-cut", "stale read", "stale reads"),
  }),
  ...withBugs({ name: "producer", side: "store", watches: false }, enqueueJobs, {
    "repeats-write": bug("lost-response", "stored twice", "duplicate write"),
    "no-backoff": bug("overload", "flooded", "no backoff"),
  }),
  ...withBugs({ name: "lock-holder", side: "store", watches: false }, writeUnderLock, {
    "lost-keep-alive": bug("kill", "wrote without its lock", "keep-alive not reopened"),
    "no-fence": bug("lease-loss", "wrote without its lock", "unfenced write"),
  }),
  ...withBugs({ name: "api-watcher", side: "api", watches: true }, watchConfigMaps, {
    "no-version": SKIPS,
    "ignores-410": bug("compaction", "stalled", "ignored compaction"),
    "no-timeout": bug("long-pause", "stalled", "no pings"),
  }),
  ...withBugs({ name: "api-producer", side: "api", watches: false }, createJobs, {
    "generate-name": bug("lost-response", "stored twice", "duplicate write"),
  }),
  ...withBugs({ name: "api-leader", side: "api", watches: false }, writeAsLeader, {
    "leads-on": bug("lease-loss", "wrote without its lock", "unfenced write"),
  }),
  { name: "model-watch", side: "store", watches: true, isPlainOnly: true, run: watchWithModel },
  { name: "model-lock", side: "store", watches: false, isPlainOnly: true, run: lockWithModel },
  // Each client has a process of its own, which loads a shipped library only if it uses that.
  { name: "kv-watch", side: "store", watches: true, run: async (context) => (await import("./shipped-store.ts")).watchWithKv(context) },
  { name: "kv-lock", side: "store", watches: false, run: async (context) => (await import("./shipped-store.ts")).lockWithKv(context) },
  {
    name: "command-watch",
    side: "store",
    watches: true,
    run: async (context) => (await import("./shipped-store.ts")).watchWithCommand(context),
  },
  {
    name: "client-informer",
    side: "api",
    watches: true,
    run: async (context) => (await import("./shipped-api.ts")).watchWithInformer(context),
  },
  {
    name: "client-create",
    side: "api",
    watches: false,
    run: async (context) => (await import("./shipped-api.ts")).createWithClient(context),
  },
  ...CORRECT_PROGRAMS,
];

export function findRow(name: string): Row {
  const row = ROWS.find((known) => known.name === name);
  if (row === undefined) throw new Error(`no client ${name}; there are: ${ROWS.map((known) => known.name).join(", ")}`);
  return row;
}
