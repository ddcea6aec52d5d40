import { useState } from "preact/hooks";
import type { NodeAct, NodeFrame } from "../../server/feed/index.ts";
import { sendCommand } from "../parts/orders.ts";
import { singleClick } from "../parts/single-click.ts";

const OFFERS: Readonly<Record<NodeFrame["state"], readonly { readonly act: NodeAct; readonly text: string; readonly about: string }[]>> = {
  running: [
    { act: "kill", text: "Kill", about: "it and its pods end at once, as when a machine loses power" },
    { act: "restart", text: "Restart", about: "its pods go on" },
  ],
  down: [{ act: "start", text: "Start", about: "it takes pods again" }],
};

/** Nodes that run containers beside the masters. */
export function Nodes({ nodes }: { readonly nodes: readonly NodeFrame[] }) {
  const [said, setSaid] = useState("");
  const act = async (name: string, what: NodeAct): Promise<void> => {
    setSaid(`${name}: ${what} …`);
    await sendCommand(`nodes/${name}`, what).then(
      () => setSaid(""),
      (error: Error) => setSaid(error.message),
    );
  };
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
              <button key={what} type="button" title={about} aria-label={`${text} ${name}`} onClick={singleClick(() => act(name, what))}>
                {text}
              </button>
            ))}
          </li>
        ))}
      </ul>
      <p role="status">{said}</p>
    </section>
  );
}
