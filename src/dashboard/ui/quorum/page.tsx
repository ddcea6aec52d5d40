import { useEffect, useRef, useState } from "preact/hooks";
import type { QuorumFrame } from "../../server/feed/index.ts";
import { Command } from "../parts/copy.tsx";
import { HollowClusterNotice } from "../parts/hollow.tsx";
import { type Read, readValue, useJson } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { commandFor } from "../shell/about.ts";
import { quorum } from "../shell/quorum.ts";
import { MasterActions } from "./acts.tsx";
import { ActiveFaults } from "./broken.tsx";
import { HollowNodes } from "./hollow-nodes.tsx";
import { Latency } from "./latency.tsx";
import { Logs } from "./logs.tsx";
import { Nodes } from "./nodes.tsx";
import { startWriteProbe } from "./pulse.ts";
import { Recorded } from "./recorded.tsx";
import { Ring } from "./ring.tsx";
import { recordEvents, timeline } from "./story.ts";
import { LiveEvents } from "./story-list.tsx";
import "./quorum.css";

/** Live, or as it was recorded. */
export function Page() {
  const [read] = useJson<readonly QuorumFrame[]>("/trimast/recorded?topic=quorum", { refreshMs: "never" });
  if (read.kind === "loading") return <Reading read={read} />;
  const recorded = readValue(read);
  return recorded === undefined || recorded.length === 0 ? <Live /> : <Recorded frames={recorded} />;
}

/** The real thing: members, their logs, the messages between them, and what happens when one is lost. */
function Live() {
  const read = quorum.value;
  const frame = readValue(read);
  const before = useRef<QuorumFrame | undefined>(undefined);
  const [chosen, choose] = useState("");
  useEffect(startWriteProbe, []);
  useEffect(() => {
    if (before.current && frame) recordEvents(before.current, frame);
    before.current = frame;
  }, [frame]);
  if (frame === undefined)
    return (
      <>
        <h1>Quorum</h1>
        <Reading read={read} />
      </>
    );
  const member = frame.members.find((m) => m.name === chosen) ?? frame.members.find((m) => m.name === frame.leader) ?? frame.members[0];
  const isStale = read.kind === "partial";
  return (
    <div class={isStale ? "quorum stale" : "quorum"}>
      <header>
        <h1>Quorum</h1>
        {isStale ? <WayBack read={read} /> : <HollowClusterNotice />}
      </header>
      <div class="stack">
        <div class="masters">
          <Ring frame={frame} chosen={member?.name ?? ""} choose={choose} />
          {member && <MasterActions key={member.name} frame={frame} member={member} pinSelection={() => choose(member.name)} />}
        </div>
        {frame.nodes && <Nodes nodes={frame.nodes} />}
        {frame.hollowNodes && <HollowNodes {...frame.hollowNodes} />}
      </div>
      <div class="stack">
        <Latency />
        <ActiveFaults broken={frame.broken} members={frame.members} />
        {(!isStale || timeline.value.length > 0) && <LiveEvents />}
      </div>
      <Logs frame={frame} />
    </div>
  );
}

/** The page cannot repair a cluster in which no master answers, so it shows the command that says how. */
const WayBack = ({ read }: { readonly read: Read<QuorumFrame> }) => (
  <div class="way-back">
    <Reading read={read} />
    <p>This command says how to get back:</p>
    <Command text={commandFor("status")} />
  </div>
);
