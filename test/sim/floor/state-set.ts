import { check } from "../../../src/lib/base/index.ts";

const NUMBER_MAX = 0xffff;
const STATES_MAX = 2 ** 27;

/** Numbers distinct values from 1, so that a state of the cluster is a short row of 16-bit numbers. */
export class Numbering<T> {
  readonly #numbers = new Map<string, number>();
  readonly #values: T[] = [];

  numberOf(key: string, create: () => T): number {
    const number = this.#numbers.get(key) ?? this.#values.push(create());
    check(number <= NUMBER_MAX, "the model has too many distinct values: lower its bounds");
    this.#numbers.set(key, number);
    return number;
  }

  at(number: number): T {
    return this.#values[number - 1] as T;
  }
}

/** Keeps rows in the order of their insertion, each with the row that led to it. A `Set` would end at 16 million. */
export class StateSet {
  size = 0;
  readonly #width: number;
  #rows = new Uint16Array(0);
  #parents = new Int32Array(0);
  /** This hash table holds each row's position plus 1. Rows are compared whole, so a collision hides no state. */
  #slots = new Int32Array(0);

  constructor(width: number) {
    this.#width = width;
  }

  /** Returns false if the row is known. */
  add(row: Uint16Array, parent: number): boolean {
    if (this.size === this.#parents.length) this.#grow();
    const slot = this.#slotOf(row);
    if (this.#slots[slot] !== 0) return false;
    this.#rows.set(row, this.size * this.#width);
    this.#parents[this.size] = parent;
    this.#slots[slot] = ++this.size;
    return true;
  }

  at(position: number): Uint16Array {
    return this.#rows.subarray(position * this.#width, (position + 1) * this.#width);
  }

  pathTo(position: number): readonly Uint16Array[] {
    return [...(position === 0 ? [] : this.pathTo(this.#parents[position] as number)), this.at(position)];
  }

  #slotOf(row: Uint16Array): number {
    let hash = 0;
    for (let i = 0; i < row.length; i++) hash = Math.imul(hash ^ (hash >>> 15) ^ (row[i] as number), 0x9e3779b1);
    const mask = this.#slots.length - 1;
    for (let slot = (hash ^ (hash >>> 15)) & mask; ; slot = (slot + 1) & mask) {
      const position = (this.#slots[slot] as number) - 1;
      if (position < 0 || this.#equals(position, row)) return slot;
    }
  }

  #equals(position: number, row: Uint16Array): boolean {
    for (let i = 0; i < row.length; i++) if (this.#rows[position * row.length + i] !== row[i]) return false;
    return true;
  }

  #grow(): void {
    const capacity = Math.max(1024, 2 * this.size);
    check(capacity <= STATES_MAX, "the model has too many states: lower its bounds");
    const [rows, parents] = [new Uint16Array(capacity * this.#width), new Int32Array(capacity)];
    rows.set(this.#rows);
    parents.set(this.#parents);
    [this.#rows, this.#parents, this.#slots] = [rows, parents, new Int32Array(2 * capacity)];
    for (let position = 0; position < this.size; position++) this.#slots[this.#slotOf(this.at(position))] = position + 1;
  }
}
