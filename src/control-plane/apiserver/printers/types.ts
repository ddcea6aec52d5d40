import type { Json, KubeObject } from "../../../kube/meta/index.ts";
import type { KindTable } from "../../../kube/schema/index.ts";

/** metav1.TableColumnDefinition. */
export interface Column {
  readonly name: string;
  readonly type: string;
  readonly format: string;
  readonly description: string;
  /** 0: always shown; more: only with -o wide. All cells are always sent. */
  readonly priority: number;
}
/** metav1.TableRowCondition: what a client may grey out or leave out. */
export type RowCondition = { readonly type: string; readonly status: string; readonly reason: string; readonly message: string };

/** How objects of a kind are shown as rows. Cells are in the columns' order. */
export interface Printer {
  readonly columns: readonly Column[];
  cells(object: KubeObject, nowMs: number): readonly Json[];
  conditions?(object: KubeObject): readonly RowCondition[];
  /** Returns the printer for the rows of this list, if a cell depends on the other objects in it. */
  forList?(objects: readonly KubeObject[]): Printer;
  /** Rows are not in the order of names. */
  readonly order?: (a: KubeObject, b: KubeObject) => number;
}

export type PrinterTable = Partial<KindTable<Printer>>;
