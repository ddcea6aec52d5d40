import { type Asked, fetchJson, Refused } from "../api.ts";
import { withQuery } from "../parts/live.ts";
import { formatNumber } from "../parts/text.ts";

/** Lists objects as they were at a revision, or as they are now. */
export async function listAt<T>(
  path: string,
  query: Readonly<Record<string, string>>,
  revision: number | undefined,
  asked: Asked,
): Promise<T> {
  const at = revision === undefined ? {} : { resourceVersion: String(revision), resourceVersionMatch: "Exact" };
  try {
    return await fetchJson<T>(withQuery(path, { ...query, ...at }), asked);
  } catch (error) {
    if (!(error instanceof Refused) || error.code !== 410) throw error;
    throw new Refused(410, `That history is gone: the store has compacted revision ${formatNumber(revision ?? 0)}.`);
  }
}
