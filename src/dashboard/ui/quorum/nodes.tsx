import type { NodeAct, NodeFrame } from "../../server/feed/index.ts";
import { ActButton } from "../parts/act-button.tsx";
import { sendCommand } from "../parts/orders.ts";

const OFFERS: Readonly<Record<NodeFrame["state"], readonly { readonly act: NodeAct; readonly text: string; readonly about: string }[]>> = {
  running: [
    { act: "kill", text: "Kill", about: "it and its pods end at once, as when a machine loses power" },
    { act: "restart", text: "Restart", about: "its pods go on" },
  ],
  down: [{ act: "start", text: "Start", about: "it takes pods again" }],
};

/** Nodes that run containers beside the masters. */
export function Nodes({ nodes }: { readonly nodes: readonly NodeFrame[] }) {
  return (
    <section aria-label="Nodes that run containers">
      <h2>Nodes</h2>
      <ul class="rows">
        {nodes.map(({ name, state }) => (
          <li key={name}>
            <span class={state === "down" ? "bad" : ""}>
              {name} {state}
            </span>
            {OFFERS[state].map(({ act: what, text, about }) => (
              <ActButton
                key={what}
                title={about}
                aria-label={`${text} ${name}`}
                postsTo={`/trimast/nodes/${name}`}
                act={() => sendCommand(`nodes/${name}`, what)}
              >
                {text}
              </ActButton>
            ))}
          </li>
        ))}
      </ul>
    </section>
  );
}
