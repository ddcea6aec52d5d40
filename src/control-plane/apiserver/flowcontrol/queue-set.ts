import { Slots } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { Demand } from "./demand.ts";
import { SERVICE_MS } from "./limits.ts";

/** What a request costs. */
export interface Work {
  /** Until its answer. */
  readonly seats: number;
  /** For so long after its answer, while watchers are told of what it wrote. */
  readonly finalSeats: number;
  readonly lingerMs: number;
}
export const widthOf = ({ seats, finalSeats }: Work): number => Math.max(seats, finalSeats);
const totalOf = ({ seats, finalSeats, lingerMs }: Work): number => seats * SERVICE_MS + finalSeats * lingerMs;

/** A request that waits or runs. */
export interface Ticket {
  readonly work: Work;
  /** Called when a request that waited may run. */
  readonly run: () => void;
  /** undefined: it had to pass no queue. */
  queue?: Queue<Ticket>;
  /** When it came, in seat-milliseconds of its set. */
  arrival?: number;
  startedMs?: number;
  /** Among those that run. */
  slot?: number;
}
/** Requests of some flows, in their order. */
class Queue<T extends Ticket> {
  readonly waiting = new Set<T>();
  executing = 0;
  /** Seats and work of those that wait. */
  seatsWaiting = 0;
  workWaiting = 0;
  seatsInUse = 0;
  /** When its next request would start if every queue had its own, equally fast server. */
  next = 0;
  get isIdle(): boolean {
    return this.waiting.size === 0 && this.executing === 0;
  }
  get oldest(): T | undefined {
    for (const ticket of this.waiting) return ticket;
    return undefined;
  }
}

export interface Shape {
  /** 0: nothing waits, what has no seat is refused. */
  readonly queues: number;
  readonly lengthMax: number;
  /** Nothing is ever refused or held back. */
  readonly isExempt: boolean;
}
export type Entry = "runs" | "waits" | "queue-full" | "concurrency-limit";

/**
 * The queues of one level, and its seats. Which queue is next follows "Fair Queuing for Server Requests" (KEP-1040): the one whose oldest request would end
 * first if each queue had a server of its own. With a free seat and empty queues, a request passes in constant time.
 */
export class QueueSet<T extends Ticket = Ticket> {
  readonly #clock: Clock;
  readonly demand: Demand;
  #shape: Shape;
  /** Seats that it may use now. */
  #limit = 0;
  #queues: Queue<T>[] = [];
  readonly running = new Slots<T>();
  #robin = 0;
  #deals = 0;
  /** How far a server of each queue would have come, and when that was. */
  #progress = 0;
  #syncedMs: number;
  #active = 0;
  waiting = 0;
  seatsInUse = 0;
  seatsWaiting = 0;
  /** Called for requests that wait because the next one in turn needs more seats than are free. */
  onTooWide: (ticket: T) => void = () => {};

