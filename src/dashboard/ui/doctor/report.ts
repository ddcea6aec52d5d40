import {
  HIDDEN,
  hideContainerInputs,
  isPrivateKind,
  isPrivateResource,
  quotesContainerInputs,
  SecretValues,
} from "../../../kube/secrets/index.ts";
import { encodeJson } from "../../../lib/base/json/index.ts";
import type { About, RequestsFrame, SeenRequest } from "../../server/feed/index.ts";
import type { Change, HistoryPage } from "../../server/history/index.ts";
import { fetchJson } from "../api.ts";

const withoutMessage = (request: SeenRequest): SeenRequest => (isPrivateResource(request.resource) ? { ...request, message: "" } : request);
const withoutValues = (change: Change): Change => ({
  ...change,
  what: isPrivateKind(change.kind)
    ? []
    : change.what.map(({ path, before, after }) => ({
        path,
        ...(before !== undefined && { before: hideContainerInputs(before, path) }),
        ...(after !== undefined && { after: hideContainerInputs(after, path) }),
      })),
});

const NEWEST_MAX = 500;

interface Newest<T> {
  /** The number of older items that the report leaves out. */
  readonly omitted: number;
  readonly items: readonly T[];
}
const keepNewest = <T>({ omitted, items }: Newest<T>): Newest<T> => ({
  omitted: omitted + Math.max(0, items.length - NEWEST_MAX),
  items: items.slice(-NEWEST_MAX),
});

async function readNewestChanges(): Promise<Newest<Change>> {
  let newest: Newest<Change> = { omitted: 0, items: [] };
  for (let from: number | undefined = 1; from !== undefined;) {
    const page: HistoryPage = await fetchJson<HistoryPage>(`/trimast/history?from=${from}`);
    newest = keepNewest({ ...newest, items: [...newest.items, ...page.changes.map(withoutValues)] });
    from = page.next;
  }
  return newest;
}

interface StoredEvent {
  readonly metadata: { readonly resourceVersion: string };
}

async function readNewestEvents(): Promise<Newest<StoredEvent>> {
  const { items } = await fetchJson<{ readonly items: readonly StoredEvent[] }>("/api/v1/events?pretty=false");
  return keepNewest({
    omitted: 0,
    items: items.toSorted((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion)),
  });
}

/** Saves everything that the dashboard shows as one file of JSON. Returns the parts that could not be read; the file says why. */
export async function saveReport(about: About): Promise<readonly string[]> {
  const unreadable: string[] = [];
  const read = (name: string, part: Promise<unknown>): Promise<unknown> =>
    part.catch((error: Error) => {
      unreadable.push(name);
      return { unreadable: error.message };
    });
  const [quorum, store, requests, nodes, events, history] = await Promise.all([
    read("quorum", fetchJson("/trimast/quorum")),
    read("store", fetchJson("/trimast/store")),
    read(
      "requests",
      fetchJson<RequestsFrame>("/trimast/requests").then((frame) => ({
        ...frame,
        slowest: frame.slowest.map(withoutMessage),
        refused: frame.refused.map(withoutMessage),
      })),
    ),
    read("nodes", fetchJson("/api/v1/nodes")),
    read("events", readNewestEvents()),
    read("history", readNewestChanges()),
  ]);
  // Programs copy error messages into Events, and those can quote a Secret.
  const secrets = new SecretValues();
  const redact = (key: string, value: unknown): unknown => {
    if (typeof value !== "string") return value;
    return key === "message" && quotesContainerInputs(value) ? HIDDEN : secrets.redact(value);
  };
  const text = encodeJson({ at: new Date().toISOString(), about, quorum, store, requests, nodes, events, history }, redact, 1);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  link.download = `trimast-report-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
  return unreadable.sort();
}
