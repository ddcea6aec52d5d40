import { existsSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import type { Fleet } from "../../kit/fleet.ts";
import { type ClientKind, type Gap, lengthOf } from "./clients.ts";

const PRESSURE = "/proc/pressure/cpu";
const SAMPLE_MS = 250;
/** The cause of a wait may be logged just before it, and the client's own line comes after it. */
const MARGIN_MS = 500;
const LINES_PER_SOURCE_MAX = 12;
const LINE_LENGTH_MAX = 200;

const sample = () => ({
  atMs: Date.now(),
  idleMs: cpus().reduce((sum, { times }, _, all) => sum + times.idle / all.length, 0),
  stalledMs: existsSync(PRESSURE) ? Number(/total=(\d+)/.exec(readFileSync(PRESSURE, "utf8"))?.[1]) / 1_000 : Number.NaN,
});

/** Explains long waits with logs and CPU load. Partly idle cores point to timeouts, and busy cores to CPU starvation. */
export class Tracer {
  readonly #fleet: Fleet;
  readonly #samples = [sample()];
  readonly #timer = setInterval(() => this.#samples.push(sample()), SAMPLE_MS);

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }
  stop(): void {
    clearInterval(this.#timer);
  }

  trace(kind: ClientKind, gap: Gap): string {
    const fleet = this.#fleet;
    const own = readFileSync(join(fleet.directory, "clients.log"), "utf8")
      .split("\n")
      .filter((line) => line.includes(` ${kind}: `));
    const logs = [...fleet.addresses.keys()].flatMap((name) => eventsIn(gap, name, fleet.log(name, Number.POSITIVE_INFINITY).split("\n")));
    const events = [...eventsIn(gap, "client", own), ...logs].sort((a, b) => a.afterMs - b.afterMs);
    return [
      `  ${kind} waited ${lengthOf(gap)} ms from ${new Date(gap.fromMs).toISOString()}; ${this.#describeLoad(gap)}`,
      ...events.map(({ afterMs, text }) => `  ${String(afterMs).padStart(6)} ms  ${text}`),
    ].join("\n");
  }

  #describeLoad({ fromMs, toMs }: Gap): string {
    const first = this.#samples.findLast(({ atMs }) => atMs <= fromMs) ?? sample();
    const last = this.#samples.find(({ atMs }) => atMs >= toMs) ?? sample();
    const share = (key: "idleMs" | "stalledMs"): string => {
      const percent = Math.round((100 * (last[key] - first[key])) / (last.atMs - first.atMs));
      return Number.isFinite(percent) ? `${percent}%` : "unknown";
    };
    return `cores idle: ${share("idleMs")}, CPU pressure: ${share("stalledMs")}`;
  }
}

/** Lines begin with their time. Those about the leader are never left out. */
function eventsIn(gap: Gap, source: string, lines: readonly string[]) {
  return lines
    .map((line) => {
      const [time = "", ...words] = line.split(" ");
      return { afterMs: Date.parse(time) - gap.fromMs, text: `${source}: ${words.join(" ")}`.slice(0, LINE_LENGTH_MAX) };
    })
    .filter(({ afterMs }) => afterMs >= -MARGIN_MS && afterMs <= lengthOf(gap) + MARGIN_MS)
    .filter(({ text }, at) => at < LINES_PER_SOURCE_MAX || text.includes(" leader "));
}
