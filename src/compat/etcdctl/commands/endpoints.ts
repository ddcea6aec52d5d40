// These commands ask each endpoint by itself.
import { formatDuration, hexId, utf8 } from "../../../lib/base/index.ts";
import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import { EtcdError } from "../../../store/etcd/api/index.ts";
import type { Client } from "../client.ts";
import { badArgs, CommandFailure, EXIT, failWith, messageOf } from "../failure.ts";
import type { CommandTable, Invocation } from "../invocation.ts";
import { type EndpointResult, type Health, hashReport, healthReport, statusReport } from "../print/endpoints.ts";
import { encodings, type Report } from "../print/printer.ts";
import { encodeText } from "../syntax/byte-string.ts";
import { type FlagTable, toggle } from "../syntax/flags.ts";
import { parseMemberId, toCounter } from "../syntax/numbers.ts";
import { alarmName } from "./alarms.ts";

const MAINTENANCE = pb.MaintenanceService;

async function listEndpoints(invocation: Invocation): Promise<readonly string[]> {
  const { endpoints } = await invocation.target();
  // An empty list must not pass for a healthy cluster.
  if (endpoints.length === 0) throw new CommandFailure(EXIT.badConnection, "etcdclient: no available endpoints");
  if (!invocation.line.boolean("cluster")) return endpoints;
  const { members } = await invocation
    .connect()
    .then((client) => client.read(pb.ClusterService.memberList, { linearizable: true }))
    .catch(failWith(EXIT.error, "failed to fetch endpoints from etcd cluster member list: "));
  return members.flatMap((member) => member.clientUrls);
}

function startStopwatch(): () => string {
  const start = process.hrtime.bigint();
  return () => formatDuration(process.hrtime.bigint() - start);
}

async function checkHealth(invocation: Invocation, endpoint: string): Promise<Health> {
  const client = await invocation.connect([endpoint]).catch(messageOf);
  if (typeof client === "string") return { endpoint, took: "", error: client };
  const elapsed = startStopwatch();
  const context = client.timed();
  // A member decides on permissions only after it has confirmed the read with a quorum.
  const error = await client.read(pb.KVService.range, { key: utf8("health") }, context).then(
    () => "",
    (cause: unknown) => (cause instanceof EtcdError && cause.code === "permissionDenied" ? "" : messageOf(cause)),
  );
  const took = elapsed();
  if (error !== "") return { endpoint, took, error };
  const alarms = await client.read(MAINTENANCE.alarm, {}, context).then(
    (response) => response.alarms.map(({ alarm }) => `${alarmName(alarm)} `).join(""),
    () => undefined,
  );
  return { endpoint, took, error: alarms === undefined ? "Unable to fetch the alarm list" : alarms && `Active Alarm(s): ${alarms}` };
}

async function health(invocation: Invocation): Promise<void> {
  const results = await Promise.all((await listEndpoints(invocation)).map((endpoint) => checkHealth(invocation, endpoint)));
  invocation.show(healthReport(results, (text) => invocation.environment.complain(text)));
  if (results.some(({ error }) => error !== "")) throw new CommandFailure(EXIT.error, "unhealthy cluster");
}

interface Survey<Response> {
  /** Completes the message "Failed to ...". */
  readonly action: string;
  ask(client: Client, endpoint: string): Promise<Response>;
  report?(results: readonly EndpointResult<Response>[]): Report;
}

/** Asks one endpoint after the other, and fails at the end if any of them has failed. */
async function askEach<Response>(invocation: Invocation, { action, ask, report }: Survey<Response>): Promise<void> {
  const endpoints = await listEndpoints(invocation);
  const results: EndpointResult<Response>[] = [];
  for (const endpoint of endpoints) {
    try {
      results.push({ endpoint, response: await ask(await invocation.connect([endpoint]), endpoint) });
    } catch (error) {
      // As in etcdctl, a failed login ends the command.
      if (error instanceof CommandFailure && error.exitCode === EXIT.badConnection) throw error;
      invocation.environment.complain(`Failed to ${action} ${endpoint} (${messageOf(error)})`);
    }
  }
  if (report) invocation.show(report(results));
  const failures = endpoints.length - results.length;
  if (failures > 0) throw new CommandFailure(EXIT.error, `${failures} of ${endpoints.length} endpoints failed`);
}

const status = (invocation: Invocation): Promise<void> =>
  askEach(invocation, { action: "get the status of endpoint", ask: (client) => client.read(MAINTENANCE.status, {}), report: statusReport });

function hashKv(invocation: Invocation): Promise<void> {
  const revision = toCounter(invocation.line.integer("rev"));
  const ask = (client: Client) => client.read(MAINTENANCE.hashKV, { revision });
  return askEach(invocation, { action: "get the hash of endpoint", ask, report: hashReport });
}

function defragment(invocation: Invocation): Promise<void> {
  const ask = async (client: Client, endpoint: string): Promise<void> => {
    const elapsed = startStopwatch();
    await client.write(MAINTENANCE.defragment, {});
    invocation.out.line(encodeText(`Finished defragmenting etcd member[${endpoint}]. took ${elapsed()}`));
    invocation.out.flush();
  };
  return askEach(invocation, { action: "defragment etcd member", ask });
}

async function moveLeader(invocation: Invocation): Promise<void> {
  const targetId = parseMemberId(...invocation.expectArgs("member ID"));
  const { endpoints } = await invocation.target();
  for (const endpoint of endpoints) {
    const client = await invocation.connect([endpoint]);
    const { header, leader } = await client.read(MAINTENANCE.status, {});
    if (header?.memberId !== leader) continue;
    const response = await client.write(MAINTENANCE.moveLeader, { targetId });
    return invocation.show({
      ...encodings("MoveLeaderResponse", pb.MoveLeaderResponse, response),
      simple: ({ out }) => out.line(`Leadership transferred from ${hexId(leader)} to ${hexId(targetId)}`),
    });
  }
  throw badArgs(`no leader endpoint given at [${endpoints.join(" ")}]`);
}

const CLUSTER_FLAG: FlagTable = { cluster: toggle("use the endpoints of all members") };

export const ENDPOINT_COMMANDS: CommandTable = {
  endpoint: {
    summary: "Examine each endpoint",
    flags: CLUSTER_FLAG,
    subcommands: {
      health: { summary: "Check that each endpoint has a quorum and no alarm", run: health },
      status: { summary: "Show each endpoint's version, size and Raft state", run: status },
      hashkv: {
        summary: "Show the hash of each endpoint's history",
        flags: { rev: { type: "integer", help: "hash up to this revision (default: the latest)" } },
        run: hashKv,
      },
    },
  },
  defrag: { summary: "Release the unused disk space of each endpoint", flags: CLUSTER_FLAG, run: defragment },
  "move-leader": { usage: "<memberID>", summary: "Transfer the leadership to a member", run: moveLeader },
};
