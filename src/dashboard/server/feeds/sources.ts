import type { States } from "../feed/index.ts";

/** A state that changes by itself: read again and again, and only while a page follows it. */
export interface Source<T> {
  readonly read: () => T | Promise<T>;
  /** Path that a user must be allowed to get, as a rule of RBAC names it. */
  readonly path: string;
  /** Overrides the time between two frames for a source that is expensive to read. */
  readonly frameMs?: number;
}
export type Sources = { readonly [T in keyof States]: Source<States[T]> };
