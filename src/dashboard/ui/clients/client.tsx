import type { ClientView } from "../../../faults/conduct/index.ts";
import { type FaultView, formatFault, formatShortDuration, getFaultDefinition, type Side } from "../../../faults/table/index.ts";
import type { ClientsFrame } from "../../server/feed/index.ts";
import { ActButton } from "../parts/act-button.tsx";
import { Icon } from "../parts/icon.tsx";
import { sendFaultCommand } from "../parts/orders.ts";
import { formatAge, formatNumber, pluralize } from "../parts/text.ts";

// The dashboard's detail view of one client, which is identified by its user name. `frame` is the server's latest update.
// Its numbers cover the time since the masters (the control-plane processes) began to monitor their clients.

/** A `Side` identifies one of the two APIs that a client can call: the Kubernetes API, or the store's etcd API. */
export const API_NAMES: Readonly<Record<Side, string>> = { api: "Kubernetes API", store: "store" };
const VISIBLE_WATCHES_MAX = 100;

export const maxWatchLagMs = ({ watches }: ClientView): number => Math.max(0, ...watches.map(({ lagMs }) => lagMs));

interface ClientProps {
  readonly client: ClientView;
  readonly frame: ClientsFrame;
  readonly mayHealFaults: boolean;
}

/** Shows one client's request counts, the faults injected into its requests, its incorrect uses of the API, and its watches. */
export function Client({ client, frame, mayHealFaults }: ClientProps) {
  const { user, sides, watches, faults, failedWrites, lastSeenMs } = client;
  const lagMs = maxWatchLagMs(client);
  // Each entry has a label, a value, and the CSS class that colors the value.
  const stats = [
    ["Watches", formatNumber(watches.length), ""],
    ["Lag", lagMs === 0 ? "none" : formatShortDuration(lagMs), lagMs === 0 ? "" : "warn"],
    ["Reads", formatNumber(client.reads), ""],
    ["Writes", formatNumber(client.writes), ""],
    ["Failed writes", formatNumber(failedWrites), failedWrites === 0 ? "" : "bad"],
  ];
  return (
    <section class="client" aria-label={`Client ${user}`}>
      <header>
        <h2>{user}</h2>
        <p class="faint">
          {sides.length === 0 ? "not seen since monitoring began" : sides.map((side) => API_NAMES[side]).join(" and ")}
          {lastSeenMs !== undefined && `, last active ${formatAge(frame.atMs - lastSeenMs)} ago`}
        </p>
      </header>
      <dl class="figures">
        {stats.map(([name, value, tone]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd class={tone}>{value}</dd>
          </div>
        ))}
      </dl>
      {faults.length > 0 && (
        <ul class="rows set" aria-label="Faults that are set">
          {faults.map((fault) => (
            <ActiveFault key={fault.id} fault={fault} missingOn={frame.missingOn?.[fault.id] ?? []} mayHeal={mayHealFaults} />
          ))}
        </ul>
      )}
      <Violations client={client} frame={frame} />
      {watches.length > 0 && <Watches watches={watches} />}
    </section>
  );
}

/** Shows one injected fault, the number of requests that it has hit, and a "Heal" button that removes the fault. */
function ActiveFault({
  fault,
  missingOn,
  mayHeal,
}: {
  readonly fault: FaultView;
  readonly missingOn: readonly string[];
  readonly mayHeal: boolean;
}) {
  const { id, kind, side, hits, leftMs } = fault;
  // Each kind of fault has a separate description for each API.
  const description = getFaultDefinition(kind)[side];
  const remainingTime = leftMs === undefined ? "until healed" : `${formatAge(leftMs)} left`;
  return (
    <li>
      <span>
        <b class="warn">
          <Icon name="fault" /> {formatFault(fault)}
        </b>
        : {description}
        {missingOn.length > 0 && <b class="warn"> It is not set on {missingOn.join(", ")}: inject it again.</b>}
      </span>
      <span class="faint">
        {pluralize(hits, "hit")}, {remainingTime}
      </span>
      {mayHeal && (
        <ActButton aria-label={`Heal ${formatFault(fault)}`} act={() => sendFaultCommand({ act: "end", id })}>
          Heal
        </ActButton>
      )}
    </li>
  );
}

/** Lists the client's incorrect uses of the API, such as overwriting a change that it never saw. See docs/testing/faults.md. */
function Violations({ client, frame }: Omit<ClientProps, "mayHealFaults">) {
  const violations = client.conduct;
  // If a master did not report, the list of violations may be incomplete.
  const unreportedMasters = frame.unknown;
  return (
    <>
      <h3>Conduct</h3>
      {unreportedMasters.length > 0 ? (
        <p class="warn">Unknown: {unreportedMasters.join(", ")} did not report.</p>
      ) : (
        violations.length === 0 && <p class="good">No rule was broken since monitoring began.</p>
      )}
      <ul class="rows" aria-label="Conduct">
        {violations.map(({ rule, resource, text, count, atMs }) => (
          <li key={`${rule} ${resource}`}>
            <span>
              <b class="tag bad">{rule}</b> It {text}.
            </span>
            <span class="faint">
              {count > 1 && `${formatNumber(count)} times, last `}
              {formatAge(frame.atMs - atMs)} ago
            </span>
          </li>
        ))}
      </ul>
    </>
  );
}

/** Lists the client's open watches. A watch's lag is the age of the oldest event that an injected fault is holding back. */
function Watches({ watches }: Pick<ClientView, "watches">) {
  const visibleWatches = [...watches]
    .sort((a, b) => a.resource.localeCompare(b.resource) || b.openMs - a.openMs)
    .slice(0, VISIBLE_WATCHES_MAX);
  return (
    <>
      <h3>Watches{visibleWatches.length < watches.length && `, the first ${visibleWatches.length}`}</h3>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the table must be focusable so that the keyboard can scroll it. */}
      <div class="scroll" tabIndex={0}>
        <table aria-label="Watches">
          <thead>
            <tr>
              <th>Resource or keys</th>
              <th class="number">Lag</th>
              <th class="number">Events held back</th>
              <th>Selection</th>
              <th>Master</th>
              <th class="number">Age</th>
            </tr>
          </thead>
          <tbody>
            {visibleWatches.map(({ resource, selection, master, openMs, lagMs, heldEvents, revisionsBehind }, i) => (
              <tr key={i}>
                <th scope="row">{resource}</th>
                <td class={lagMs === 0 ? "number faint" : "number warn"}>
                  {lagMs === 0 ? "none" : formatShortDuration(lagMs)}
                  {revisionsBehind !== undefined && `, ${pluralize(revisionsBehind, "revision")}`}
                </td>
                <td class={heldEvents === 0 ? "number faint" : "number warn"}>{formatNumber(heldEvents)}</td>
                <td>{selection.trim() || <span class="faint">all</span>}</td>
                <td>{master}</td>
                <td class="number">{formatAge(openMs)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}
