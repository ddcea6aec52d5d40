import { expired, internalError, type Json, StatusError } from "../../../kube/meta/index.ts";
import { type Bytes, concatBytes, utf8 } from "../../../lib/base/index.ts";
import type { Timer } from "../../../lib/host/index.ts";
import type { ApiResponse, ByteSink, StreamHandlers } from "../chain/index.ts";
import { canServeStoredBytes, getStorageCodec, prefixOf } from "../registry/index.ts";
import type { CacheChange, CachedObject } from "../storage/index.ts";
import { ConversionGate, isConverted, readAhead, type Steps } from "./ahead.ts";
import { type Exchange, targetOf } from "./exchange.ts";
import type { InterceptedWatchSink } from "./interceptor.ts";
import {
  BOOKMARK_MS,
  LAST_BOOKMARK_SECONDS,
  WATCH_AHEAD_BYTES,
  WATCH_BEHIND_MAX,
  WATCH_QUEUE_BYTES_MAX,
  WATCH_SECONDS_MIN,
  WATCH_SLICE_BYTES,
} from "./limits.ts";
import { freshEnough } from "./list.ts";
import { MEDIA_TYPES, type Output } from "./negotiation.ts";
import { type ListOptions, listOptions } from "./options.ts";
import { outputOf, warningHeaders } from "./respond.ts";
import { badRevision } from "./revisions.ts";
import { filterOf } from "./selection.ts";
import { eventOf, type OutgoingEvent } from "./watch-encoder.ts";
import { WatchView, type WatchViewOptions } from "./watch-view.ts";

const INITIAL_EVENTS_END = "k8s.io/initial-events-end";

/** Where the events of a watch begin. */
type Begin =
  /** With what is there now, then what happens. */
  | { readonly kind: "state" }
  /** After this revision. */
  | { readonly kind: "after"; readonly revision: number };

export async function watchVerb(x: Exchange): Promise<ApiResponse> {
  const output = outputOf(x);
  const options = listOptions(x.info.query, true);
  const filter = filterOf(x, options);
  const begin = await beginning(x, options);
  if (begin.kind === "state" && (!filter.selectsEverything || isConverted(x))) await readAhead(x, prefixOf(targetOf(x)), filter.term);
  const headers = new Map<string, string | readonly string[]>([["content-type", streamType(output)], ...warningHeaders(x.warnings)]);
  const isWatchList = options.sendInitialEvents === true && options.bookmarks;
  return {
    kind: "stream",
    code: 200,
    headers,
    isWatchList,
    start: (sink) => new Watch(x, { output, options, filter, begin }, sink).start(),
  };
}
const streamType = (output: Output): string => (output.format === "json" ? MEDIA_TYPES.json : `${MEDIA_TYPES[output.format]};stream=watch`);

async function beginning(x: Exchange, options: ListOptions): Promise<Begin> {
  const asked = options.resourceVersion;
  if (asked !== "" && !/^\d+$/.test(asked)) throw badRevision(asked, 500);
  const revision = Number(asked || 0);
  if (options.sendInitialEvents !== undefined) {
    await freshEnough(x, asked, revision);
    if (options.sendInitialEvents) return { kind: "state" };
    return { kind: "after", revision: revision || x.api.cacher.revision };
  }
  if (revision === 0) {
    if (asked === "") await freshEnough(x, asked, revision);
    return { kind: "state" };
  }
  return { kind: "after", revision };
}

interface Plan extends WatchViewOptions {
  readonly begin: Begin;
}

