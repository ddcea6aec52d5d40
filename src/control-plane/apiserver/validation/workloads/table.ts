import type { RulesTable } from "../types.ts";
import { CONTROLLER_REVISION } from "./controller-revision.ts";
import { CRON_JOB } from "./cron-job.ts";
import { DAEMON_SET } from "./daemon-set.ts";
import { DEPLOYMENT } from "./deployment.ts";
import { JOB } from "./job.ts";
import { REPLICA_SET, REPLICATION_CONTROLLER } from "./replicas.ts";
import { STATEFUL_SET } from "./stateful-set.ts";

export const WORKLOADS: RulesTable = {
  "/ReplicationController": REPLICATION_CONTROLLER,
  "apps/ControllerRevision": CONTROLLER_REVISION,
  "apps/DaemonSet": DAEMON_SET,
  "apps/Deployment": DEPLOYMENT,
  "apps/ReplicaSet": REPLICA_SET,
  "apps/StatefulSet": STATEFUL_SET,
  "batch/CronJob": CRON_JOB,
  "batch/Job": JOB,
};
