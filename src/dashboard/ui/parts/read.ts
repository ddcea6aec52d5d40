import { useEffect, useState } from "preact/hooks";
import { fetchJson, Refused } from "../api.ts";

/** The state of something that the page reads. Only `known` can prove that there is nothing. */
export type Read<T> =
  | { readonly kind: "loading" }
  /** A value that is not live has the time at which it was read. */
  | { readonly kind: "known"; readonly value: T; readonly readAtMs?: number }
  /** `why` says what the value lacks. */
  | { readonly kind: "partial"; readonly value: T; readonly why: string; readonly readAtMs?: number }
  | { readonly kind: "forbidden" | "failed"; readonly why: string };

export const LOADING: Read<never> = { kind: "loading" };
export const known = <T>(value: T): Read<T> => ({ kind: "known", value });
/** The value is complete if there is no reason why it is not. */
export const knownUnless = <T>(value: T, why: string | false | undefined): Read<T> =>
  why ? { kind: "partial", value, why } : known(value);
export const readValue = <T>(read: Read<T>): T | undefined => ("value" in read ? read.value : undefined);
export const mapRead = <T, U>(read: Read<T>, map: (value: T) => U): Read<U> =>
  "value" in read ? { ...read, value: map(read.value) } : read;

const isForbidden = (error: Error): boolean => error instanceof Refused && error.code === 403;
/** Returns whether the same request may succeed later. */
export const isTemporary = (error: Error): boolean => !(error instanceof Refused) || error.code >= 500 || error.code === 429;

/** After a temporary failure, a value that was read before stays on the page, marked as old. */
export function failedRead<T>(error: Error, before: Read<T> = LOADING): Read<T> {
  if ("value" in before && isTemporary(error)) return { ...before, kind: "partial", why: `This is the last known state. ${error.message}` };
  return { kind: isForbidden(error) ? "forbidden" : "failed", why: error.message };
}

export const RETRY_MS = 2_000;
/** These are the pauses between two reads, by their cost. A `costly` read lists every kind, so its result says how old it is. */
export const REFRESH_MS = { fast: 2_000, slow: 5_000, costly: 30_000 } as const;

/**
 * Calls `load` whenever `key` changes, and after a temporary failure. Everything that can change needs `refreshMs`: `load` is then also
 * called that long after each result, while the page is visible. The returned function reads again at once.
 */
export function useRead<T>(
  key: string,
  load: (signal: AbortSignal) => Promise<Read<T>>,
  refreshMs?: number,
): readonly [Read<T>, () => void] {
  const [state, setState] = useState<{ readonly key: string; readonly read: Read<T> }>();
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    let timer = 0;
    const finish = (next: (before: Read<T>) => Read<T>, againMs: number | undefined): void => {
      if (stop.signal.aborted) return;
      setState((old) => ({ key, read: next(old?.key === key ? old.read : LOADING) }));
      if (againMs !== undefined) timer = window.setTimeout(runIfVisible, againMs);
    };
    const stamp = (read: Read<T>): Read<T> =>
      "value" in read && (refreshMs ?? 0) > REFRESH_MS.slow ? { ...read, readAtMs: Date.now() } : read;
    const run = (): void =>
      void load(stop.signal).then(
        (read) => finish(() => stamp(read), refreshMs),
        // A missing object may be created later. Repeating a forbidden read would fill the list of refused requests.
        (error: Error) =>
          finish((before) => failedRead(error, before), isTemporary(error) ? RETRY_MS : isForbidden(error) ? undefined : refreshMs),
      );
    const runIfVisible = (): void =>
      document.hidden ? document.addEventListener("visibilitychange", run, { once: true, signal: stop.signal }) : run();
    run();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [key, turn]);
  return [state?.key === key ? state.read : LOADING, () => setTurn(turn + 1)];
}

interface JsonOptions<T> {
  /** Returns what a response lacks, if it may be incomplete. */
  readonly lacks?: (value: T) => string | false | undefined;
  /** A response is kept live unless this says that it never changes. */
  readonly refreshMs?: number | "never";
}

export const useJson = <T>(path: string, { lacks, refreshMs = REFRESH_MS.fast }: JsonOptions<T> = {}): readonly [Read<T>, () => void] =>
  useRead(
    path,
    async (signal) => {
      const value = await fetchJson<T>(path, { signal });
      return knownUnless(value, lacks?.(value));
    },
    refreshMs === "never" ? undefined : refreshMs,
  );
