import { isPrivateKind, isPrivateResource, SecretValues } from "../../../kube/secrets/index.js";
import { encodeJson } from "../../../lib/base/json/index.js";
import type { About, RequestsFrame, SeenRequest } from "../../server/feed/index.js";
import type { Change, HistoryPage } from "../../server/history/index.js";
import { fetchJson } from "../api.js";

/** A master of an earlier release does not name the resource, so the message is dropped unless it is known to be harmless. */
const withoutMessage = (request: SeenRequest): SeenRequest =>
  request.resource === undefined || isPrivateResource(request.resource) ? { ...request, message: "" } : request;
const withoutValues = (change: Change): Change => (isPrivateKind(change.kind) ? { ...change, what: [] } : change);

/** Everything that the dashboard shows, as one file of JSON. What cannot be read says why. */
export async function saveReport(about: About): Promise<void> {
  const read = (path: string): Promise<unknown> => fetchJson(path).catch((error: Error) => ({ unreadable: error.message }));
  const [quorum, store, requests, nodes, events, history] = await Promise.all([
    read("/trimast/quorum"),
    read("/trimast/store"),
    fetchJson<RequestsFrame>("/trimast/requests").then(
      (frame) => ({ ...frame, slowest: frame.slowest.map(withoutMessage), refused: frame.refused.map(withoutMessage) }),
      (error: Error) => ({ unreadable: error.message }),
    ),
    read("/api/v1/nodes"),
    read("/api/v1/events?limit=500"),
    fetchJson<HistoryPage>("/trimast/history").then(
      (page) => page.changes.map(withoutValues),
      (error: Error) => ({ unreadable: error.message }),
    ),
  ]);
  // Programs copy error messages into Events, and those can quote a Secret.
  const secrets = new SecretValues();
  const redact = (_: string, value: unknown): unknown => (typeof value === "string" ? secrets.redact(value) : value);
  const text = encodeJson({ at: new Date().toISOString(), about, quorum, store, requests, nodes, events, history }, redact, 1);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  link.download = `trimast-report-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
}
