import { useEffect } from "preact/hooks";
import { feed } from "../feed.ts";
import { summarizeQuorum } from "../parts/masters.ts";
import { linkTo } from "../route.ts";
import { followQuorum, quorum } from "./quorum.ts";

/** In a corner of every page: whether writes work, and what may still fail. */
export function Health() {
  useEffect(followQuorum, []);
  const read = quorum.value;
  if (read.kind === "loading" || (read.kind === "forbidden" && feed.master.value !== "")) return <output class="health" />;
  if (read.kind !== "known") return <output class="health bad">{feed.master.value === "" ? "no master answers" : "state unknown"}</output>;
  const frame = read.value;
  const { text, count, tone } = summarizeQuorum(frame);
  return (
    <a class={`health ${tone}`} href={linkTo("quorum")}>
      {count}
      <span class={frame.leader === null ? "" : "wide"}>{text.slice(count.length)}</span>
    </a>
  );
}
