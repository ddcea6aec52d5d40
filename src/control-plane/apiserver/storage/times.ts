import { type Family, HistogramVec, histograms, type Labels } from "../../../lib/base/index.ts";
import { REQUEST_BUCKETS_SECONDS, REQUEST_SERIES_MAX } from "./limits.ts";

const ROOT = "/registry/";
/** Services and endpoints share a folder; custom kinds have one for their group, whose name has a dot. */
const isFolder = (name: string): boolean => name === "services" || name.includes(".");

/** The part of a key that all objects of its kind have in common, with its last slash. */
export function prefixOf(key: string): string {
  const end = key.indexOf("/", ROOT.length);
  if (end < 0) return key;
  return key.slice(0, (isFolder(key.slice(ROOT.length, end)) ? key.indexOf("/", end + 1) : end) + 1) || key;
}

/** How long the store took, by kind and operation. */
export class StoreTimes {
  readonly #all = new HistogramVec(REQUEST_BUCKETS_SECONDS, REQUEST_SERIES_MAX);

  observe(operation: "get" | "list" | "create" | "update" | "delete", key: string, ms: number): void {
    const prefix = prefixOf(key);
    this.#all.observe(`${operation} ${prefix}`, () => ({ operation, prefix }), ms / 1_000);
  }
  /** `kindOf` tells the group and resource below a prefix; what has none is no object. */
  family(kindOf: (prefix: string) => Labels | undefined): Family {
    const samples = this.#all.samples.flatMap(([{ operation = "", prefix = "" }, times]) => {
      const kind = kindOf(prefix);
      return kind === undefined ? [] : [[{ operation, ...kind }, times] as const];
    });
    return histograms("etcd_request_duration_seconds", "How long requests to the store took, in seconds, by operation and kind.", samples);
  }
}
