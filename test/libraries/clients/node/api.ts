import { CoreV1Api, KubeConfig, makeInformer, type V1ConfigMap } from "@kubernetes/client-node";
import { ApiCalls, configMapsPath, revisionOf } from "../../api-calls.ts";
import { type Follow, IS_HARDENED, RETRY_MS, reconnect, type Watcher } from "./watcher.ts";

const INITIAL_EVENTS = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
/** The watched namespace changes every second. */
const SILENCE_MS_MAX = 15_000;

interface Session {
  /** The revision of the last list or event. It is 0 before the first one. */
  readonly revision: number;
  list(): Promise<number>;
  /** Settles when the stream has ended. */
  watch(query: string): Promise<void>;
}

function openSession(watcher: Watcher, calls: ApiCalls, url: string, progress: { revision: number }): Session {
  const list = async (): Promise<number> => {
    progress.revision = await calls.list(url);
    watcher.record("list", progress.revision);
    return progress.revision;
  };
  const watch = async (query: string): Promise<void> => {
    let isInitial = query === INITIAL_EVENTS;
    for await (const { type, object } of calls.watch(url, query)) {
      progress.revision = revisionOf(object);
      if (isInitial && type === "BOOKMARK") {
        isInitial = false;
        watcher.record("list", progress.revision);
      } else if (!isInitial && type !== "BOOKMARK")
        watcher.record(type === "DELETED" ? "delete" : "put", progress.revision, object.metadata.name);
    }
  };
  return { revision: progress.revision, list, watch };
}

/** Calls `attempt` for each new connection. */
const overHttp =
  (attempt: (session: Session) => Promise<void>): Follow =>
  (watcher) => {
    const [calls, progress] = [new ApiCalls("client"), { revision: 0 }];
    return reconnect(watcher, (server) => attempt(openSession(watcher, calls, server + configMapsPath(watcher.scope), progress)));
  };

/** As in the library's example, an informer that reports an error is started again. */
async function followWithInformer({ scope, endpoints, record }: Watcher): Promise<void> {
  const config = new KubeConfig();
  config.loadFromDefault();
  config.clusters = config.clusters.map((cluster) => ({ ...cluster, server: endpoints[0] as string }));
  const informer = makeInformer(config, configMapsPath(scope), async () => {
    const list = await config.makeApiClient(CoreV1Api).listNamespacedConfigMap({ namespace: scope });
    record("list", Number(list.metadata?.resourceVersion));
    return list;
  });
  const recordAs = (kind: "put" | "delete") => (object: V1ConfigMap) =>
    record(kind, Number(object.metadata?.resourceVersion), object.metadata?.name);
  informer.on("add", recordAs("put"));
  informer.on("update", recordAs("put"));
  informer.on("delete", recordAs("delete"));
  let restart: NodeJS.Timeout | undefined;
  let isStarting = false;
  // A second start before the first has ended would open a second watch.
  const start = (): Promise<void> => {
    isStarting = true;
    return informer.start().finally(() => (isStarting = false));
  };
  const startSoon = (): void => {
    clearTimeout(restart);
    restart = setTimeout(start, RETRY_MS);
  };
  informer.on("error", startSoon);
  if (IS_HARDENED) {
    const watchdog = setInterval(() => isStarting || informer.stop().then(startSoon), SILENCE_MS_MAX);
    informer.on("change", () => watchdog.refresh());
    informer.on("connect", () => watchdog.refresh());
  }
  await start();
}

export const API_WAYS = {
  "client-node": followWithInformer,
  "api-list-then-watch": overHttp(async ({ list, watch }) => watch(`resourceVersion=${await list()}`)),
  "api-initial-events": overHttp(({ watch }) => watch(INITIAL_EVENTS)),
  "api-no-version": overHttp(({ watch }) => watch("")),
  "api-never-reconnects": overHttp(async ({ revision, list, watch }) =>
    revision === 0 ? watch(`resourceVersion=${await list()}`) : undefined,
  ),
} satisfies Record<string, Follow>;