  constructor(clock: Clock, shape: Shape) {
    this.#clock = clock;
    this.#syncedMs = clock.monotonicMs();
    this.demand = new Demand(this.#syncedMs);
    this.#shape = shape;
    this.shape = shape;
  }
  set shape(shape: Shape) {
    this.#shape = shape;
    while (this.#queues.length < shape.queues) this.#queues.push(new Queue());
    this.#drop();
  }
  get limit(): number {
    return this.#limit;
  }
  set limit(seats: number) {
    this.#limit = seats;
    this.#dispatch(this.#sync());
  }
  get queues(): readonly Queue<T>[] {
    return this.#queues;
  }
  get executing(): number {
    return this.running.size;
  }
  get progress(): number {
    return this.#progress;
  }

  /** `hand`: queues of its flow. */
  enter(ticket: T, hand: readonly number[]): Entry {
    const now = this.#sync();
    const width = widthOf(ticket.work);
    if (this.#shape.queues === 0 || this.#shape.isExempt) {
      if (!this.#fits(width)) return "concurrency-limit";
      this.#start(ticket, undefined, now);
      return "runs";
    }
    const queue = this.#pick(hand);
    if (this.seatsInUse >= this.#limit && queue.waiting.size >= this.#shape.lengthMax) return "queue-full";
    if (queue.isIdle) {
      this.#active++;
      queue.next = this.#progress;
    }
    ticket.arrival = this.#progress;
    ticket.queue = queue;
    if (this.waiting === 0 && this.seatsInUse < this.#limit && this.#fits(width)) {
      queue.next = Math.max(queue.next, this.#progress);
      this.#start(ticket, queue, now);
      return "runs";
    }
    this.#enqueue(ticket, queue, now);
    this.#dispatch(now);
    return ticket.startedMs === undefined ? "waits" : "runs";
  }
  /** It waited too long, or its client is gone. */
  giveUp(ticket: T): void {
    const now = this.#sync();
    const queue = ticket.queue as Queue<T> | undefined;
    if (queue === undefined || !queue.waiting.has(ticket)) return;
    this.#dequeue(ticket, queue);
    if (queue.isIdle) this.#active--;
    this.#bound(queue);
    this.#note(now);
    this.#dispatch(now);
  }
  /** It was answered. */
  finish(ticket: T): void {
    const now = this.#sync();
    const { work } = ticket;
    const queue = ticket.queue as Queue<T> | undefined;
    this.running.remove(ticket.slot as number);
    if (queue !== undefined) {
      queue.executing--;
      if (queue.isIdle) this.#active--;
      // It was charged what requests usually take.
      queue.next -= work.seats * (SERVICE_MS - (now - (ticket.startedMs ?? now)));
      this.#bound(queue);
    }
    if (work.lingerMs > 0) this.#clock.after(work.lingerMs, () => this.#release(ticket, queue, this.#sync()));
    else this.#release(ticket, queue, now);
  }
  #release({ work }: T, queue: Queue<T> | undefined, now: number): void {
    const width = widthOf(work);
    this.seatsInUse -= width;
    if (queue !== undefined) queue.seatsInUse -= width;
    this.#note(now);
    this.#dispatch(now);
    this.#drop();
  }

  /** All queues that have something to do share the seats in use. */
  #sync(): number {
    const now = this.#clock.monotonicMs();
    if (this.#active > 0)
      this.#progress += (Math.min(this.seatsInUse + this.seatsWaiting, this.#limit) / this.#active) * (now - this.#syncedMs);
    this.#syncedMs = now;
    return now;
  }
  #note(now: number): void {
    this.demand.set(this.seatsInUse + this.seatsWaiting, now);
  }
  /** A request that is wider than its level runs alone. */
  #fits(width: number): boolean {
    if (this.#shape.isExempt) return true;
    return width > this.#limit ? this.executing === 0 && this.#limit > 0 : this.seatsInUse + width <= this.#limit;
  }
  /** The queue of the hand with the least work. They are looked at from another one each time, so that none is preferred. */
  #pick(hand: readonly number[]): Queue<T> {
    const offset = this.#deals++ % hand.length;
    let best: Queue<T> | undefined;
    for (let i = 0; i < hand.length; i++) {
      const queue = this.#queues[hand[(offset + i) % hand.length] as number] as Queue<T>;
      if (best === undefined || queue.workWaiting < best.workWaiting) best = queue;
    }
    return best as Queue<T>;
  }
  #enqueue(ticket: T, queue: Queue<T>, now: number): void {
    const width = widthOf(ticket.work);
    queue.waiting.add(ticket);
    queue.seatsWaiting += width;
    queue.workWaiting += totalOf(ticket.work);
    this.waiting++;
    this.seatsWaiting += width;
    this.#bound(queue);
    this.#note(now);
  }
  #dequeue(ticket: T, queue: Queue<T>): void {
    const width = widthOf(ticket.work);
    queue.waiting.delete(ticket);
    queue.seatsWaiting -= width;
    queue.workWaiting -= totalOf(ticket.work);
    this.waiting--;
    this.seatsWaiting -= width;
  }
  #start(ticket: T, queue: Queue<T> | undefined, now: number): void {
    const width = widthOf(ticket.work);
    ticket.startedMs = now;
    ticket.slot = this.running.add(ticket);
    this.seatsInUse += width;
    if (queue !== undefined) {
      queue.executing++;
      queue.seatsInUse += width;
      queue.next += totalOf(ticket.work);
    }
    this.#note(now);
  }

  #dispatch(now: number): void {
    while (this.waiting > 0 && this.seatsInUse < this.#limit) {
      const queue = this.#first();
      const ticket = queue?.oldest;
      if (queue === undefined || ticket === undefined) return;
      if (!this.#fits(widthOf(ticket.work))) return this.onTooWide(ticket);
      this.#robin = this.#queues.indexOf(queue);
      this.#dequeue(ticket, queue);
      this.#start(ticket, queue, now);
      this.#bound(queue);
      ticket.run();
    }
  }
  /** Whose oldest request would end first; of equals, the one that has not had its turn for longest. */
  #first(): Queue<T> | undefined {
    let [first, end] = [undefined as Queue<T> | undefined, Number.POSITIVE_INFINITY];
    for (let i = 1; i <= this.#queues.length; i++) {
      const queue = this.#queues[(this.#robin + i) % this.#queues.length] as Queue<T>;
      const oldest = queue.waiting.size === 0 ? undefined : queue.oldest;
      const ends = oldest === undefined ? Number.POSITIVE_INFINITY : queue.next + totalOf(oldest.work);
      if (ends < end) [first, end] = [queue, ends];
    }
    return first;
  }
  /** A queue saves up no turns from when it had nothing to do. */
  #bound(queue: Queue<T>): void {
    const arrival = queue.oldest?.arrival;
    if (arrival !== undefined && queue.next < arrival) queue.next = arrival;
  }
  /** Queues beyond those of the configuration go when they are empty. */
  #drop(): void {
    while (this.#queues.length > this.#shape.queues && this.#queues.at(-1)?.isIdle && this.#queues.at(-1)?.seatsInUse === 0)
      this.#queues.pop();
  }
}
