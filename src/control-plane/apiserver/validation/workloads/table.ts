import type { RulesTable } from "../types.ts";
import { CONTROLLER_REVISION } from "./controller-revision.ts";
import { CRON_JOB } from "./cron-job.ts";
import { DAEMON_SET } from "./daemon-set.ts";
import { DEPLOYMENT } from "./deployment.ts";
import { JOB } from "./job.ts";
import { REPLICA_SET, REPLICATION_CONTROLLER } from "./replicas.ts";
import { STATEFUL_SET } from "./stateful-set.ts";

export const WORKLOADS = {
  replicationControllers: REPLICATION_CONTROLLER,
  controllerRevisions: CONTROLLER_REVISION,
  daemonSets: DAEMON_SET,
  deployments: DEPLOYMENT,
  replicaSets: REPLICA_SET,
  statefulSets: STATEFUL_SET,
  cronJobs: CRON_JOB,
  jobs: JOB,
} satisfies RulesTable;
