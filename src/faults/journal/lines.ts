import type { ClientEvent, Response } from "../table/index.js";

/** One line of a journal's file. */
export type JournalLine = ClientEvent | (Response & { readonly atMs: number });

/** The last entry of a dead master's file. The master died between these two times. */
interface JournalEnd {
  readonly kind: "journal ended";
  readonly atMs: number;
  readonly noticedMs: number;
}

/** `source` names the file. */
export type JournalEntry = (JournalLine | JournalEnd) & { readonly source: string };
