import type { Bytes, Random } from "../../base/index.ts";
import type { Link, LinkHandlers, Net } from "../index.ts";
import type { SimClock } from "./schedule.ts";

/** The simulator's `Schedule` fits this. For a network without latency, so does anything that runs events in order. */
interface Schedule {
  readonly nowMs: number;
  at(atMs: number, run: () => void): unknown;
  after(delayMs: number, run: () => void): unknown;
}
type HostClock = Pick<SimClock, "deliver"> & { readonly paused?: boolean };

/** Real links are pinged this often. */
const PING_MS = 1_000;

export interface SimNetOptions {
  readonly schedule: Schedule;
  readonly random: Random;
  readonly latencyMs: { readonly min: number; readonly max: number };
  /** As on a real link, a larger frame breaks the link, and a full queue refuses frames. There are no limits by default. */
  readonly limits?: { readonly frameBytesMax: number; readonly linkQueueBytesMax: number };
  /** As on a real link, the side that dialled closes it after its pings have been unanswered for this long. By default it stays open. */
  readonly silenceMs?: number;
}

/** The properties of the path from one host to another, which all their connections share. */
export interface LinkShape {
  /** This delay is added to the network's latency. */
  readonly delayMs?: number;
  readonly bytesPerMs?: number;
}

interface Host {
  readonly name: string;
  readonly clock: HostClock;
  readonly listeners: Map<string, (link: Link) => LinkHandlers>;
  readonly links: Set<SimLink>;
  alive: boolean;
}

/** A simulated network of hosts: latency, bandwidth, ordered frames on each link, one-way packet loss, closing connections, dying processes. */
export class SimNet {
  readonly #options: SimNetOptions;
  readonly #hosts = new Map<string, Host>();
  readonly #owners = new Map<string, Host>();
  /** "a>b": frames from a to b are lost, and so are pings and new connections between the two. */
  readonly #holes = new Set<string>();
  readonly #shapes = new Map<string, LinkShape & { busyUntilMs: number }>();
  readonly #bytesTo = new Map<string, number>();

  constructor(options: SimNetOptions) {
    this.#options = options;
  }

