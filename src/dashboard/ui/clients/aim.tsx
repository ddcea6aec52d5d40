import { useState } from "preact/hooks";
import type { ClientView } from "../../../faults/conduct/index.js";
import { type ClientFault, durationText, faultText, killsClient, rowOf, type Side, timesOf } from "../../../faults/table/index.js";
import { faultArguments } from "../../server/feed/index.js";
import { Command } from "../parts/copy.jsx";
import { say } from "../parts/notices.jsx";
import { orderFault } from "../parts/orders.js";
import { quoted } from "../parts/text.js";
import { about } from "../shell/about.js";
import { SIDE_NAMES } from "./client.jsx";
import { type Choice, offersFor } from "./offers.js";

const DELAYS_MS = [100, 500, 1_000, 3_000, 10_000, 30_000, 120_000];
const DURATIONS_MS = [0, 5_000, 10_000, 30_000, 60_000, 600_000];
const ADMIN = "kubernetes-admin";
const BOTH_SIDES: readonly Side[] = ["api", "store"];

/** Shows a button for each fault that can be aimed at this client. */
export function Aim({ client }: { readonly client: ClientView }) {
  const sides = client.sides.length > 0 ? client.sides : BOTH_SIDES;
  const [chosen, choose] = useState<Choice>({ user: client.user, side: "api", target: "", delayMs: 3_000, forMs: 0 });
  const choice = { ...chosen, side: sides.includes(chosen.side) ? chosen.side : (sides[0] ?? "api") };
  const change = (part: Partial<Choice>): void => choose({ ...choice, ...part });
  const watched = new Set(client.watches.filter(({ side }) => side === choice.side).map(({ resource }) => resource));
  return (
    <section class="aim" aria-label="Aim a fault">
      <h2>Aim a fault at {client.user}</h2>
      {client.user === ADMIN && (
        <p class="warn">The dashboard and hollow nodes are this user too, and meet its faults. Give your program a user of its own.</p>
      )}
      <div class="choice">
        {sides.length > 1 && (
          <label>
            In the
            <select value={choice.side} onChange={({ currentTarget }) => change({ side: currentTarget.value as Side, target: "" })}>
              {sides.map((side) => (
                <option key={side} value={side}>
                  {SIDE_NAMES[side]}
                </option>
              ))}
            </select>
          </label>
        )}
        <label>
          {choice.side === "api" ? "Resource" : "Key prefix"}
          <input
            list="watched"
            placeholder={choice.side === "api" ? "all, or deployments.apps" : "all, or /app/"}
            value={choice.target}
            onInput={({ currentTarget }) => change({ target: currentTarget.value.trim() })}
          />
        </label>
        <datalist id="watched">
          {[...watched].map((resource) => (
            <option key={resource} value={resource} />
          ))}
        </datalist>
        <Times label="Delay" all={DELAYS_MS} value={choice.delayMs} choose={(delayMs) => change({ delayMs })} />
        <Times label="Duration" all={DURATIONS_MS} value={choice.forMs} choose={(forMs) => change({ forMs })} />
      </div>
      {offersFor(choice).map(([group, faults]) => (
        <div key={group}>
          <h3>{group}</h3>
          <ul class="offers">
            {faults.map((fault) => (
              <Offer key={fault.kind} fault={fault} />
            ))}
          </ul>
        </div>
      ))}
    </section>
  );
}

interface TimesProps {
  readonly label: string;
  readonly all: readonly number[];
  readonly value: number;
  readonly choose: (ms: number) => void;
}
const Times = ({ label, all, value, choose }: TimesProps) => (
  <label>
    {label}
    <select value={value} onChange={({ currentTarget }) => choose(Number(currentTarget.value))}>
      {all.map((ms) => (
        <option key={ms} value={ms}>
          {ms === 0 ? "until healed" : durationText(ms)}
        </option>
      ))}
    </select>
  </label>
);

function Offer({ fault }: { readonly fault: ClientFault }) {
  const { kind, side, user, target, delayMs } = fault;
  const [isOpen, setOpen] = useState(false);
  const set = (): void =>
    void orderFault({ act: "set", fault }).then(
      ({ hits = 0 }) => say(`${user}: ${faultText(fault)} ${hits > 0 ? "has hit its open watches" : "is set"}`),
      (error: Error) => say(error.message, "bad"),
    );
  const isByCommand = killsClient(kind);
  const tags = [target, delayMs !== undefined && durationText(delayMs), timesOf(fault) === 1 && "once"].filter(Boolean);
  return (
    <li class={isOpen ? "open" : ""}>
      <button type="button" aria-expanded={isByCommand ? isOpen : undefined} onClick={isByCommand ? () => setOpen(!isOpen) : set}>
        <span class="tags">
          <b>{isByCommand ? `${kind} …` : kind}</b>{" "}
          {tags.map((tag) => (
            <span key={tag} class="tag">
              {tag}
            </span>
          ))}
        </span>{" "}
        <span>{rowOf(kind)[side]}</span> <span class="faint">Finds: {rowOf(kind).finds}</span>
      </button>
      {isOpen && <KillCommand fault={fault} />}
    </li>
  );
}

function KillCommand({ fault }: { readonly fault: ClientFault }) {
  const place = about.value === undefined ? [] : [`--data-dir=${about.value.dataDir}`];
  return (
    <div>
      <p>Only the command line may signal a process. Put your program's process ID in place of PID:</p>
      <Command text={["trimast", "fault", ...faultArguments(fault, [...place, "--pid=PID"])].map(quoted).join(" ")} />
    </div>
  );
}
