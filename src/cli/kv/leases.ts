import { keepLeaseAlive, parseLeaseId } from "../../compat/etcdctl/index.ts";
import { hexId, type LeaseId, latin1, NO_LEASE } from "../../lib/base/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { withStore } from "../store-target.ts";
import { parsing, toByteString } from "./arguments.ts";
import { keysJson } from "./json.ts";
import { type KvFlags, printBatched, printJson } from "./keys.ts";
import { wholeNumber } from "./values.ts";

interface LeaseFlags extends KvFlags {
  readonly once?: boolean;
  readonly keys?: boolean;
}

const parseId = (text: string): Promise<LeaseId> => parsing("lease", () => parseLeaseId(toByteString(text), { isUnsigned: true }));

/** `values` are the lines of `-o value`, which a script can use as they are. */
function print(flags: KvFlags, out: Out, json: object, text: string, values: readonly string[]): ExitCode {
  if (flags.output === "json") return printJson(out, json);
  return printBatched(out, (output) => {
    for (const line of flags.output === "value" ? values : [text]) output.line(line);
  });
}

export const grant = (seconds: string, flags: LeaseFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const { id, ttl } = await api.leaseGrant(context, { id: NO_LEASE, ttl: wholeNumber(seconds, "the TTL") });
    return print(flags, out, { id: hexId(id), ttl }, `lease ${hexId(id)} granted with TTL(${ttl}s)`, [hexId(id)]);
  });

export const revoke = (id: string, flags: LeaseFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    await api.leaseRevoke(context, await parseId(id));
    return print(flags, out, { id, revoked: true }, `lease ${id} revoked`, [id]);
  });

/** Renews the lease until Ctrl-C. It waits through an outage for the lease's TTL, or for `--timeout` if that is longer. */
export const keepAlive = (id: string, flags: LeaseFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    process.once("SIGINT", () => process.exit(EXIT.interrupted));
    const timeoutMs = context.deadlineMonotonicMs - performance.now();
    for await (const { ttl } of keepLeaseAlive(api, await parseId(id), { firstTimeoutMs: timeoutMs, outageMsMin: timeoutMs })) {
      print(flags, out, { id, ttl }, `lease ${id} keepalived with TTL(${ttl})`, [`${ttl}`]);
      if (flags.once) return EXIT.done;
    }
    throw new CliError("TE0502", `lease ${id} expired or revoked`);
  });

export const timeToLive = (id: string, flags: LeaseFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const { ttl, grantedTtl, keys } = await api.leaseTimeToLive(context, { id: await parseId(id), keys: flags.keys === true });
    const attached = flags.keys ? `, attached keys([${keys.map(latin1).join(" ")}])` : "";
    const state = ttl < 0 ? "already expired" : `granted with TTL(${grantedTtl}s), remaining(${ttl}s)${attached}`;
    const json = { id, ttl, grantedTtl, ...(flags.keys && keysJson(keys)) };
    return print(flags, out, json, `lease ${id} ${state}`, [`${ttl}`, ...keys.map(latin1)]);
  });

export const list = (flags: LeaseFlags, out: Out): Promise<ExitCode> =>
  withStore(flags, async ({ api, context }) => {
    const leases = (await api.leaseLeases(context)).leases.map(hexId);
    return print(flags, out, { leases }, [`found ${leases.length} leases`, ...leases].join("\n"), leases);
  });
