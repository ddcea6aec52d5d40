import { check } from "../../../lib/base/index.ts";

/** Receives an answer. It must be short and must not throw, because it runs inside the turn that produced the answer. */
export interface Listener<T> {
  done(value: T): void;
  failed(error: unknown): void;
}

const WAITING = 0;
const ANSWERED = 1;
const FAILED = 2;

/**
 * A promise that can also tell its answer by a plain call. A promise of the language, its two functions and its turns cost as much as
 * decoding a request, and leave as much for the collector (a linearizable read by promises takes half as long again). So `tell` takes one
 * listener and makes none; `then` makes one when it is called.
 */
export class Later<T> implements Promise<T> {
  #state = WAITING;
  /** The answer or the error, if it came before the listener. */
  #early: unknown;
  #listener: Listener<T> | undefined;
  #change: ((value: never) => unknown) | undefined;
  #promise: Promise<T> | undefined;

  static of<T>(value: T): Later<T> {
    const later = new Later<T>();
    later.resolve(value);
    return later;
  }
  static failed(error: unknown): Later<never> {
    const later = new Later<never>();
    later.reject(error);
    return later;
  }

  resolve(value: T): void {
    let answer: unknown = value;
    if (this.#change !== undefined) {
      try {
        answer = this.#change(value as never);
      } catch (error) {
        return this.reject(error);
      }
      if (answer instanceof Promise) return this.#follow(answer);
    }
    if (this.#listener !== undefined) return this.#listener.done(answer as T);
    this.#state = ANSWERED;
    this.#early = answer;
  }
  reject(error: unknown): void {
    if (this.#listener !== undefined) return this.#listener.failed(error);
    this.#state = FAILED;
    this.#early = error;
  }

  /** Goes back to waiting, because a `change` function has returned a promise. */
  #follow(answer: Promise<T>): void {
    this.#state = WAITING;
    this.#change = undefined;
    answer.then(
      (value) => this.resolve(value),
      (error: unknown) => this.reject(error),
    );
  }

  /** Called at once when the answer is there already. */
  tell(listener: Listener<T>): void {
    this.#listener = listener;
    if (this.#state === ANSWERED) listener.done(this.#early as T);
    else if (this.#state === FAILED) listener.failed(this.#early);
  }

  /**
   * Maps the result with `change`, in place, and returns this object. Call it before `tell`. If `change` throws, that error becomes the
   * result. It may return a native promise, but not a Later.
   */
  as<B>(change: (value: T) => B | Promise<B>): Later<B> {
    check(this.#listener === undefined, "an answer is changed before it is told");
    const before = this.#change as ((value: unknown) => T | Promise<T>) | undefined;
    // A request can be refused, or answered, inside the very call that makes it.
    if (this.#state === ANSWERED) this.#changeEarly(change);
    else if (this.#state === WAITING) this.#change = before === undefined ? change : (value: unknown) => after(before(value), change);
    return this as unknown as Later<B>;
  }
  #changeEarly(change: (value: T) => unknown): void {
    try {
      this.#early = change(this.#early as T);
      if (this.#early instanceof Promise) this.#follow(this.#early);
    } catch (error) {
      this.reject(error);
    }
  }

  #asPromise(): Promise<T> {
    this.#promise ??= new Promise<T>((yes, no) => this.tell({ done: yes, failed: no }));
    return this.#promise;
  }
  // biome-ignore lint/suspicious/noThenProperty: it is a promise.
  then<A = T, B = never>(
    done?: ((value: T) => A | PromiseLike<A>) | null,
    failed?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    return this.#asPromise().then(done, failed);
  }
  catch<B = never>(failed?: ((error: unknown) => B | PromiseLike<B>) | null): Promise<T | B> {
    return this.#asPromise().catch(failed);
  }
  finally(over?: (() => void) | null): Promise<T> {
    return this.#asPromise().finally(over);
  }
  get [Symbol.toStringTag](): string {
    return "Later";
  }
}

const after = <A>(value: A | Promise<A>, change: (value: A) => unknown): unknown =>
  value instanceof Promise ? value.then(change) : change(value);

/** The answer as `change` makes it, without another promise where it can be had. */
export const changed = <A, B>(answer: Promise<A>, change: (value: A) => B | Promise<B>): Promise<B> =>
  answer instanceof Later ? answer.as(change) : answer.then(change);
