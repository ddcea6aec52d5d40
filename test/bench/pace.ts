import { SHAPES } from "./h2load.ts";
import type { BenchOptions } from "./options.ts";
import { type System, startEtcd } from "./systems.ts";
import { median, type Row } from "./table.ts";
import { putsASecond } from "./throughput.ts";

/** One run, and what the peer put a second just before and after it. */
export interface Paced {
  readonly figure: number;
  readonly pace: number | undefined;
}

/**
 * A machine that others share is twice as fast in one minute as in the next. Where no peer does the same work in turn with ours, three members
 * of etcd say how fast it was: figures of two runs compare by that.
 */
export class Pace {
  readonly #peer: System | undefined;
  readonly #options: BenchOptions;
  readonly #looksOnce: boolean;
  #last: number | undefined;
  private constructor(peer: System | undefined, options: BenchOptions, looksOnce: boolean) {
    this.#looksOnce = looksOnce;
    this.#peer = peer;
    this.#options = options;
  }
  /** `looksOnce`: for a run whose figures do not count. */
  static async start(options: BenchOptions, { looksOnce = false } = {}): Promise<Pace> {
    const binary = options.peerBinary;
    return new Pace(binary === undefined ? undefined : await startEtcd(binary), options, looksOnce);
  }
  async around(run: () => Promise<number>): Promise<Paced> {
    const before = await this.#look();
    const figure = await run();
    const after = await this.#look();
    return { figure, pace: before === undefined || after === undefined ? undefined : (before + after) / 2 };
  }
  async #look(): Promise<number | undefined> {
    if (this.#peer === undefined) return undefined;
    if (this.#last === undefined || !this.#looksOnce)
      this.#last = await putsASecond(this.#peer, SHAPES[0], { ...this.#options, seconds: 1 });
    return this.#last;
  }
  async stop(): Promise<void> {
    await this.#peer?.stop();
  }
}

export function pacedRow(row: Pick<Row, "name" | "unit" | "better">, runs: readonly Paced[]): Row {
  const paces = runs.flatMap(({ pace }) => (pace === undefined ? [] : [pace]));
  const ours = runs.map((r) => r.figure);
  if (paces.length === 0) return { ...row, ours, peer: [] };
  const puts = Math.round(median(paces)).toLocaleString("en-US");
  return { ...row, ours, peer: [], note: `${row.better} is better; etcd put ${puts}/s meanwhile` };
}
