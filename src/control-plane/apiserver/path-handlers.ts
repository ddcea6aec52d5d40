import { type Family, gauge } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { processFamilies } from "../../lib/host/process/index.ts";
import { Discovery, type RemoteGroups } from "./discovery/index.ts";
import { inClientsFormat } from "./document-form.ts";
import { type Fairness, fairnessPages } from "./flowcontrol/index.ts";
import { healthPaths } from "./health.ts";
import type { RequestMetrics } from "./metrics/index.ts";
import { OpenApi, type RemoteDocuments } from "./openapi/index.ts";
import { buildLabels, type Issuer, indexPath, issuerPaths, metricsPath, versionPath } from "./paths.ts";
import type { ResourceTable } from "./resources/index.ts";
import type { PathHandler } from "./server.ts";
import { healthMetrics, statusPages } from "./status-pages.ts";
import type { Cacher, ObjectStore } from "./storage/index.ts";

interface PathFacts {
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly table: ResourceTable;
  readonly cacher: Cacher;
  readonly requests: RequestMetrics;
  readonly fairness: Fairness;
  readonly issuer: Issuer;
  readonly remote?: RemoteGroups & RemoteDocuments;
  /** Metrics of other parts of this process. */
  measured(): readonly Family[];
  isReady(): boolean;
  isStopping(): boolean;
  readonly isSick?: (() => boolean) | undefined;
  readonly isSlow?: (() => boolean) | undefined;
  readonly keysAreThere: (() => Promise<boolean>) | undefined;
}

/** Everything that is served beside the resources. */
export function pathHandlers(facts: PathFacts): readonly PathHandler[] {
  const { store, clock, table, requests } = facts;
  const { address, issuer } = facts.issuer;
  // Where masters listen on loopback alone, their address is the one that a client used.
  const discovery = new Discovery(table, facts.remote, address === issuer ? undefined : address.replace(/^https:\/\//, ""));
  const openApi = new OpenApi(table, () => clock.wallMs(), facts.remote);
  const families = () => [
    gauge("kubernetes_build_info", "The version that is served.", [[buildLabels(table.release), 1]]),
    ...requests.families(),
    storedObjects(facts),
    store.times.family((prefix) => {
      const row = table.rows.find(({ stored }) => stored?.prefix === prefix);
      return row && { group: row.group, resource: row.resource };
    }),
    ...facts.fairness.families(),
    ...processFamilies(clock.wallMs()),
    ...facts.measured(),
  ];
  const { isReady, isStopping, isSick, isSlow, keysAreThere } = facts;
  const health = { isReady, isStopping, isSick, isSlow, storeAnswers: () => answers(store, clock), keysAreThere };
  return [
    healthPaths(health),
    healthMetrics(health),
    statusPages(
      clock.wallMs(),
      () => clock.wallMs(),
      () => table.release,
    ),
    versionPath(table),
    fairnessPages(facts.fairness, clock),
    inClientsFormat((request, info) => discovery.answer(request, info)),
    (request, info) => openApi.answer(request, info),
    indexPath(table),
    issuerPaths(facts.issuer),
    metricsPath(families),
  ];
}

function storedObjects({ table, cacher }: PathFacts): Family {
  const counts = new Map<string, number>();
  for (const row of table.rows) {
    if (row.stored === undefined) continue;
    let count = 0;
    for (const _ of cacher.below(row.stored.prefix)) count++;
    counts.set(row.group === "" ? row.resource : `${row.resource}.${row.group}`, count);
  }
  return gauge(
    "apiserver_storage_objects",
    "Objects that are stored now.",
    [...counts].map(([resource, count]) => [{ resource }, count]),
  );
}

/** A store that takes longer than this is not healthy. Source: --etcd-healthcheck-timeout. */
const STORE_ANSWER_MS_MAX = 2_000;
const HEALTH_KEY = "/registry/health";
/** Whether the store answers a linearizable read, which needs a quorum. */
function answers(store: ObjectStore, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const late = clock.after(STORE_ANSWER_MS_MAX, () => resolve(false));
    const said = (answered: boolean): void => {
      late.cancel();
      resolve(answered);
    };
    store.get(HEALTH_KEY).then(
      () => said(true),
      () => said(false),
    );
  });
}
