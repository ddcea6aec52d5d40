import { useEffect, useState } from "preact/hooks";
import type { MasterActionName, MemberFrame, QuorumFrame } from "../../server/feed/index.js";
import { Icon } from "../parts/icon.jsx";
import { sendCommand } from "../parts/orders.js";
import { speedUpWriteProbe } from "./pulse.js";
import { roleOf } from "./ring.jsx";
import { addKillMarkToChart } from "./story.js";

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
  paused: { Process: [{ command: "resume", text: "Resume", tooltip: "SIGCONT", successText: "resumed" }] },
  down: {
    Process: [
      {
        command: "start",
        text: "Start",
        tooltip: "start the master, which then catches up on the writes that it missed",
        successText: "started",
      },
    ],
  },
};
const actionsWhileRunning = (peers: readonly string[]): ActionGroups => ({
  Process: [
    { command: "kill", text: "Kill", tooltip: "SIGKILL, as when a machine loses power", successText: "killed" },
    { command: "pause", text: "Pause", tooltip: "SIGSTOP: the process exists but does not respond", successText: "paused" },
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
      tooltip: "block all traffic to and from the other masters, but keep the connections open",
      successText: "cut off",
    },
    { command: "slow", text: "Slow down", tooltip: "delay the traffic to and from this master by 200 ms", successText: "slowed down" },
    ...peers.flatMap((to): Action[] => [
      {
        command: "cutLink",
        peer: to,
        text: `Cut ↔ ${to}`,
        tooltip: `block the traffic between this master and ${to}`,
        successText: `cut off from ${to}`,
      },
      {
        command: "cutOneWay",
        peer: to,
        text: `Cut → ${to}`,
        tooltip: `drop the traffic from this master to ${to}`,
        successText: `no longer reaches ${to}`,
      },
    ]),
  ],
  Machine: [
    { command: "slowDisk", text: "Slow disk", tooltip: "each sync takes 200 ms longer", successText: "has a slow disk" },
    {
      command: "hangDisk",
      text: "Hang disk",
      tooltip: "block disk writes and syncs until the fault is removed",
      successText: "has a hanging disk",
    },
    { command: "jumpClock", text: "Clock +5 min", tooltip: "move this master's wall clock ahead", successText: "is 5 minutes ahead" },
  ],
});
const QUORUM_BREAKING_ACTIONS: readonly MasterActionName[] = ["kill", "pause", "cut", "cutLink", "cutOneWay", "hangDisk"];
const BUTTON_CLASSES: Readonly<Partial<Record<MasterActionName, string>>> = { kill: "danger", start: "main", resume: "main" };

interface ActionResult {
  readonly text: string;
  /** The CSS class that colors the text. */
  readonly tone: string;
  /** The command that was sent. It is set only if the command succeeded. */
  readonly command?: MasterActionName;
}
const NO_RESULT: ActionResult = { text: "", tone: "" };
/** The state in which an action leaves the master. All other actions leave it "running". */
const STATE_AFTER: Readonly<Partial<Record<MasterActionName, MemberFrame["state"]>>> = { kill: "down", pause: "paused", restart: "down" };

/**
 * Whether the master's state no longer matches the last action. "unreachable" does not count, because a master is
 * briefly unreachable on its way to any state.
 */
const isOutdated = ({ command }: ActionResult, state: MemberFrame["state"]): boolean =>
  command !== undefined && state !== "unreachable" && state !== (STATE_AFTER[command] ?? "running");

interface MasterActionsProps {
  /** The latest status update from the server, which covers all masters. */
  readonly frame: QuorumFrame;
  /** The status of the selected master. */
  readonly member: MemberFrame;
  /** Keeps this master selected. Otherwise the card follows the leader. */
  readonly pinSelection: () => void;
}

/** Shows the actions for the selected master. An action that would stop all writes needs a second click to confirm. */
export function MasterActions({ frame, member, pinSelection }: MasterActionsProps) {
  const { name, state, isElsewhere: runsOnAnotherMachine } = member;
  const stoppedActions = ACTIONS_WHILE_STOPPED[state];
  const peers = frame.members.filter((m) => m.name !== name && m.state !== "removed").map((m) => m.name);
  const [awaitingConfirmation, setAwaitingConfirmation] = useState<string>();
  const [result, setResult] = useState(NO_RESULT);
  // Clear the last action's message if something else, such as the CLI, has since changed the master's state.
  useEffect(() => setResult((last) => (isOutdated(last, state) ? NO_RESULT : last)), [state]);
  const runAction = async (action: Action): Promise<void> => {
    pinSelection();
    const toleratedFailures = frame.canLose;
    const wouldLoseQuorum = toleratedFailures === 0 && frame.leader !== null && QUORUM_BREAKING_ACTIONS.includes(action.command);
    if (wouldLoseQuorum && awaitingConfirmation !== action.text) {
      setAwaitingConfirmation(action.text);
      return setResult({
        text: `The quorum cannot tolerate another failure, so this stops all writes. Press "${action.text}" again to confirm.`,
        tone: "warn",
      });
    }
    setAwaitingConfirmation(undefined);
    setResult({ text: "…", tone: "faint" });
    // Measure write latency more often, so that the page's chart shows the effect in detail.
    speedUpWriteProbe();
    const atMs = Date.now();
    try {
      await sendCommand(`masters/${name}`, action.command, action.peer);
      if (action.command === "kill") addKillMarkToChart(name, atMs);
      setResult({ text: `${name} ${action.successText}`, tone: "", command: action.command });
    } catch (error) {
      setResult({ text: (error as Error).message, tone: "bad" });
    }
  };
  return (
    <section class="acts" aria-label={`What can be done to ${name}`}>
      <header>
        <h2>
          {name} <span class="faint">{roleOf(member)}</span>
        </h2>
        <p role="status" class={result.tone}>
          {result.text}
        </p>
      </header>
      {runsOnAnotherMachine ? (
        <p>
          This master runs on another machine. Run <code>trimast status</code> to see its state.
        </p>
      ) : (
        Object.entries({ ...actionsWhileRunning(peers), ...stoppedActions }).map(([group, actions]) => (
          <div key={group} class="group">
            <span class="faint">{group}</span>
            <div class="buttons">
              {actions.map((action) => (
                <button
                  key={action.text}
                  type="button"
                  class={BUTTON_CLASSES[action.command]}
                  title={action.tooltip}
                  disabled={stoppedActions !== undefined && !(group in stoppedActions)}
                  onClick={() => void runAction(action)}
                >
                  {action.command === "kill" && <Icon name="fault" />}
                  {action.text}
                </button>
              ))}
            </div>
          </div>
        ))
      )}
    </section>
  );
}
