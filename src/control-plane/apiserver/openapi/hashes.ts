import { createHash } from "node:crypto";
import type { Bytes } from "../../../lib/base/index.ts";
import type { ResourceRow } from "../resources/index.ts";

/**
 * Stands for the code and the tables that write the documents of version 3. Clients keep a document for a year, so each change to its
 * text has to change its hash. `hashes.test.ts` fails until this is the digest of today's documents.
 */
export const DOCUMENTS_DIGEST = "99d6bd9f866f1e34fbeb071799293e8de8cd16f950b5eb75a99c5ca9257cde5d";

export const etagOf = (body: Bytes | string): string => createHash("sha512").update(body).digest("hex").toUpperCase();

/** Hashes what a document of version 3 is made from, so that the index can name all documents without building any. */
export const hashOfGroup = (name: string, rows: readonly ResourceRow[]): string =>
  etagOf([DOCUMENTS_DIGEST, name, ...rows.map((row) => row.custom?.digest ?? row.resource).sort()].join(" "));
