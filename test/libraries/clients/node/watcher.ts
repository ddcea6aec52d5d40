import { setTimeout as sleep } from "node:timers/promises";

export const IS_HARDENED = "HARDENED" in process.env;
export const RETRY_MS = 500;
/** A deliberately buggy client waits this long between its read and its watch, so that some writes fall between them. */
export const PROCESSING_MS = 1_500;

export interface Watcher {
  /** A key prefix or a namespace. */
  readonly scope: string;
  readonly endpoints: readonly string[];
  record(kind: "put" | "delete" | "list", revision: number, key?: string): void;
}
export type Follow = (watcher: Watcher) => Promise<void>;

/** Tries one endpoint after the other, until the process ends. */
export async function reconnect({ scope, endpoints }: Watcher, attempt: (endpoint: string) => Promise<void>): Promise<void> {
  for (let round = 0; ; round++) {
    await attempt(endpoints[round % endpoints.length] as string).catch((error: Error) => console.error(scope, error.message));
    await sleep(RETRY_MS);
  }
}
