import { listKey } from "../../../lib/base/index.ts";
import { prefixOf } from "../registry/index.ts";
import type { CacheChange, CachedObject } from "../storage/index.ts";
import { type Api, type Exchange, targetOf } from "./exchange.ts";
import type { Output } from "./negotiation.ts";
import type { ListOptions } from "./options.ts";
import type { Filter } from "./selection.ts";
import { buildEncodingKey, eventOf, type OutgoingEvent, WatchEncoder } from "./watch-encoder.ts";

export interface WatchViewOptions {
  /** The response format that the client requested. */
  readonly output: Output;
  readonly options: ListOptions;
  readonly filter: Filter;
}

const VIEWS_BY_SERVER = new WeakMap<Api, Map<string, WatchView>>();

/**
 * Turns the changes in the watch cache into the events of a watch. Watches with the same resource, selectors and encoding share one
 * view, so that each change is filtered and encoded only once.
 */
export class WatchView {
  /** The key prefix of the watched objects. */
  readonly prefix: string;
  readonly encoder: WatchEncoder;
  readonly #filter: Filter;
  readonly #unregister: () => void;
  #watchCount = 0;
  #lastChange: CacheChange | undefined;
  #lastEvent: OutgoingEvent | undefined;

  private constructor(prefix: string, filter: Filter, encoder: WatchEncoder, unregister: () => void) {
    this.prefix = prefix;
    this.#filter = filter;
    this.encoder = encoder;
    this.#unregister = unregister;
  }

  /** Returns the view for a watch request, and creates it if necessary. Each call must be paired with one call of `leave`. */
  static join(exchange: Exchange, { output, options, filter }: WatchViewOptions): WatchView {
    const encodingKey = buildEncodingKey(exchange, output);
    const prefix = prefixOf(targetOf(exchange));
    const viewKey = listKey([encodingKey, prefix, exchange.info.name, options.labelSelector, options.fieldSelector]);

    const views = VIEWS_BY_SERVER.get(exchange.api) ?? new Map<string, WatchView>();
    VIEWS_BY_SERVER.set(exchange.api, views);
    let view = views.get(viewKey);
    if (view === undefined) {
      view = new WatchView(prefix, filter, new WatchEncoder(exchange, output, encodingKey), () => views.delete(viewKey));
      views.set(viewKey, view);
    }
    view.#watchCount++;
    return view;
  }

  leave(): void {
    this.#watchCount--;
    if (this.#watchCount === 0) this.#unregister();
  }

  selects(object: CachedObject | undefined): object is CachedObject {
    // If the watch has no selector, the object does not have to be decoded.
    const { selectsEverything } = this.#filter;
    return object !== undefined && (selectsEverything || this.#filter.matches(object));
  }

  /** Returns undefined if the change does not concern this view. */
  eventForChange(change: CacheChange): OutgoingEvent | undefined {
    if (change === this.#lastChange) return this.#lastEvent;
    const event = this.#select(change);
    // Cache the result only if other watches can reuse it, because it keeps the objects alive.
    if (this.#watchCount > 1) [this.#lastChange, this.#lastEvent] = [change, event];
    return event;
  }

  /** An object that enters or leaves the selection is added or deleted for these clients. */
  #select({ key, object, previous, revision }: CacheChange): OutgoingEvent | undefined {
    if (!key.startsWith(this.prefix)) return undefined;
    if (this.selects(object)) return eventOf(this.selects(previous) ? "MODIFIED" : "ADDED", object);
    return this.selects(previous) ? eventOf("DELETED", previous, revision) : undefined;
  }
}
