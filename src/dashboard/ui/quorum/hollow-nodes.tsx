import { useState } from "preact/hooks";
import type { HollowNodeFrame, MasterActionName, QuorumFrame } from "../../server/feed/index.ts";
import { sendCommand } from "../parts/orders.ts";
import { singleClick } from "../parts/single-click.ts";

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
  const [message, setMessage] = useState("");
  const send = (name: string, act: MasterActionName): Promise<void> =>
    sendCommand(`nodes/${name}`, act).then(
      () => setMessage(""),
      (error: Error) => setMessage(error.message),
    );
  return (
    <details aria-label="Hollow nodes">
      <summary>Hollow nodes ({nodes.length < count ? `${nodes.length} of ${count}` : count})</summary>
      <ul class="rows">
        {[...nodes, ...zones].map(({ name, state }) => (
          <li key={name}>
            <span class={state === "running" ? "" : "bad"}>
              {name} {STATES[state].text}
            </span>
            {STATES[state].offers.map(([act, text]) => (
              <button key={act} type="button" aria-label={`${text} ${name}`} onClick={singleClick(() => send(name, act))}>
                {text}
              </button>
            ))}
          </li>
        ))}
      </ul>
      <p role="status">{message}</p>
    </details>
  );
}