/** One client's stream of events. What it does not read is bounded; beyond that it is cut and comes again from where it was. */
class Watch {
  readonly #x: Exchange;
  readonly #plan: Plan;
  readonly #sink: ByteSink;
  /** If there is an interceptor, this is the same object as `#sink`. */
  readonly #outlet: InterceptedWatchSink | undefined;
  readonly #view: WatchView;
  /** The key prefix of all objects of the resource. */
  readonly #resource: string;
  /** Where the client is in this process and wants what is stored: it takes it as it lies in the cache. */
  readonly #share: ByteSink["share"];
  /** Column definitions are sent only with the first row of a table. */
  #needsColumns: boolean;
  #timers: Timer[] = [];
  readonly #unsubscribe: (() => void)[] = [];
  #over = false;
  #isRetired = false;
  #sentRevision = 0;
  /** The newest revision among the sent events. While the cache is refilled, it has objects that are newer than its own revision. */
  #newestRevision = 0;
  /** What was there when the watch began, then what happened since, as long as the client has not taken all of it. */
  #initial: readonly CachedObject[] = [];
  #initialAt = 0;
  #endDue = false;
  #endRevision = 0;
  #behind: CacheChange[] | undefined;
  #behindAt = 0;
  /** Only of a kind that a webhook converts. */
  readonly #gate: ConversionGate | undefined;
  /** The sink's word about the last write. */
  #taken = true;
  /** What is written together while the watch catches up. */
  #slice: Bytes[] | undefined;
  #sliceBytes = 0;
  /** The end of the slice, as long as it is text. */
  #sliceText = "";

  constructor(x: Exchange, plan: Plan, sink: ByteSink) {
    this.#x = x;
    this.#plan = plan;
    this.#view = WatchView.join(x, plan);
    this.#unsubscribe.push(() => this.#view.leave());
    const errorFrame = (error: StatusError): Bytes => this.#view.encoder.encodeFrame("ERROR", error.status as unknown as Json);
    this.#outlet = x.api.interceptor?.interceptWatch(x, { sink, stop: () => this.#stop(), errorFrame });
    this.#sink = this.#outlet ?? sink;
    this.#resource = prefixOf({ row: x.found.row, namespace: "" });
    if (isConverted(x)) this.#gate = new ConversionGate(x, { open: () => this.#catchUp(), failed: (error) => this.#fail(error) });
    const { row, version } = x.found;
    const { as, format } = plan.output;
    this.#needsColumns = as === "Table";
    this.#share = as !== "Table" && format === "json" && canServeStoredBytes(row, version) ? this.#sink.share : undefined;
  }

