import { useEffect, useRef, useState } from "preact/hooks";
import type { QuorumFrame } from "../../server/feed/index.js";
import { feed } from "../feed.js";
import { useFetchedJson } from "../parts/asked.js";
import { HollowClusterNotice } from "../parts/hollow.jsx";
import { quorum, quorumRefused } from "../shell/quorum.js";
import { MasterActions } from "./acts.jsx";
import { ActiveFaults } from "./broken.jsx";
import { Latency } from "./latency.jsx";
import { Logs } from "./logs.jsx";
import { Nodes } from "./nodes.jsx";
import { startWriteProbe } from "./pulse.js";
import { Recorded } from "./recorded.jsx";
import { Ring } from "./ring.jsx";
import { recordEvents, timeline } from "./story.js";
import { EventList } from "./story-list.jsx";
import "./quorum.css";

/** Live, or as it was recorded. */
export function Page() {
  const { value: recorded, why } = useFetchedJson<readonly QuorumFrame[]>("/trimast/recorded?topic=quorum");
  if (recorded === undefined && why === "") return null;
  return recorded === undefined || recorded.length === 0 ? <Live /> : <Recorded frames={recorded} />;
}

/** The real thing: members, their logs, the messages between them, and what happens when one is lost. */
function Live() {
  const frame = quorum.value;
  const before = useRef<QuorumFrame | undefined>(undefined);
  const [chosen, choose] = useState("");
  useEffect(startWriteProbe, []);
  useEffect(() => {
    if (before.current && frame) recordEvents(before.current, frame);
    before.current = frame;
  }, [frame]);
  if (frame === undefined) return <p role="status">{quorumRefused.value}</p>;
  const member = frame.members.find((m) => m.name === chosen) ?? frame.members.find((m) => m.name === frame.leader) ?? frame.members[0];
  const isStale = feed.master.value === "";
  return (
    <div class={isStale ? "quorum stale" : "quorum"}>
      <header>
        <h1>Quorum</h1>
        {isStale ? <p role="status">This is the last known state. The present one is unknown.</p> : <HollowClusterNotice />}
      </header>
      <div class="stack">
        <div class="masters">
          <Ring frame={frame} chosen={member?.name ?? ""} choose={choose} />
          {member && <MasterActions key={member.name} frame={frame} member={member} pinSelection={() => choose(member.name)} />}
        </div>
        {frame.nodes && <Nodes nodes={frame.nodes} />}
      </div>
      <div class="stack">
        <Latency />
        <ActiveFaults broken={frame.broken} />
        {(!isStale || timeline.value.length > 0) && <EventList events={timeline.value} />}
      </div>
      <Logs frame={frame} />
    </div>
  );
}
