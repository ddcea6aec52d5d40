import { useEffect, useState } from "preact/hooks";
import { fetchJson } from "../api.js";

export interface Asked<T> {
  readonly value: T | undefined;
  readonly why: string;
  readonly again: () => void;
}

/** An answer of the API in a component; asked again when the path changes. "": nothing is asked. */
export function useFetchedJson<T>(path: string): Asked<T> {
  const [value, setValue] = useState<T>();
  const [why, setWhy] = useState("");
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    setWhy("");
    if (path === "") setValue(undefined);
    else
      fetchJson<T>(path, { signal: stop.signal }).then(setValue, (error: Error) => {
        if (stop.signal.aborted) return;
        setValue(undefined);
        setWhy(error.message);
      });
    return () => stop.abort();
  }, [path, turn]);
  return { value, why, again: () => setTurn(turn + 1) };
}
