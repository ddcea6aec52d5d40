import { signal } from "@preact/signals";
import { encodeJson } from "../../../../lib/base/json/index.ts";
import { type Change, followList, type Listed, type LiveOptions } from "../../parts/live.ts";
import { failedRead, known, LOADING, type Read } from "../../parts/read.ts";

/** Tables as the server prints them for kubectl, live. */

export interface Column {
  readonly name: string;
  readonly type: string;
  readonly description: string;
  /** Above 0: only where there is room. */
  readonly priority: number;
}
export interface Row {
  readonly id: string;
  readonly name: string;
  readonly namespace: string;
  readonly bornMs: number;
  /** When it was sent here. */
  readonly cameMs: number;
  /** Uids. */
  readonly owners: readonly string[];
  readonly cells: readonly string[];
  /** In small letters, for the filter. */
  readonly text: string;
}
export interface Table {
  readonly columns: readonly Column[];
  /** By namespace and name. */
  readonly rows: readonly Row[];
  /** This is false while the first list is still arriving. */
  readonly isWhole: boolean;
}
interface TablePiece extends Listed {
  readonly columnDefinitions?: readonly Column[];
  readonly rows?: readonly {
    readonly cells: readonly unknown[];
    readonly object?: {
      readonly metadata?: {
        readonly uid?: string;
        readonly name?: string;
        readonly namespace?: string;
        readonly creationTimestamp?: string;
        readonly labels?: Readonly<Record<string, string>>;
        readonly ownerReferences?: readonly { readonly uid: string }[];
      };
    };
  }[];
}

const ACCEPT = "application/json;as=Table;v=v1;g=meta.k8s.io";
/** Between two looks at what changed: many pods may change at once. */
const SHOW_MS = 150;
export const NO_TABLE: Table = { columns: [], rows: [], isWhole: false };

export class LiveTable {
  readonly shown = signal<Read<Table>>(LOADING);
  #columns: readonly Column[] = [];
  #rows = new Map<string, Row>();
  /** Rows of a list that is still arriving, while the old one is shown. */
  #next: Map<string, Row> | undefined;
  #isWhole = false;
  #timer = 0;
  #shownMs = Number.NEGATIVE_INFINITY;
  readonly #unfollow: () => void;

  constructor(path: string, options: Omit<LiveOptions, "accept">) {
    this.#unfollow = followList<TablePiece, TablePiece>(
      path,
      { ...options, accept: ACCEPT },
      {
        listed: (piece, place) => this.#listed(piece, place),
        changed: (changes) => this.#changed(changes),
        failed: (error) => {
          clearTimeout(this.#timer);
          this.shown.value = failedRead(error, this.shown.value);
        },
      },
    );
  }
  close(): void {
    clearTimeout(this.#timer);
    this.#unfollow();
  }

  #listed(piece: TablePiece, { isFirst, isLast }: { readonly isFirst: boolean; readonly isLast: boolean }): void {
    if (isFirst) {
      this.#columns = piece.columnDefinitions ?? [];
      this.#next = new Map();
    }
    for (const row of rowsIn(piece)) this.#next?.set(row.id, row);
    // The first list shows as it comes; a later one replaces it as a whole, so that nothing jumps.
    if (this.#next !== undefined && (isLast || !this.#isWhole)) this.#rows = this.#next;
    this.#isWhole ||= isLast;
    this.#soon();
  }
  #changed(changes: readonly Change<TablePiece>[]): void {
    for (const { type, object } of changes)
      for (const row of rowsIn(object)) type === "DELETED" ? this.#rows.delete(row.id) : this.#rows.set(row.id, row);
    this.#soon();
  }

  #soon(): void {
    clearTimeout(this.#timer);
    const waitMs = Math.max(0, this.#shownMs + SHOW_MS - performance.now());
    this.#timer = window.setTimeout(() => {
      this.#shownMs = performance.now();
      const rows = [...this.#rows.values()].sort(byName);
      this.shown.value = known({ columns: this.#columns, rows, isWhole: this.#isWhole });
    }, waitMs);
  }
}
const byName = (a: Row, b: Row): number => (a.namespace === b.namespace ? (a.name < b.name ? -1 : 1) : a.namespace < b.namespace ? -1 : 1);

function rowsIn({ rows = [] }: TablePiece): readonly Row[] {
  const cameMs = Date.now();
  return rows.map(({ cells, object }) => {
    const {
      uid = "",
      name = String(cells[0]),
      namespace = "",
      creationTimestamp = "",
      labels = {},
      ownerReferences = [],
    } = object?.metadata ?? {};
    const texts = cells.map((cell) =>
      cell === null || cell === undefined ? "" : typeof cell === "object" ? encodeJson(cell) : String(cell),
    );
    const marks = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
    const text = [namespace, name, ...texts, ...marks].join(" ").toLowerCase();
    return {
      id: uid || `${namespace}/${name}`,
      name,
      namespace,
      bornMs: Date.parse(creationTimestamp),
      cameMs,
      owners: ownerReferences.map((owner) => owner.uid),
      cells: texts,
      text,
    };
  });
}
