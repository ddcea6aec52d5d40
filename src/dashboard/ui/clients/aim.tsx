import { useState } from "preact/hooks";
import type { ClientView } from "../../../faults/conduct/index.ts";
import {
  type ClientFault,
  formatFault,
  formatShortDuration,
  getFaultDefinition,
  killsClient,
  maxHits,
  type Side,
} from "../../../faults/table/index.ts";
import { toFaultCliArguments } from "../../server/feed/index.ts";
import { ActButton } from "../parts/act-button.tsx";
import { Command } from "../parts/copy.tsx";
import { sendFaultCommand } from "../parts/orders.ts";
import { shellQuote } from "../parts/text.ts";
import { clusterInfo } from "../shell/about.ts";
import { API_NAMES } from "./client.tsx";
import { availableFaults, type FormValues } from "./offers.ts";

// The dashboard's form for injecting a fault into the requests of one client, which is identified by its user name.
// A fault applies to one side of the cluster: the Kubernetes API ("api") or the etcd API ("store").

/** The choices for `delayMs`, which applies only to faults that delay something, such as watch events. */
const DELAYS_MS = [100, 500, 1_000, 3_000, 10_000, 30_000, 120_000];
/** The choices for how long a fault lasts (`forMs`). With 0, it lasts until the user heals the client by removing the fault. */
const DURATIONS_MS = [0, 5_000, 10_000, 30_000, 60_000, 600_000];
const ADMIN_USER = "kubernetes-admin";
const ALL_SIDES: readonly Side[] = ["api", "store"];

/** Shows the fault parameters, and a button for each fault that can be injected into this client. */
export function FaultForm({ client }: { readonly client: ClientView }) {
  const sides = client.sides.length > 0 ? client.sides : ALL_SIDES;
  const [storedValues, setValues] = useState<FormValues>({ user: client.user, side: "api", target: "", delayMs: 3_000, forMs: 0 });
  // The client may turn out not to use the side that was selected.
  const selectedSide = sides.includes(storedValues.side) ? storedValues.side : (sides[0] ?? "api");
  const values = { ...storedValues, side: selectedSide };
  const updateValues = (changes: Partial<FormValues>): void => setValues({ ...values, ...changes });
  const watchedResources = new Set(client.watches.filter(({ side }) => side === values.side).map(({ resource }) => resource));
  return (
    <section class="aim" aria-label="Inject a fault">
      <h2>Inject a fault into the requests of {client.user}</h2>
      {client.user === ADMIN_USER && (
        <p class="warn">
          The dashboard and simulated nodes also run as this user, so its faults affect them. Give your program its own user.
        </p>
      )}
      <div class="choice">
        {sides.length > 1 && (
          <label>
            In the
            <select value={values.side} onChange={({ currentTarget }) => updateValues({ side: currentTarget.value as Side, target: "" })}>
              {sides.map((side) => (
                <option key={side} value={side}>
                  {API_NAMES[side]}
                </option>
              ))}
            </select>
          </label>
        )}
        <label>
          {values.side === "api" ? "Resource" : "Key prefix"}
          <input
            list="watched"
            placeholder={values.side === "api" ? "Empty for every resource" : "Empty for every key"}
            value={values.target}
            onInput={({ currentTarget }) => updateValues({ target: currentTarget.value.trim() })}
          />
        </label>
        <datalist id="watched">
          {[...watchedResources].map((resource) => (
            <option key={resource} value={resource} />
          ))}
        </datalist>
        <DurationSelect label="Delay" optionsMs={DELAYS_MS} value={values.delayMs} onChange={(delayMs) => updateValues({ delayMs })} />
        <DurationSelect label="Duration" optionsMs={DURATIONS_MS} value={values.forMs} onChange={(forMs) => updateValues({ forMs })} />
      </div>
      {availableFaults(values).map(([group, faults]) => (
        <div key={group}>
          <h3>{group}</h3>
          <ul class="offers">
            {faults.map((fault) => (
              <FaultButton key={fault.kind} fault={fault} />
            ))}
          </ul>
        </div>
      ))}
    </section>
  );
}

interface DurationSelectProps {
  readonly label: string;
  readonly optionsMs: readonly number[];
  readonly value: number;
  readonly onChange: (ms: number) => void;
}
const DurationSelect = ({ label, optionsMs, value, onChange }: DurationSelectProps) => (
  <label>
    {label}
    <select value={value} onChange={({ currentTarget }) => onChange(Number(currentTarget.value))}>
      {optionsMs.map((ms) => (
        <option key={ms} value={ms}>
          {ms === 0 ? "until healed" : formatShortDuration(ms)}
        </option>
      ))}
    </select>
  </label>
);

function FaultButton({ fault }: { readonly fault: ClientFault }) {
  const { kind, side, user, target, delayMs } = fault;
  const [isOpen, setOpen] = useState(false);
  const inject = async (isConfirmed: boolean): Promise<string> => {
    const { hits = 0 } = await sendFaultCommand({ act: "set", fault, onlyIfHarmless: !isConfirmed });
    // A fault that was only just injected has a hit if it affected watches that were already open.
    return `${user}: ${formatFault(fault)} ${hits > 0 ? "was applied to the client's open watches" : "is set"}`;
  };
  // A fault that kills the client's process cannot be injected from the browser, so its button reveals a command instead.
  const needsCommandLine = killsClient(kind);
  const triggersOnlyOnce = maxHits(fault) === 1;
  const tags = [target, delayMs !== undefined && formatShortDuration(delayMs), triggersOnlyOnce && "once"].filter(Boolean);
  // A fault's definition has one description for each API, and `finds` names the kinds of bugs that the fault is designed to expose.
  const { [side]: description, finds: bugsFound } = getFaultDefinition(kind);
  const label = (
    <>
      <span class="tags">
        <b>{needsCommandLine ? `${kind} …` : kind}</b>{" "}
        {tags.map((tag) => (
          <span key={tag} class="tag">
            {tag}
          </span>
        ))}
      </span>{" "}
      <span>{description}</span> <span class="faint">Finds: {bugsFound}</span>
    </>
  );
  return (
    <li class={isOpen ? "open" : ""}>
      {needsCommandLine ? (
        <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {label}
        </button>
      ) : (
        <ActButton act={inject}>{label}</ActButton>
      )}
      {isOpen && <KillCommand fault={fault} />}
    </li>
  );
}

function KillCommand({ fault }: { readonly fault: ClientFault }) {
  const dataDirFlags = clusterInfo.value === undefined ? [] : [`--data-dir=${clusterInfo.value.dataDir}`];
  return (
    <div>
      <p>The dashboard cannot kill a process. Run this command instead, and replace PID with your program's process ID:</p>
      <Command text={["trimast", "fault", ...toFaultCliArguments(fault, [...dataDirFlags, "--pid=PID"])].map(shellQuote).join(" ")} />
    </div>
  );
}
