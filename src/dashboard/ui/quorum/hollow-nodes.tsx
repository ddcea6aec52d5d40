import { useState } from "preact/hooks";
import type { HollowNodeFrame, MasterActionName, QuorumFrame } from "../../server/feed/index.ts";
import { ActButton } from "../parts/act-button.tsx";
import { sendCommand } from "../parts/orders.ts";

type Offer = readonly [act: MasterActionName, text: string];
const START: Offer = ["start", "Start"];
const HEAL: Offer = ["heal", "Heal"];
const STATES: Readonly<Record<HollowNodeFrame["state"], { readonly text: string; readonly offers: readonly Offer[] }>> = {
  running: {
    text: "running",
    offers: [
      ["kill", "Kill"],
      ["pause", "Pause"],
      ["cut", "Cut off"],
    ],
  },
  kill: { text: "killed", offers: [START] },
  stop: { text: "stopped", offers: [START] },
  pause: { text: "paused", offers: [["resume", "Resume"]] },
  cut: { text: "cut off", offers: [HEAL] },
  mixed: { text: "partly failed", offers: [["kill", "Kill"], START, HEAL] },
  unknown: { text: "unknown", offers: [] },
};

/** Lists the hollow nodes and their zones, with the faults that they can take. */
export function HollowNodes({ count, nodes, zones }: NonNullable<QuorumFrame["hollowNodes"]>) {
  // Each row sends an access review, so the rows are rendered only when they are visible.
  const [isOpen, setOpen] = useState(false);
  return (
    <details aria-label="Hollow nodes" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>Hollow nodes ({nodes.length < count ? `${nodes.length} of ${count}` : count})</summary>
      <ul class="rows">
        {(isOpen ? [...nodes, ...zones] : []).map(({ name, state }) => (
          <li key={name}>
            <span class={state === "running" ? "" : "bad"}>
              {name} {STATES[state].text}
            </span>
            {STATES[state].offers.map(([act, text]) => (
              <ActButton
                key={act}
                aria-label={`${text} ${name}`}
                postsTo={`/trimast/nodes/${name}`}
                act={() => sendCommand(`nodes/${name}`, act)}
              >
                {text}
              </ActButton>
            ))}
          </li>
        ))}
      </ul>
    </details>
  );
}
