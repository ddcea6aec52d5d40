import { encodeJson } from "../../../lib/base/json/index.js";
import type { About } from "../../server/feed/index.js";
import type { Change, HistoryPage } from "../../server/history/index.js";
import { fetchJson } from "../api.js";

/** Kinds whose values may be secrets. */
const PRIVATE: ReadonlySet<string> = new Set(["Secret", "ConfigMap"]);
const withoutValues = (change: Change): Change => (PRIVATE.has(change.kind) ? { ...change, what: [] } : change);

/** Everything that the dashboard shows, as one file of JSON. What cannot be read says why. */
export async function saveReport(about: About): Promise<void> {
  const read = (path: string): Promise<unknown> => fetchJson(path).catch((error: Error) => ({ unreadable: error.message }));
  const [quorum, store, requests, nodes, events, history] = await Promise.all([
    read("/trimast/quorum"),
    read("/trimast/store"),
    read("/trimast/requests"),
    read("/api/v1/nodes"),
    read("/api/v1/events?limit=500"),
    fetchJson<HistoryPage>("/trimast/history").then(
      (page) => page.changes.map(withoutValues),
      (error: Error) => ({ unreadable: error.message }),
    ),
  ]);
  const text = encodeJson({ at: new Date().toISOString(), about, quorum, store, requests, nodes, events, history }, undefined, 1);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  link.download = `trimast-report-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
}
