import { setMaxListeners } from "node:events";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { until } from "../../kit/until.ts";
import { wait } from "../clients.ts";
import { BEAT, beat, CLIENTS, CONFIG_MAPS, call, createRolled } from "./clients.ts";
import { type Patient, PLACES, type Place, SICKNESSES, type Sickness, type Subject } from "./subject.ts";

export const PROMISED_MS = 3_000;

export interface SickOptions {
  /** A fault lasts until every client has been served again, within these bounds. */
  readonly sickMs: { readonly min: number; readonly max: number };
  readonly sicknesses?: readonly Sickness[] | undefined;
  readonly places?: readonly Place[];
  /** The default is all clients. */
  readonly clients?: readonly string[];
  /** The pause between the requests of each measured client. */
  readonly everyMs?: number;
  readonly progress: (line: string) => void;
}

export interface Gap {
  readonly ms: number;
  /** The client was still waiting when the sickness was healed. */
  readonly isOpen: boolean;
}
export interface SickRow {
  readonly sickness: Sickness;
  readonly place: Place;
  readonly gaps: ReadonlyMap<string, Gap>;
}

/** Injects each fault into a member of each role in turn, and measures clients that are already connected. */
export async function runSickChaos(subject: Subject, options: SickOptions): Promise<readonly SickRow[]> {
  const rows: SickRow[] = [];
  // The first stack trace makes Node.js parse this program's source map. That stalls all clients, and must not count as a gap.
  void new Error("load the source map").stack;
  try {
    await until("the API takes a write", () => call(subject, { method: "POST", path: CONFIG_MAPS, body: BEAT }));
    if (subject.hasLoops) await createRolled(subject);
    for (const sickness of options.sicknesses ?? SICKNESSES) {
      for (const place of (options.places ?? PLACES).filter((each) => subject.can(sickness, each))) {
        const patient = await until(`a ${place} is known`, () => patientAt(subject, place));
        rows.push({ sickness, place, gaps: await measure(subject, sickness, patient, options) });
        options.progress(sickTableText(rows).split("\n").at(-1) as string);
      }
    }
    return rows;
  } finally {
    await subject.stop();
  }
}

/** Returns undefined until all members agree on the leader and report no errors. */
export async function patientAt(subject: Subject, place: Place): Promise<Patient | undefined> {
  const statuses = await Promise.all(
    subject.stores.map((endpoint) => {
      const client = new RemoteEtcd({ endpoints: [endpoint] });
      return client.status({ deadlineMonotonicMs: performance.now() + PROMISED_MS }).finally(() => client.close());
    }),
  );
  const leader = statuses.findIndex(({ header, leader: id }) => header.memberId === id);
  if (leader < 0 || statuses.some((status) => status.leader !== statuses[leader]?.leader || status.errors.length > 0)) return undefined;
  const loops = await subject.loopsAt();
  const follower = [0, 1, 2].find((at) => at !== leader && at !== loops) as number;
  const sick = { leader, follower, loops }[place];
  if (sick < 0) return undefined;
  const partner = sick === leader ? follower : leader;
  return { sick, partner, healthy: 3 - sick - partner };
}

/** Measures the longest gap in service for one copy of a client. */
class Meter {
  lastMs: number | undefined;
  longestMs = 0;

  readonly served = (): void => {
    const now = performance.now();
    this.longestMs = Math.max(this.longestMs, now - (this.lastMs ?? now));
    this.lastMs = now;
  };
  get waitsMs(): number {
    return performance.now() - (this.lastMs ?? 0);
  }
}

export async function measure(subject: Subject, sickness: Sickness, patient: Patient, options: SickOptions): Promise<SickRow["gaps"]> {
  const { sickMs, clients = Object.keys(CLIENTS) } = options;
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  const paused = new AbortController();
  setMaxListeners(0, paused.signal);
  const session = { subject, patient, signal: end.signal, paused: paused.signal };
  const running = [beat({ ...session, served: () => {} })];
  const meters = new Map<string, readonly Meter[]>();
  for (const [name, client] of Object.entries(CLIENTS).filter(
    ([name, { canRun }]) => clients.includes(name) && (canRun?.(subject) ?? true),
  )) {
    const copies = Array.from({ length: client.copies }, () => new Meter());
    meters.set(name, copies);
    running.push(...copies.map(({ served }) => client.run({ ...session, served, everyMs: options.everyMs })));
  }
  const all = [...meters.values()].flat();
  try {
    for (const [name, copies] of meters) await until(`${name} is served`, () => copies.every(({ lastMs }) => lastMs !== undefined));
    for (const meter of all) meter.longestMs = 0;
    await subject.sicken(sickness, patient);
    if (sickness === "paused") paused.abort();
    const healMs = performance.now() + sickMs.max;
    await wait(sickMs.min);
    const sinceMs = performance.now();
    const isServed = ({ lastMs = 0 }: Meter): boolean => lastMs > sinceMs;
    while (!all.every(isServed) && performance.now() < healMs) await wait(50);
    const gapOf = (copies: readonly Meter[]): Gap => ({
      ms: Math.max(...copies.flatMap((meter) => [meter.longestMs, meter.waitsMs])),
      isOpen: !copies.every(isServed),
    });
    return new Map([...meters].map(([name, copies]) => [name, gapOf(copies)]));
  } finally {
    end.abort();
    await subject.heal();
    await Promise.all(running);
  }
}

/** Lists the cases in which a client with the guarantee waited longer than `msMax`, or was still waiting at the end. */
export const brokenPromises = (rows: readonly SickRow[], msMax = PROMISED_MS): readonly string[] =>
  rows.flatMap(({ sickness, place, gaps }) =>
    [...gaps].flatMap(([name, gap]) =>
      CLIENTS[name]?.isPromised && (gap.isOpen || gap.ms > msMax) ? [`${sickness}, ${place}: ${name}`] : [],
    ),
  );

/** Formats a Markdown table of each client's longest gap, in seconds. */
export function sickTableText(rows: readonly SickRow[]): string {
  const names = [...(rows[0]?.gaps.keys() ?? [])];
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const cell = ({ ms, isOpen }: Gap): string => `${isOpen ? "> " : ""}${(ms / 1_000).toFixed(1)}`;
  const head = ["sickness", "of", ...names];
  const body = rows.map(({ sickness, place, gaps }) => line([sickness, place, ...[...gaps.values()].map(cell)]));
  return [line(head), `|${head.map(() => "---").join("|")}|`, ...body].join("\n");
}
