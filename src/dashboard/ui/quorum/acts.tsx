import { useEffect, useState } from "preact/hooks";
import type { MasterActionName, MemberFrame, QuorumFrame } from "../../server/feed/index.js";
import { Icon } from "../parts/icon.jsx";
import { sendCommand } from "../parts/orders.js";
import { speedUpWriteProbe } from "./pulse.js";
import { roleOf } from "./ring.jsx";
import { addKillMarkToChart } from "./story.js";

// The dashboard's card with the buttons that disrupt or restore one master (control-plane process), to show how the
// quorum reacts.

/** Describes one button. */
interface Action {
  /** The command that the button sends to the server, such as "kill". */
  readonly act: MasterActionName;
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
  paused: { Process: [{ act: "resume", text: "Resume", tooltip: "SIGCONT", successText: "resumed" }] },
  down: { Process: [{ act: "start", text: "Start", tooltip: "it catches up with what it missed", successText: "started" }] },
};
const actionsWhileRunning = (peers: readonly string[]): ActionGroups => ({
  Process: [
    { act: "kill", text: "Kill", tooltip: "SIGKILL, as when a machine loses power", successText: "killed" },
    { act: "pause", text: "Pause", tooltip: "SIGSTOP: the process exists but does not respond", successText: "paused" },
    { act: "restart", text: "Restart", tooltip: "leadership is handed over first", successText: "is being restarted" },
  ],
  Network: [
    { act: "cut", text: "Cut off", tooltip: "connections to the others stay open, nothing passes", successText: "cut off" },
    { act: "slow", text: "Slow down", tooltip: "everything to and from it comes 200 ms late", successText: "slowed down" },
    ...peers.flatMap((to): Action[] => [
      { act: "cutLink", peer: to, text: `Cut ↔ ${to}`, tooltip: `nothing passes between it and ${to}`, successText: `cut off from ${to}` },
      {
        act: "cutOneWay",
        peer: to,
        text: `Cut → ${to}`,
        tooltip: `what it sends to ${to} is lost`,
        successText: `no longer reaches ${to}`,
      },
    ]),
  ],
  Machine: [
    { act: "slowDisk", text: "Slow disk", tooltip: "each sync takes 200 ms longer", successText: "has a slow disk" },
    { act: "hangDisk", text: "Hang disk", tooltip: "writes and syncs wait until it is healed", successText: "has a hanging disk" },
    { act: "jumpClock", text: "Clock +5 min", tooltip: "its wall clock jumps ahead", successText: "is 5 minutes ahead" },
  ],
});
const QUORUM_BREAKING_ACTIONS: readonly MasterActionName[] = ["kill", "pause", "cut", "cutLink", "cutOneWay", "hangDisk"];
const BUTTON_CLASSES: Readonly<Partial<Record<MasterActionName, string>>> = { kill: "danger", start: "main", resume: "main" };

interface ActionResult {
  readonly text: string;
  /** The CSS class that colors the text. */
  readonly tone: string;
  /** The action that has succeeded. */
  readonly act?: MasterActionName;
}
const NO_RESULT: ActionResult = { text: "", tone: "" };
/** The state in which an action leaves the master. All other actions leave it "running". */
const STATE_AFTER: Readonly<Partial<Record<MasterActionName, MemberFrame["state"]>>> = { kill: "down", pause: "paused", restart: "down" };

/**
 * Whether the master's state no longer matches the last action. "unreachable" does not count, because a master is
 * briefly unreachable on its way to any state.
 */
const isOutdated = ({ act }: ActionResult, state: MemberFrame["state"]): boolean =>
  act !== undefined && state !== "unreachable" && state !== (STATE_AFTER[act] ?? "running");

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
  const { name, state, isElsewhere: isRemote } = member;
  const stoppedActions = ACTIONS_WHILE_STOPPED[state];
  const peers = frame.members.filter((m) => m.name !== name && m.state !== "removed").map((m) => m.name);
  const [awaitingConfirmation, setAwaitingConfirmation] = useState<string>();
  const [result, setResult] = useState(NO_RESULT);
  // The master may be started or killed from elsewhere.
  useEffect(() => setResult((last) => (isOutdated(last, state) ? NO_RESULT : last)), [state]);
  const runAction = async (action: Action): Promise<void> => {
    pinSelection();
    // `canLose` is the number of further master failures that the quorum can tolerate.
    const wouldLoseQuorum = frame.canLose === 0 && frame.leader !== null && QUORUM_BREAKING_ACTIONS.includes(action.act);
    if (wouldLoseQuorum && awaitingConfirmation !== action.text) {
      setAwaitingConfirmation(action.text);
      return setResult({ text: `No other master may fail: this stops all writes. Press "${action.text}" again to do it.`, tone: "warn" });
    }
    setAwaitingConfirmation(undefined);
    setResult({ text: "…", tone: "faint" });
    // Measure write latency more often, so that the page's chart shows the effect in detail.
    speedUpWriteProbe();
    const atMs = Date.now();
    try {
      await sendCommand(`masters/${name}`, action.act, action.peer);
      if (action.act === "kill") addKillMarkToChart(name, atMs);
      setResult({ text: `${name} ${action.successText}`, tone: "", act: action.act });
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
      {isRemote ? (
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
                  class={BUTTON_CLASSES[action.act]}
                  title={action.tooltip}
                  disabled={stoppedActions !== undefined && !(group in stoppedActions)}
                  onClick={() => void runAction(action)}
                >
                  {action.act === "kill" && <Icon name="fault" />}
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
