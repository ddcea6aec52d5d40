import { useEffect, useState } from "preact/hooks";
import type { Act, MemberFrame, QuorumFrame } from "../../server/feed/index.js";
import { Icon } from "../parts/icon.jsx";
import { order } from "../parts/orders.js";
import { lookClosely } from "./pulse.js";
import { roleOf } from "./ring.jsx";
import { markKill } from "./story.js";

interface Offer {
  readonly act: Act;
  readonly text: string;
  readonly about: string;
  /** This text is shown after the master's name when the action has completed. */
  readonly done: string;
  readonly peer?: string;
}
type Offers = Readonly<Record<string, readonly Offer[]>>;

/** Lists the actions for a stopped master. The other groups keep their space, so that the card does not jump. */
const STOPPED: Readonly<Record<string, Offers>> = {
  paused: { Process: [{ act: "resume", text: "Resume", about: "SIGCONT", done: "resumed" }] },
  down: { Process: [{ act: "start", text: "Start", about: "it catches up with what it missed", done: "started" }] },
};
const offersWhileRunning = (peers: readonly string[]): Offers => ({
  Process: [
    { act: "kill", text: "Kill", about: "SIGKILL, as when a machine loses power", done: "killed" },
    { act: "pause", text: "Pause", about: "SIGSTOP: it is there and says nothing", done: "paused" },
    { act: "restart", text: "Restart", about: "leadership is handed over first", done: "is being restarted" },
  ],
  Network: [
    { act: "cut", text: "Cut off", about: "connections to the others stay open, nothing passes", done: "cut off" },
    { act: "slow", text: "Slow down", about: "everything to and from it comes 200 ms late", done: "slowed down" },
    ...peers.flatMap((to): Offer[] => [
      { act: "cutLink", peer: to, text: `Cut ↔ ${to}`, about: `nothing passes between it and ${to}`, done: `cut off from ${to}` },
      { act: "cutOneWay", peer: to, text: `Cut → ${to}`, about: `what it sends to ${to} is lost`, done: `no longer reaches ${to}` },
    ]),
  ],
  Machine: [
    { act: "slowDisk", text: "Slow disk", about: "each sync takes 200 ms longer", done: "has a slow disk" },
    { act: "hangDisk", text: "Hang disk", about: "writes and syncs wait until it is healed", done: "has a hanging disk" },
    { act: "jumpClock", text: "Clock +5 min", about: "its wall clock jumps ahead", done: "is 5 minutes ahead" },
  ],
});
const STOP_WRITES: readonly Act[] = ["kill", "pause", "cut", "cutLink", "cutOneWay", "hangDisk"];
const LOOKS: Readonly<Partial<Record<Act, string>>> = { kill: "danger", start: "main", resume: "main" };

interface Report {
  readonly text: string;
  readonly tone: string;
  /** The act that has succeeded. */
  readonly act?: Act;
}
const NO_REPORT: Report = { text: "", tone: "" };
const STATE_AFTER: Readonly<Partial<Record<Act, MemberFrame["state"]>>> = { kill: "down", pause: "paused", restart: "down" };
/** "unreachable" does not outdate a report, because a master is briefly unreachable on its way to any state. */
const isOutdated = ({ act }: Report, state: MemberFrame["state"]): boolean =>
  act !== undefined && state !== "unreachable" && state !== (STATE_AFTER[act] ?? "running");

interface ActsProps {
  readonly frame: QuorumFrame;
  readonly member: MemberFrame;
  /** Keeps this master selected. Otherwise the card follows the leader. */
  readonly keep: () => void;
}

/** What can be done to the chosen master. Where it would stop all writes, it asks first. */
export function Acts({ frame, member, keep }: ActsProps) {
  const { name, state, isElsewhere } = member;
  const stopped = STOPPED[state];
  const peers = frame.members.filter((m) => m.name !== name && m.state !== "removed").map((m) => m.name);
  const [asked, setAsked] = useState<string>();
  const [report, setReport] = useState(NO_REPORT);
  // The master may be started or killed from elsewhere.
  useEffect(() => setReport((last) => (isOutdated(last, state) ? NO_REPORT : last)), [state]);
  const act = async (offer: Offer): Promise<void> => {
    keep();
    if (frame.canLose === 0 && frame.leader !== null && STOP_WRITES.includes(offer.act) && asked !== offer.text) {
      setAsked(offer.text);
      return setReport({ text: `No other master may fail: this stops all writes. Press "${offer.text}" again to do it.`, tone: "warn" });
    }
    setAsked(undefined);
    setReport({ text: "…", tone: "faint" });
    lookClosely();
    const atMs = Date.now();
    try {
      await order(`masters/${name}`, offer.act, offer.peer);
      if (offer.act === "kill") markKill(name, atMs);
      setReport({ text: `${name} ${offer.done}`, tone: "", act: offer.act });
    } catch (error) {
      setReport({ text: (error as Error).message, tone: "bad" });
    }
  };
  return (
    <section class="acts" aria-label={`What can be done to ${name}`}>
      <header>
        <h2>
          {name} <span class="faint">{roleOf(member)}</span>
        </h2>
        <p role="status" class={report.tone}>
          {report.text}
        </p>
      </header>
      {isElsewhere ? (
        <p>
          It runs on another machine. <code>trimast status</code> asks it for its state.
        </p>
      ) : (
        Object.entries({ ...offersWhileRunning(peers), ...stopped }).map(([group, offers]) => (
          <div key={group} class="group">
            <span class="faint">{group}</span>
            <div class="buttons">
              {offers.map((offer) => (
                <button
                  key={offer.text}
                  type="button"
                  class={LOOKS[offer.act]}
                  title={offer.about}
                  disabled={stopped !== undefined && !(group in stopped)}
                  onClick={() => void act(offer)}
                >
                  {offer.act === "kill" && <Icon name="fault" />}
                  {offer.text}
                </button>
              ))}
            </div>
          </div>
        ))
      )}
    </section>
  );
}
