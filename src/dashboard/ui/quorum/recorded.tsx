import { useEffect, useMemo, useState } from "preact/hooks";
import type { QuorumFrame } from "../../server/feed/index.ts";
import { Logs } from "./logs.tsx";
import { Ring } from "./ring.tsx";
import { eventsBetween } from "./story.ts";
import { EventList } from "./story-list.tsx";

/** A second of the recording takes so long. */
const PLAY_MS = 300;

/** The masters of the cluster that was recorded, second by second. */
export function Recorded({ frames }: { readonly frames: readonly QuorumFrame[] }) {
  const [at, setAt] = useState(0);
  const [isPlaying, play] = useState(false);
  const [chosen, choose] = useState("");
  useEffect(() => {
    if (!isPlaying) return;
    const timer = setInterval(() => setAt((i) => Math.min(frames.length - 1, i + 1)), PLAY_MS);
    return () => clearInterval(timer);
  }, [isPlaying, frames]);
  const events = useMemo(() => frames.flatMap((frame, i) => (i === 0 ? [] : eventsBetween(frames[i - 1] as QuorumFrame, frame))), [frames]);
  const frame = frames[at] as QuorumFrame;
  return (
    <div class="quorum">
      <h1>Quorum, recorded</h1>
      <section class="recorded" aria-label="Time">
        <input
          type="range"
          aria-label="Moment"
          aria-valuetext={new Date(frame.atMs).toLocaleTimeString()}
          min={0}
          max={frames.length - 1}
          value={at}
          onInput={(event) => setAt(Number(event.currentTarget.value))}
        />
        <button type="button" onClick={() => play(!isPlaying)}>
          {isPlaying ? "Pause" : "Play"}
        </button>{" "}
        {new Date(frame.atMs).toLocaleString()}: {frame.up} of {frame.voters} masters,{" "}
        {frame.leader === null ? "no leader" : `${frame.leader} leads`}
      </section>
      <div class="masters">
        <Ring frame={frame} chosen={chosen} choose={choose} />
      </div>
      <EventList events={events.filter((event) => event.atMs <= frame.atMs).reverse()} />
      <Logs frame={frame} />
    </div>
  );
}
