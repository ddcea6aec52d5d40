import { VERBS } from "../../../faults/table/index.ts";
import type { MasterActionName, MemberFrame, QuorumFrame } from "../../server/feed/index.ts";
import { ActButton } from "../parts/act-button.tsx";
import { Icon } from "../parts/icon.tsx";
import { sendCommand } from "../parts/orders.ts";
import { speedUpWriteProbe } from "./pulse.ts";
import { roleOf } from "./ring.tsx";
import { addKillMarkToChart } from "./story.ts";

// The dashboard's card with the buttons that disrupt or restore one master (control-plane process), to show how the
// quorum reacts. The server streams the cluster's status to the page, and each status update is called a frame.

/** Describes one button. */
interface Action {
  /** The command that the button sends to the server, such as "kill". */
  readonly command: MasterActionName;
  readonly text: string;
  readonly tooltip: string;
  /** This text is shown after the master's name when the action has completed. */
  readonly successText: string;
  /** The other master, for an action that cuts the link between two. */
  readonly peer?: string;
}
type ActionGroups = Readonly<Record<string, readonly Action[]>>;

/**
 * The process actions for a master that is paused or down. The other groups stay visible but disabled, so that the
 * layout does not shift.
 */
const ACTIONS_WHILE_STOPPED: Readonly<Record<string, ActionGroups>> = {
  paused: { Process: [{ command: "resume", text: "Resume", tooltip: "SIGCONT", successText: "was resumed" }] },
  down: {
    Process: [
      {
        command: "start",
        text: "Start",
        tooltip: "start the master, which then catches up on the writes that it missed",
        successText: "was started",
      },
    ],
  },
};
const actionsWhileRunning = (peers: readonly string[]): ActionGroups => ({
  Process: [
    { command: "kill", text: "Kill", tooltip: VERBS.kill.master, successText: "was killed" },
    { command: "pause", text: "Pause", tooltip: VERBS.pause.master, successText: "was paused" },
    {
      command: "restart",
      text: "Restart",
      tooltip: "restart the master; a leader first transfers its leadership",
      successText: "is being restarted",
    },
  ],
  Network: [
    {
      command: "cut",
      text: "Cut off",
      tooltip: VERBS.cut.master,
      successText: "was cut off",
    },
    { command: "slow", text: "Slow down", tooltip: `${VERBS.slow.master} by 200 ms`, successText: "was slowed down" },
    ...peers.flatMap((to): Action[] => [
      {
        command: "cutLink",
        peer: to,
        text: `Cut ↔ ${to}`,
        tooltip: `block the traffic between this master and ${to}`,
        successText: `was cut off from ${to}`,
      },
      {
        command: "cutOneWay",
        peer: to,
        text: `Cut → ${to}`,
        tooltip: `drop the traffic from this master to ${to}`,
        successText: `was kept from reaching ${to}`,
      },
    ]),
  ],
  Machine: [
    { command: "slowDisk", text: "Slow disk", tooltip: "each sync takes 200 ms longer", successText: "was given a slow disk" },
    {
      command: "hangDisk",
      text: "Hang disk",
      tooltip: "block disk writes and syncs until the fault is removed",
      successText: "was given a hanging disk",
    },
    { command: "jumpClock", text: "Clock +5 min", tooltip: "move this master's wall clock ahead", successText: "was set 5 minutes ahead" },
  ],
});
const BUTTON_CLASSES: Readonly<Partial<Record<MasterActionName, string>>> = { kill: "danger", start: "main", resume: "main" };

interface MasterActionsProps {
  /** The latest status update from the server, which covers all masters. */
  readonly frame: QuorumFrame;
  /** The status of the selected master. */
  readonly member: MemberFrame;
  /** Keeps this master selected. Otherwise the card follows the leader. */
  readonly pinSelection: () => void;
}

/** Shows the actions for the selected master. An action that the server finds harmful needs a second click to confirm. */
export function MasterActions({ frame, member, pinSelection }: MasterActionsProps) {
  const { name, state, isElsewhere: runsOnAnotherMachine } = member;
  const stoppedActions = ACTIONS_WHILE_STOPPED[state];
  const peers = frame.members.filter((m) => m.name !== name && m.state !== "removed").map((m) => m.name);
  // A single master has no traffic with peers that a fault could affect.
  const groups = Object.entries({ ...actionsWhileRunning(peers), ...stoppedActions }).filter(
    ([group]) => group !== "Network" || peers.length > 0,
  );
  const runAction = async ({ command, peer, successText }: Action, isConfirmed: boolean): Promise<string> => {
    pinSelection();
    // Measure write latency more often, so that the page's chart shows the effect in detail.
    speedUpWriteProbe();
    const atMs = Date.now();
    await sendCommand(`masters/${name}`, command, { peer, onlyIfHarmless: !isConfirmed });
    if (command === "kill") addKillMarkToChart(name, atMs);
    return `${name} ${successText}`;
  };
  return (
    <section class="acts" aria-label={`What can be done to ${name}`}>
      <header>
        <h2>
          {name} <span class="faint">{roleOf(member)}</span>
        </h2>
      </header>
      {runsOnAnotherMachine ? (
        <p>
          This master runs on another machine. Run <code>trimast status</code> to see its state.
        </p>
      ) : (
        groups.map(([group, actions]) => (
          <div key={group} class="group">
            <span class="faint">{group}</span>
            <div class="buttons">
              {actions.map((action) => (
                <ActButton
                  key={action.text}
                  class={BUTTON_CLASSES[action.command]}
                  title={action.tooltip}
                  disabled={stoppedActions !== undefined && !(group in stoppedActions)}
                  postsTo={`/trimast/masters/${name}`}
                  act={(isConfirmed) => runAction(action, isConfirmed)}
                >
                  {action.command === "kill" && <Icon name="fault" />}
                  {action.text}
                </ActButton>
              ))}
            </div>
          </div>
        ))
      )}
    </section>
  );
}
