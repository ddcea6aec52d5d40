import type { QuorumFrame, Remedy } from "../../server/feed/index.js";
import { say } from "../parts/notices.jsx";
import { order, orderFault } from "../parts/orders.js";
import { linkToClient } from "../route.js";
import { lookClosely } from "./pulse.js";

/** Lists every fault, with a button that ends it if the page can do that. */
export function Broken({ broken }: Pick<QuorumFrame, "broken">) {
  if (broken.length === 0) return null;
  return (
    <section class="alarm" aria-label="What is broken now">
      <h2>Broken now</h2>
      <ul class="rows">
        {broken.map(({ what, fix, remedy }) => (
          // The text of a client's fault changes with each hit; its button must keep the focus.
          <li key={remedy?.kind === "client" ? remedy.id : what}>
            {remedy?.kind === "client" ? <a href={linkToClient(remedy.user)}>{what}</a> : <span>{what}</span>}
            {remedy ? <Mend remedy={remedy} /> : fix.startsWith("trimast ") ? <code>{fix}</code> : <span class="faint">{fix}</span>}
          </li>
        ))}
      </ul>
    </section>
  );
}

function Mend({ remedy }: { readonly remedy: Remedy }) {
  const mend = (): void => {
    lookClosely();
    const done = remedy.kind === "client" ? orderFault({ act: "end", id: remedy.id }) : order(`${remedy.kind}/${remedy.name}`, remedy.act);
    done.catch((error: Error) => say(error.message, "bad"));
  };
  return (
    <button type="button" onClick={mend}>
      {textOf(remedy)}
    </button>
  );
}
function textOf(remedy: Remedy): string {
  if (remedy.kind === "client") return "Heal";
  const { act, name } = remedy;
  return act === "heal" ? "Heal all" : `${act.charAt(0).toUpperCase()}${act.slice(1)} ${name}`;
}
