import type { ClientNote } from "../injector/index.ts";
import type { ClientEvent, ResponseEvent } from "../table/index.ts";

// Defines the format of journal files. During `trimast run --chaos`, each master appends its clients' requests to such
// files as JSON lines (`writer.ts`), and the command reads them (`reader.ts`).

/**
 * One line of a journal file: either something that a client did or experienced, such as a read or a write, or a note that
 * a response reached a client. `atMs` is the wall-clock time.
 */
export type JournalLine = ClientEvent | ClientNote | (ResponseEvent & { readonly atMs: number });

/** A marker that the reader adds after the last line of a dead master's file. The master died between `atMs` and `noticedMs`. */
interface JournalEnd {
  readonly kind: "journal ended";
  readonly atMs: number;
  readonly noticedMs: number;
}

/** An entry as the reader returns it. `source` is the name of the file that it came from. */
export type JournalEntry = (JournalLine | JournalEnd) & { readonly source: string };
