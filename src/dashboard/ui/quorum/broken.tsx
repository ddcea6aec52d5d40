import { CLIENT_FAULTS_PATH, type QuorumFrame, type Remedy } from "../../server/feed/index.ts";
import { ActButton } from "../parts/act-button.tsx";
import { sendCommand, sendFaultCommand } from "../parts/orders.ts";
import { knownUnless } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { linkToClient } from "../route.ts";
import { speedUpWriteProbe } from "./pulse.ts";

/**
 * Lists what is broken in the cluster: stopped masters and nodes, network faults, and faults in a client's requests. An entry has a
 * button if the dashboard can repair it, and otherwise a command or advice.
 */
export function ActiveFaults({ broken: faults, members }: Pick<QuorumFrame, "broken" | "members">) {
  if (faults.length === 0) return null;
  // Each master keeps its own faults, so those of a silent one cannot be listed.
  const silent = members.filter(({ state, isElsewhere }) => !isElsewhere && (state === "paused" || state === "unreachable"));
  const lacks = silent.length > 0 && `Further faults of ${silent.map(({ name }) => name).join(", ")} are unknown until it answers.`;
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
      <Reading read={knownUnless(faults, lacks)} />
    </section>
  );
}

const ManualFix = ({ fix }: { readonly fix: string }) =>
  fix.startsWith("trimast ") ? <code>{fix}</code> : <span class="faint">{fix}</span>;

function ActionButton({ remedy }: { readonly remedy: Remedy }) {
  const applyRemedy = (): Promise<unknown> => {
    // Measure write latency more often, so that the page's chart shows the recovery in detail.
    speedUpWriteProbe();
    return remedy.kind === "client"
      ? sendFaultCommand({ act: "end", id: remedy.id })
      : sendCommand(`${remedy.kind}/${remedy.name}`, remedy.act);
  };
  return (
    <ActButton act={applyRemedy} postsTo={remedy.kind === "client" ? CLIENT_FAULTS_PATH : `/trimast/${remedy.kind}/${remedy.name}`}>
      {getButtonLabel(remedy)}
    </ActButton>
  );
}
function getButtonLabel(remedy: Remedy): string {
  if (remedy.kind === "client") return "Heal";
  const { act, name } = remedy;
  return act === "heal" ? "Heal all" : `${act.charAt(0).toUpperCase()}${act.slice(1)} ${name}`;
}