  /** Pings are not sent as frames: one is answered unless the path is broken or the peer is paused. */
  #keepPinging(link: SimLink, unansweredMs = 0): void {
    const { silenceMs } = this.#options;
    if (silenceMs === undefined) return;
    this.schedule.after(PING_MS, () =>
      link.owner.clock.deliver(() => {
        if (link.closed) return;
        const [here, there] = [link.owner, link.other.owner];
        const isSilent = there.clock.paused || this.isHole(here.name, there.name) || this.isHole(there.name, here.name);
        if (isSilent && unansweredMs >= silenceMs) link.close();
        else this.#keepPinging(link, isSilent ? unansweredMs + PING_MS : 0);
      }),
    );
  }

  /** The network for the process `name`; an earlier process of that name is killed. */
  host(name: string, clock: HostClock): Net {
    this.kill(name);
    const host: Host = { name, clock, listeners: new Map(), links: new Set(), alive: true };
    this.#hosts.set(name, host);
    return {
      dial: (address, handlers) => this.#dial(host, address, handlers),
      listen: async (address, accept) => {
        if (!host.alive) return { close: async () => {} };
        host.listeners.set(address, accept);
        this.#owners.set(address, host);
        return { close: async () => void host.listeners.delete(address) };
      },
    };
  }

  /** Kills the process: the other ends of its connections close after a latency. */
  kill(name: string): void {
    const host = this.#hosts.get(name);
    if (!host?.alive) return;
    host.alive = false;
    for (const link of [...host.links]) link.break("peer died");
  }

  setHole(from: string, to: string, hole: boolean): void {
    if (hole) this.#holes.add(`${from}>${to}`);
    else this.#holes.delete(`${from}>${to}`);
  }
  /** Passing undefined restores the default for this path. */
  shape(from: string, to: string, shape: LinkShape | undefined): void {
    if (shape === undefined) this.#shapes.delete(`${from}>${to}`);
    else this.#shapes.set(`${from}>${to}`, { ...shape, busyUntilMs: 0 });
  }
  heal(): void {
    this.#holes.clear();
    this.#shapes.clear();
  }
  bytesSentTo(name: string): number {
    return this.#bytesTo.get(name) ?? 0;
  }
  /** Closes every connection between two hosts. */
  cut(a: string, b: string): void {
    for (const link of [...(this.#hosts.get(a)?.links ?? [])]) if (link.other.owner.name === b) link.break("connection reset");
  }

  isHole(from: string, to: string): boolean {
    return this.#holes.has(`${from}>${to}`);
  }
  /** Returns when a frame that is sent now arrives, or why it is refused. */
  carry(from: string, to: string, bytes: number): number | "full" | "tooLarge" {
    const { schedule, limits } = this.#options;
    const shape = this.#shapes.size === 0 ? undefined : this.#shapes.get(`${from}>${to}`);
    let leavesMs = schedule.nowMs;
    if (limits !== undefined && bytes > limits.frameBytesMax) return "tooLarge";
    if (shape?.bytesPerMs !== undefined) {
      if (limits !== undefined && (shape.busyUntilMs - leavesMs) * shape.bytesPerMs > limits.linkQueueBytesMax) return "full";
      leavesMs = Math.max(leavesMs, shape.busyUntilMs) + bytes / shape.bytesPerMs;
      shape.busyUntilMs = leavesMs;
    }
    this.#bytesTo.set(to, this.bytesSentTo(to) + bytes);
    return leavesMs + this.latency() + (shape?.delayMs ?? 0);
  }
  /** Returns the delay of one step in opening a connection. */
  delay(from: string, to: string): number {
    return this.latency() + (this.#shapes.get(`${from}>${to}`)?.delayMs ?? 0);
  }
  latency(): number {
    const { min, max } = this.#options.latencyMs;
    return min + (this.#options.random.below(1_000) / 1_000) * (max - min);
  }
  get schedule(): Schedule {
    return this.#options.schedule;
  }

  #dial(from: Host, address: string, handlers: LinkHandlers): Link {
    const target = this.#owners.get(address);
    const near = new SimLink(this, from);
    const far = new SimLink(this, target ?? from);
    near.other = far;
    far.other = near;
    near.handlers = handlers;
    from.links.add(near);
    this.schedule.after(this.delay(from.name, far.owner.name), () => {
      if (near.closed) return;
      const accept = target?.alive ? target.listeners.get(address) : undefined;
      if (!target || !accept || this.isHole(from.name, target.name) || this.isHole(target.name, from.name)) {
        if (!accept) near.closeLocally("connection refused");
        return;
      }
      target.links.add(far);
      target.clock.deliver(() => {
        if (far.closed) return;
        far.accepted(accept(far));
        near.openLater();
        this.#keepPinging(near);
      });
    });
    return near;
  }
}

class SimLink implements Link {
  readonly #net: SimNet;
  readonly owner: Host;
  other: SimLink = this;
  handlers: LinkHandlers | undefined;
  closed = false;
  /** Keeps frames in order, whatever their latencies are. */
  #lastArrivalMs = 0;
  #early: Bytes[] = [];
  readonly copiesFrames = true;

  constructor(net: SimNet, owner: Host) {
    this.#net = net;
    this.owner = owner;
  }

  send(frame: Bytes): "sent" | "full" | "closed" {
    if (this.closed) return "closed";
    const copy = Uint8Array.from(frame);
    if (this.#net.isHole(this.owner.name, this.other.owner.name)) return "sent";
    const arrival = this.#net.carry(this.owner.name, this.other.owner.name, frame.length);
    if (arrival === "full") return arrival;
    if (arrival === "tooLarge") {
      this.break("the frame is too large");
      return "sent";
    }
    const at = Math.max(arrival, this.other.#lastArrivalMs);
    this.other.#lastArrivalMs = at;
    this.#net.schedule.at(at, () => this.other.receive(copy));
    return "sent";
  }

  close(): void {
    this.break("closed by the other side");
    this.closeLocally("closed here");
  }

  /** Closes the other side after a latency. */
  break(reason: string): void {
    const at = Math.max(this.#net.schedule.nowMs + this.#net.latency(), this.other.#lastArrivalMs);
    this.#net.schedule.at(at, () => this.other.closeLocally(reason));
    if (!this.owner.alive) {
      this.closed = true;
      this.owner.links.delete(this);
    } else if (reason !== "closed by the other side") this.#net.schedule.after(this.#net.latency(), () => this.closeLocally(reason));
  }

  receive(frame: Bytes): void {
    this.owner.clock.deliver(() => {
      if (this.closed) return;
      if (this.handlers) this.handlers.onFrame(frame);
      else this.#early.push(frame);
    });
  }

  closeLocally(reason: string): void {
    if (this.closed) return;
    this.closed = true;
    this.owner.links.delete(this);
    this.owner.clock.deliver(() => this.handlers?.onClose(reason));
  }

  accepted(handlers: LinkHandlers): void {
    this.handlers = handlers;
    for (const frame of this.#early.splice(0)) handlers.onFrame(frame);
  }

  openLater(): void {
    this.#net.schedule.after(this.#net.delay(this.other.owner.name, this.owner.name), () =>
      this.owner.clock.deliver(() => (this.closed ? undefined : this.handlers?.onOpen?.())),
    );
  }
}