  start(): StreamHandlers {
    const { cacher, clock } = this.#x.api;
    const { begin, options, filter } = this.#plan;
    const { prefix } = this.#view;
    const closed = (): void => {
      this.#stop();
      this.#outlet?.closed();
    };
    const handlers = { drained: () => this.#catchUp(), closed };
    this.#outlet?.begin();
    if (!this.#over) this.#followKind();
    if (this.#over) return handlers;
    const since = this.#x.found.row.custom?.sinceRevision ?? 0;
    const missed =
      begin.kind === "state" ? [] : begin.revision < since ? undefined : cacher.changesAfter(begin.revision, prefix, filter.term);
    if (missed === undefined) {
      const revision = begin.kind === "after" ? begin.revision : 0;
      this.#outlet?.announceExpiry();
      this.#error(expired(`too old resource version: ${revision} (${Math.max(since, cacher.oldest(prefix))})`));
      return handlers;
    }
    if (begin.kind === "state") this.#initial = [...cacher.now(prefix, prefix, filter.term).objects];
    this.#sentRevision = begin.kind === "state" ? cacher.revision : begin.revision;
    // Initial events are not in the order of their versions, so a client can resume only from the bookmark that ends them.
    this.#endDue = begin.kind === "state" && options.bookmarks;
    this.#behind = [...missed];
    const shown = cacher.revision;
    this.#unsubscribe.push(cacher.subscribe(prefix, this, filter.term));
    const seconds = options.timeoutSeconds || WATCH_SECONDS_MIN * (1 + this.#x.api.registry.ids.below(1_000) / 1_000);
    this.#timers.push(clock.after(seconds * 1_000, () => this.#timeOut()));
    if (options.bookmarks && seconds > LAST_BOOKMARK_SECONDS) {
      this.#timers.push(clock.after((seconds - LAST_BOOKMARK_SECONDS) * 1_000, () => this.#bookmark({})));
    }
    if (options.bookmarks) this.#bookmarkLater();
    this.#endRevision = shown;
    this.#catchUp();
    return handlers;
  }

  /** The kind may have been replaced while the request waited. In that case the watch ends before it sends anything. */
  #followKind(): void {
    const { api, found } = this.#x;
    const retire = (): void => this.#retire();
    for (const stop of [found.row.custom?.onRetired(retire), api.onTakenOver?.(found.row.group, found.version.name, retire)])
      if (stop !== undefined) this.#unsubscribe.push(stop);
  }
  /** Ends the watch because the kind has changed. Earlier events are still delivered, since after a deletion they cannot be requested again. */
  #retire(): void {
    this.#isRetired = true;
    if (this.#behind === undefined) this.#end();
  }

  /** Goes on until the client has enough to read: all at once would be cut for what it had no time to read. */
  #catchUp(): void {
    if (this.#behind === undefined || this.#over) return;
    this.#slice = [];
    try {
      this.#goOn(this.#behind);
    } finally {
      this.#writeSlice();
      this.#slice = undefined;
    }
  }
  #goOn(behind: readonly CacheChange[]): void {
    while (!this.#over) {
      if (this.#sliceBytes >= WATCH_SLICE_BYTES) this.#writeSlice();
      if (!this.#taken && this.#sink.queuedBytes > WATCH_AHEAD_BYTES) return;
      if (this.#gate?.isClosed(() => this.#next(behind))) return;
      const object = this.#initial[this.#initialAt++];
      if (object !== undefined) this.#show(object);
      else if (this.#endDue) this.#sayEnd();
      else {
        const change = behind[this.#behindAt++];
        if (change === undefined) break;
        this.#tell(change);
      }
    }
    this.#behind = undefined;
    this.#initial = [];
    if (this.#isRetired) this.#end();
  }
  /** What is shown next; of a change, both states are looked at. */
  #next(behind: readonly CacheChange[]): Steps {
    const changes = behind.slice(this.#behindAt);
    const initial = this.#initial.slice(this.#initialAt);
    const states = changes.flatMap(({ object, previous }) => [object, previous]).filter((state) => state !== undefined);
    return { count: initial.length + changes.length, objects: [...initial, ...states] };
  }
  #sayEnd(): void {
    this.#endDue = false;
    this.#bookmark({ annotations: { [INITIAL_EVENTS_END]: "true" } }, this.#endRevision);
  }

  #bookmarkLater(): void {
    this.#timers.push(
      this.#x.api.clock.after(BOOKMARK_MS, () => {
        if (this.#over) return;
        this.#timers.length = Math.min(2, this.#timers.length);
        this.#bookmark({});
        this.#bookmarkLater();
      }),
    );
  }
  #timeOut(): void {
    this.#outlet?.announceTimeout();
    this.#end();
  }
  #end(): void {
    if (this.#over) return;
    this.#stop();
    this.#writeSlice();
    this.#sink.end();
  }
  #stop(): void {
    this.#over = true;
    this.#behind = undefined;
    this.#initial = [];
    for (const timer of this.#timers) timer.cancel();
    for (const unsubscribe of this.#unsubscribe.splice(0)) unsubscribe();
  }

  #show(object: CachedObject): void {
    if (!object.isReadable) return this.#failWith(object);
    try {
      if (this.#view.selects(object)) this.#send(eventOf("ADDED", object), true);
    } catch (error) {
      this.#fail(error);
    }
  }

  change(change: CacheChange): void {
    if (this.#over || this.#isRetired || change.revision <= this.#sentRevision) return;
    if (this.#behind === undefined && this.#gate === undefined) return this.#tell(change);
    if (!change.key.startsWith(this.#view.prefix)) return;
    if (this.#behind === undefined) {
      [this.#behind, this.#behindAt] = [[change], 0];
      return this.#catchUp();
    }
    this.#behind.push(change);
    if (this.#behind.length - this.#behindAt > WATCH_BEHIND_MAX) this.#end();
  }
  progress(): void {
    const isInProcess = this.#sink.share !== undefined;
    if (isInProcess && this.#plan.options.bookmarks && !this.#over) this.#bookmark({});
  }
  broken(): void {
    this.#end();
  }
  /** Only 410 makes a client list again. After a plain end it would resume, perhaps at another master, and keep the wrong objects. */
  invalidated(): void {
    if (this.#over) return;
    this.#outlet?.announceExpiry();
    this.#error(expired("the cache of this resource was reloaded: list it again"));
  }
  #tell(change: CacheChange): void {
    // A client of the store may have written a value that cannot be decoded. That must end this watch, and not the store's.
    try {
      const event = this.#view.eventForChange(change);
      if (event !== undefined) this.#send(event, false);
    } catch (error) {
      this.#fail(error);
    }
  }

  #send(event: OutgoingEvent, isInitial: boolean): void {
    if (this.#over) return;
    const { type, object, revision } = event;
    if (revision > this.#newestRevision) this.#newestRevision = revision;
    this.#outlet?.announce(object.key, revision, type, isInitial);
    if (this.#share !== undefined && object.isJson) return this.#sent(this.#share(this.#toShare(event)));
    if (this.#needsColumns) {
      this.#needsColumns = false;
      return this.#write(this.#view.encoder.encodeTableEvent(event, true));
    }
    if (!isInitial) return this.#write(this.#view.encoder.encodeShared(event));
    const text = this.#view.encoder.encodeFromStoredString(event);
    if (text === undefined) this.#write(this.#view.encoder.encodeInitial(event));
    else this.#writeText(text);
  }
  #toShare(event: OutgoingEvent): Parameters<NonNullable<ByteSink["share"]>>[0] {
    const { key, size } = event.object;
    return {
      type: event.type,
      key: key.slice(this.#resource.length),
      length: size,
      object: () => this.#view.encoder.toClientObject(event),
    };
  }

  #bookmark(metadata: { readonly annotations?: { [key: string]: string } }, revision = this.#x.api.cacher.revision): void {
    // While events are pending, the cache's revision would claim too much. On a master that lags, it would set the client back.
    const isWrong = this.#behind !== undefined || revision < Math.max(this.#sentRevision, this.#newestRevision);
    if (isWrong && metadata.annotations === undefined) return;
    this.#outlet?.announceBookmark(revision);
    this.#write(this.#view.encoder.encodeBookmark({ resourceVersion: String(revision), ...metadata }, this.#needsColumns));
  }

  /** The object cannot be decrypted: ends the watch with the error of its decoding. */
  #failWith(object: CachedObject): void {
    try {
      object.object(getStorageCodec(this.#x.found.row).decode);
    } catch (error) {
      this.#fail(error);
    }
  }
  /** An object cannot be shown in the client's version. */
  #fail(error: unknown): void {
    if (this.#over) return;
    this.#error(internalError(error instanceof StatusError ? (error.status.message ?? "") : String(error)));
  }
  #error(error: StatusError): void {
    this.#stop();
    this.#writeSlice();
    this.#sink.write(this.#view.encoder.encodeFrame("ERROR", error.status as unknown as Json));
    this.#sink.end();
  }
  #write(bytes: Bytes): void {
    if (this.#slice === undefined) return this.#sent(this.#sink.write(bytes));
    this.#endText();
    this.#slice.push(bytes);
    this.#sliceBytes += bytes.length;
  }
  #writeText(text: string): void {
    if (this.#slice === undefined) return this.#write(utf8(text));
    this.#sliceText += text;
    this.#sliceBytes += text.length;
  }
  #endText(): void {
    if (this.#sliceText !== "") this.#slice?.push(utf8(this.#sliceText));
    this.#sliceText = "";
  }
  #writeSlice(): void {
    this.#endText();
    if (this.#slice === undefined || this.#slice.length === 0) return;
    const bytes = concatBytes(this.#slice);
    [this.#slice, this.#sliceBytes] = [[], 0];
    this.#sent(this.#sink.write(bytes));
  }
  #sent(taken: boolean): void {
    this.#taken = taken;
    // The client does not read. It is cut, and begins again from the last event that it saw.
    if (!taken && this.#sink.queuedBytes > WATCH_QUEUE_BYTES_MAX) this.#end();
  }
}
