import type { MemberId } from "../../../../lib/base/index.ts";
import { nextBackoffMs } from "../../../../lib/base/index.ts";
import type { Timer } from "../../../../lib/host/index.ts";
import { CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Peers } from "../../peer/index.ts";
import type { AskLeaderPort } from "../peer-calls.ts";

/** The leader may notice a death a moment after this member does, so the first questions follow each other quickly. */
const ASK_AGAIN_MS_MIN = 10;
const ASK_AGAIN_MS_MAX = 500;

interface AbsentPeersPort extends AskLeaderPort {
  readonly peers: Pick<Peers, "call" | "views">;
  onLink(run: () => void): { stop(): void };
}

/**
 * Tracks the peers to which neither this member nor the leader has a link. A closed link alone proves nothing, because the network between
 * two followers can fail while both keep working. A peer that the leader cannot reach completes no write, whether or not it is alive.
 */
export class AbsentPeers {
  readonly #member: AbsentPeersPort;
  readonly #onChange: () => void;
  readonly #subscriptions: readonly { stop(): void }[];
  #ids: readonly MemberId[] = [];
  #timer: Timer | undefined;
  /** Counts the changes of links and leaders, so that a response to a request from before the last change is ignored. */
  #epoch = 0;

  constructor(member: AbsentPeersPort, onChange: () => void) {
    this.#member = member;
    this.#onChange = onChange;
    this.#subscriptions = [member.onLink(() => this.#restart()), member.observe(() => this.#restart())];
    this.#restart();
  }

  get ids(): readonly MemberId[] {
    return this.#ids;
  }

  stop(): void {
    this.#epoch++;
    this.#timer?.cancel();
    for (const subscription of this.#subscriptions) subscription.stop();
  }

  #restart(): void {
    this.#timer?.cancel();
    this.#set([]);
    void this.#check(++this.#epoch, ASK_AGAIN_MS_MIN);
  }

  async #check(epoch: number, againMs: number): Promise<void> {
    const member = this.#member;
    const unlinked = member.peers.views().flatMap(({ id, up }) => (up ? [] : [id]));
    const confirmed = await Promise.all(unlinked.map((id) => this.#isConfirmed(id)));
    if (epoch !== this.#epoch || member.stopped) return;
    this.#set(unlinked.filter((_, i) => confirmed[i]));
    if (unlinked.length === 0 || member.isLeader) return;
    this.#timer = member.parts.host.clock.after(againMs, () => void this.#check(epoch, nextBackoffMs(againMs, againMs, ASK_AGAIN_MS_MAX)));
  }

  async #isConfirmed(id: MemberId): Promise<boolean> {
    const { isLeader, status, peers } = this.#member;
    if (isLeader) return true;
    const answer = await peers.call(status.leader, { kind: CallKind.CONFIRM_ABSENT, id });
    return answer !== "unreachable" && answer.error === "";
  }

  #set(ids: readonly MemberId[]): void {
    if (ids.join() === this.#ids.join()) return;
    this.#ids = ids;
    this.#onChange();
  }
}
