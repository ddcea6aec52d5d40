import type { QuorumFrame, Remedy } from "../../server/feed/index.js";
import { showNotice } from "../parts/notices.jsx";
import { sendCommand, sendFaultCommand } from "../parts/orders.js";
import { linkToClient } from "../route.js";
import { speedUpWriteProbe } from "./pulse.js";

/**
 * The dashboard's list of active faults, such as stopped masters and injected network faults. If the dashboard can repair a fault,
 * the entry has a `remedy`, which is shown as a button. Otherwise the entry shows `fix`, a command or advice for a manual repair.
 *
 * A remedy of the kind "client" ends a fault that was injected into a client's requests. Any other remedy applies an action (`act`),
 * such as "heal", to a master or a node.
 */
export function ActiveFaults({ broken: faults }: Pick<QuorumFrame, "broken">) {
  if (faults.length === 0) return null;
  return (
    <section class="alarm" aria-label="What is broken now">
      <h2>Broken now</h2>
      <ul class="rows">
        {faults.map(({ what: description, fix, remedy }) => (
          // Use the ID as the key for a client fault, because its text changes whenever it triggers, and the button would lose focus.
          <li key={remedy?.kind === "client" ? remedy.id : description}>
            {remedy?.kind === "client" ? <a href={linkToClient(remedy.user)}>{description}</a> : <span>{description}</span>}
            {remedy ? <ActionButton remedy={remedy} /> : <ManualFix fix={fix} />}
          </li>
        ))}
      </ul>
    </section>
  );
}

const ManualFix = ({ fix }: { readonly fix: string }) =>
  fix.startsWith("trimast ") ? <code>{fix}</code> : <span class="faint">{fix}</span>;

function ActionButton({ remedy }: { readonly remedy: Remedy }) {
  const applyRemedy = (): void => {
    // Measure write latency more often, so that the page's chart shows the recovery in detail.
    speedUpWriteProbe();
    const request =
      remedy.kind === "client" ? sendFaultCommand({ act: "end", id: remedy.id }) : sendCommand(`${remedy.kind}/${remedy.name}`, remedy.act);
    request.catch((error: Error) => showNotice(error.message, "bad"));
  };
  return (
    <button type="button" onClick={applyRemedy}>
      {getButtonLabel(remedy)}
    </button>
  );
}
function getButtonLabel(remedy: Remedy): string {
  if (remedy.kind === "client") return "Heal";
  const { act, name } = remedy;
  return act === "heal" ? "Heal all" : `${act.charAt(0).toUpperCase()}${act.slice(1)} ${name}`;
}
