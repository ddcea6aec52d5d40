import { useEffect, useState } from "preact/hooks";
import type { Topic, Topics } from "../../server/feed/index.ts";
import { NO_MASTER, Refused } from "../api.ts";
import { feed } from "../feed.ts";
import { failedRead, isTemporary, known, LOADING, RETRY_MS, type Read } from "./read.ts";

type State = Exclude<Topic, "get">;

/** Passes on each change of a state, until the returned function is called. */
export function followState<T extends State>(topic: T, show: (read: Read<Topics[T]["data"]>) => void): () => void {
  let read: Read<Topics[T]["data"]> = LOADING;
  let timer = 0;
  const update = (next: typeof read): void => {
    read = next;
    show(next);
  };
  const open = (): (() => void) =>
    feed.follow(topic, {} as Topics[T]["args"], {
      data: (frame) => update(known(frame)),
      lost: () => update(failedRead(new Error(NO_MASTER), read)),
      end: (code, message) => {
        const error = new Refused(code, message);
        update(failedRead(error, read));
        if (!isTemporary(error)) return;
        timer = window.setTimeout(() => {
          close = open();
        }, RETRY_MS);
      },
    });
  let close = open();
  return () => {
    clearTimeout(timer);
    close();
  };
}

/** Returns the newest frame of a state, while the component is shown. */
export function useFrame<T extends State>(topic: T): Read<Topics[T]["data"]> {
  const [read, setRead] = useState<Read<Topics[T]["data"]>>(LOADING);
  useEffect(() => followState(topic, setRead), [topic]);
  return read;
}
