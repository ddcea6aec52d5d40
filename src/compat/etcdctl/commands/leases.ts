import { latin1 } from "../../../lib/base/index.ts";
import { LeaseService, type LeaseTimeToLiveResponse, ResponseHeader } from "../../../lib/wire/gen/etcd-rpc.ts";
import { EtcdError } from "../../../store/etcd/api/index.ts";
import { badArgs, CommandFailure, EXIT, failWith, messageOf } from "../failure.ts";
import type { Command, Invocation } from "../invocation.ts";
import { isOutage, keepLeaseAlive } from "../keep-alive.ts";
import { toGoMessage } from "../print/json.ts";
import { formatLeaseId, type Printer, type Report } from "../print/printer.ts";
import { type ByteString, displayText, quoteBytes } from "../syntax/byte-string.ts";
import { toggle } from "../syntax/flags.ts";
import { parseInt64, parseLeaseId, toCounter } from "../syntax/numbers.ts";

interface LeaseResult {
  readonly header: ResponseHeader | undefined;
  readonly lines: readonly ByteString[];
  readonly json: object;
  fields(printer: Printer): void;
}

/** The lease results of etcd's Go client embed the header. So JSON has its fields at the top level, and protobuf has nothing else. */
const leaseReport = ({ header, lines, json, fields }: LeaseResult): Report => ({
  json: () => ({ ...toGoMessage("ResponseHeader", header), ...json }),
  protobuf: () => ResponseHeader.bytes(header ?? {}),
  simple(printer) {
    for (const line of lines) printer.out.line(line);
  },
  fields(printer) {
    printer.headerFields(header);
    fields(printer);
  },
});

const idAndTtlFields =
  ({ id, ttl }: { readonly id: bigint; readonly ttl: number }) =>
  (printer: Printer): void => {
    printer.leaseField("ID", id);
    printer.field("TTL", ttl);
  };

async function grant(invocation: Invocation): Promise<void> {
  const [text] = invocation.expectArgs("TTL");
  const seconds = parseInt64(text, "decimal");
  if (seconds === undefined) throw badArgs(`bad TTL "${displayText(text)}"`);
  const client = await invocation.connect();
  // A repeated grant can at worst leave an unused lease behind.
  const response = await client
    .read(LeaseService.leaseGrant, { ttl: toCounter(seconds) })
    .catch(failWith(EXIT.error, "failed to grant lease: "));
  const { header, id, ttl, error } = response;
  const lines = [`lease ${formatLeaseId(id)} granted with TTL(${ttl}s)`];
  invocation.show(leaseReport({ header, lines, json: { ID: id, TTL: ttl, Error: error }, fields: idAndTtlFields(response) }));
}

async function revoke(invocation: Invocation): Promise<void> {
  const id = parseLeaseId(...invocation.expectArgs("lease ID"));
  const client = await invocation.connect();
  const response = await client.write(LeaseService.leaseRevoke, { id }).catch(failWith(EXIT.error, "failed to revoke lease: "));
  invocation.show({
    json: () => toGoMessage("LeaseRevokeResponse", response),
    simple: (printer) => printer.out.line(`lease ${formatLeaseId(id)} revoked`),
    fields: (printer) => printer.headerFields(response.header),
  });
}

function describeLease({ id, ttl, grantedTtl, keys }: LeaseTimeToLiveResponse, withKeys: boolean): ByteString {
  if (grantedTtl === 0 && ttl === -1) return `lease ${formatLeaseId(id)} already expired`;
  const attached = withKeys ? `, attached keys([${keys.map(latin1).join(" ")}])` : "";
  return `lease ${formatLeaseId(id)} granted with TTL(${grantedTtl}s), remaining(${ttl}s)${attached}`;
}

async function timeToLive(invocation: Invocation): Promise<void> {
  const [text] = invocation.expectArgs("lease ID");
  const client = await invocation.connect();
  const request = { id: parseLeaseId(text), keys: invocation.line.boolean("keys") };
  const response = await client.read(LeaseService.leaseTimeToLive, request).catch(failWith(EXIT.badConnection));
  const { header, id, ttl, grantedTtl, keys } = response;
  const fields = (printer: Printer): void => {
    idAndTtlFields(response)(printer);
    printer.field("GrantedTTL", grantedTtl);
    for (const key of keys) printer.field("Key", quoteBytes(key));
  };
  const json = { id, ttl, "granted-ttl": grantedTtl, keys: keys.length > 0 ? keys : null };
  invocation.show(leaseReport({ header, lines: [describeLease(response, request.keys)], json, fields }));
}

async function list(invocation: Invocation): Promise<void> {
  const client = await invocation.connect();
  const { header, leases } = await client.read(LeaseService.leaseLeases, {}).catch(failWith(EXIT.badConnection));
  const lines = [`found ${leases.length} leases`, ...leases.map(({ id }) => formatLeaseId(id))];
  const fields = (printer: Printer): void => {
    for (const { id } of leases) printer.leaseField("ID", id);
  };
  invocation.show(leaseReport({ header, lines, json: { leases }, fields }));
}

async function keepAlive(invocation: Invocation): Promise<void> {
  const id = parseLeaseId(...invocation.expectArgs("lease ID"));
  const client = await invocation.connect();
  const isOnce = invocation.line.boolean("once");
  const firstTimeoutMs = invocation.line.milliseconds("command-timeout");
  try {
    for await (const renewal of keepLeaseAlive(client.api, id, { context: client.context, firstTimeoutMs })) {
      const { header, ttl } = renewal;
      const lines = [`lease ${formatLeaseId(id)} keepalived with TTL(${ttl})`];
      invocation.show(leaseReport({ header, lines, json: { ID: id, TTL: ttl }, fields: idAndTtlFields(renewal) }));
      if (isOnce) return;
    }
  } catch (error) {
    if (error instanceof CommandFailure) throw error;
    // etcdctl would report the lease as expired and exit with 0, although its state is unknown.
    const why = isOutage(error) ? "the lease could not be renewed in time: " : "";
    throw new CommandFailure(EXIT.badConnection, `${why}${messageOf(error)}`);
  }
  if (isOnce) throw new CommandFailure(EXIT.badConnection, new EtcdError("leaseNotFound").message);
  if (invocation.printer.format === "simple") invocation.out.line(`lease ${formatLeaseId(id)} expired or revoked.`);
}

export const LEASE_COMMAND: Command = {
  summary: "Manage leases",
  subcommands: {
    grant: { usage: "<ttl>", summary: "Create a lease with a TTL in seconds", run: grant },
    revoke: { usage: "<leaseID>", summary: "Revoke a lease and delete its keys", run: revoke },
    timetolive: {
      usage: "<leaseID>",
      summary: "Show a lease's remaining time",
      flags: { keys: toggle("also list the keys that are attached to the lease") },
      run: timeToLive,
    },
    list: { summary: "List all leases", run: list },
    "keep-alive": {
      usage: "<leaseID>",
      summary: "Renew a lease until interrupted",
      flags: { once: toggle("renew it once") },
      run: keepAlive,
    },
  },
};
