import type { RequestInfo } from "./types.ts";

/** Subresources whose requests last as long as their clients like. */
export const LONG_RUNNING: ReadonlySet<string> = new Set(["attach", "exec", "log", "portforward", "proxy"]);

/** Where images go, whose layers take as long as the network needs. */
const IMAGES = "/v2/";
export const isLongRunning = ({ verb, subresource, path }: RequestInfo): boolean =>
  verb === "watch" || LONG_RUNNING.has(subresource) || path.startsWith(IMAGES);
