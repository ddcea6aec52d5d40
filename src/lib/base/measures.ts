import { counters, type Family, type Labels, sampleLine } from "./exposition.ts";

/** `bounds` are upper bounds, ascending; one more bucket has none. Counts become cumulative only in the output. */
export class Histogram {
  readonly #bounds: readonly number[];
  readonly #counts: number[];
  #sum = 0;
  #count = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = new Array<number>(bounds.length + 1).fill(0);
  }

  observe(value: number): void {
    let at = 0;
    while (at < this.#bounds.length && value > (this.#bounds[at] as number)) at++;
    this.#counts[at] = (this.#counts[at] as number) + 1;
    this.#sum += value;
    this.#count++;
  }

  get count(): number {
    return this.#count;
  }
  lines(name: string, labels: Labels = {}): string[] {
    let total = 0;
    const buckets = this.#counts.map((count, i) => {
      total += count;
      return sampleLine(`${name}_bucket`, { ...labels, le: String(this.#bounds[i] ?? "+Inf") }, total);
    });
    return [...buckets, sampleLine(`${name}_sum`, labels, this.#sum), sampleLine(`${name}_count`, labels, total)];
  }
}

/** Upper bounds, each `factor` times the one before. */
export function exponential(first: number, factor: number, count: number): readonly number[] {
  const bounds: number[] = [];
  for (let bound = first; bounds.length < count; bound *= factor) bounds.push(bound);
  return bounds;
}
/** Upper bounds of most durations. Source: the default of Prometheus' clients. */
export const DURATION_SECONDS: readonly number[] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** Powers of two from `first`. */
export const doubling = (first: number, count: number): readonly number[] => Array.from({ length: count }, (_, i) => first * 2 ** i);

export const histograms = (name: string, help: string, samples: readonly (readonly [Labels, Histogram])[]): Family => ({
  name,
  type: "histogram",
  help,
  lines: samples.flatMap(([labels, histogram]) => histogram.lines(name, labels)),
});

/** The values of one metric by their labels, for at most `max` sets of labels. */
class Series<T> {
  readonly #all = new Map<string, { readonly labels: Labels; readonly value: T }>();
  readonly #make: () => T;
  readonly #max: number;
  readonly #rest: T;
  constructor(make: () => T, max: number) {
    this.#make = make;
    this.#max = max;
    this.#rest = make();
  }
  /**
   * `key`: the labels' values as one text; the labels are only built for its first use. Above the limit all others share one value, which
   * is not exported.
   */
  of(key: string, labels: () => Labels): T {
    const known = this.#all.get(key);
    if (known) return known.value;
    if (this.#all.size >= this.#max) return this.#rest;
    const value = this.#make();
    this.#all.set(key, { labels: labels(), value });
    return value;
  }
  [Symbol.iterator](): IterableIterator<{ readonly labels: Labels; readonly value: T }> {
    return this.#all.values();
  }
}

/** Numbers of one metric by their labels: a counter, or a gauge that goes down too. For keys see `Series`. */
export class CounterVec {
  readonly #series: Series<{ value: number }>;
  constructor(seriesMax: number) {
    this.#series = new Series(() => ({ value: 0 }), seriesMax);
  }
  add(key: string, labels: () => Labels, by = 1): void {
    this.#series.of(key, labels).value += by;
  }
  get samples(): readonly (readonly [Labels, number])[] {
    return [...this.#series].map(({ labels, value }) => [labels, value.value]);
  }
  family(name: string, help: string): Family {
    return counters(name, help, this.samples);
  }
}

/** Histograms of one metric by their labels. */
export class HistogramVec {
  readonly #series: Series<Histogram>;
  constructor(bounds: readonly number[], seriesMax: number) {
    this.#series = new Series(() => new Histogram(bounds), seriesMax);
  }
  observe(key: string, labels: () => Labels, value: number): void {
    this.of(key, labels).observe(value);
  }
  /** To keep, where the same is observed again and again. */
  of(key: string, labels: () => Labels): Histogram {
    return this.#series.of(key, labels);
  }
  get samples(): readonly (readonly [Labels, Histogram])[] {
    return [...this.#series].map(({ labels, value }) => [labels, value]);
  }
  family(name: string, help: string): Family {
    return histograms(name, help, this.samples);
  }
}
