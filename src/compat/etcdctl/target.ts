// Decides from the global flags where a command connects, and with which certificates.
import { resolveSrv } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import { fromLatin1 } from "../../lib/base/index.ts";
import { selectUsableEndpoints } from "../../lib/host/index.ts";
import type { RemoteOptions, RemoteTls } from "../../store/etcd/rpc/client/index.ts";
import type { Environment, LocalCluster } from "./environment.ts";
import { badArgs, CommandFailure, EXIT, messageOf } from "./failure.ts";
import { FLOW_CONTROL_WINDOW_BYTES, PING_INTERVAL_MS_MIN, TIMER_MS_MAX } from "./limits.ts";
import { decodeText, trimSpace } from "./syntax/byte-string.ts";
import type { ParsedLine } from "./syntax/flags.ts";

export interface Target extends LocalCluster {
  /** True if the endpoints were not given, but belong to the local cluster. */
  readonly isLocal: boolean;
}

export async function resolveTarget(line: ParsedLine, environment: Environment): Promise<Target> {
  const local =
    (await findLocalCluster(line, environment)) ?? (hasEndpoints(line) ? undefined : await environment.findTemporaryCluster?.());
  const endpoints = local?.endpoints ?? (await resolveEndpoints(line, environment));
  const tls = readTls(line);
  const transport = readTransport(line);
  const optionsFor = (chosen: readonly string[]): RemoteOptions => {
    const options = local?.optionsFor(chosen) ?? { endpoints: selectUsableEndpoints(chosen, tls !== undefined) };
    return { ...options, transport, ...(tls && { tls: { ...options.tls, ...tls } }) };
  };
  return { endpoints, optionsFor, isLocal: local !== undefined };
}

const hasEndpoints = (line: ParsedLine): boolean => line.has("endpoints") || line.string("discovery-srv") !== "";

async function findLocalCluster(line: ParsedLine, { findCluster }: Environment): Promise<LocalCluster | undefined> {
  if (findCluster === undefined) return undefined;
  const [name, dataDir] = ["name", "data-dir"].map((flag) => (line.has(flag) ? decodeText(line.string(flag)) : undefined));
  const choices = [hasEndpoints(line), name !== undefined, dataDir !== undefined];
  if (choices.filter(Boolean).length > 1)
    throw badArgs("--name, --data-dir and endpoints (also those of ETCDCTL_ENDPOINTS) each choose a cluster; give only one of them");
  if (name === "" || dataDir === "") throw badArgs("--name or --data-dir is empty");
  return choices[0] ? undefined : findCluster({ name, dataDir });
}

async function resolveEndpoints(line: ParsedLine, environment: Environment): Promise<readonly string[]> {
  const domain = decodeText(line.string("discovery-srv"));
  if (domain === "") return line.list("endpoints").map((endpoint) => decodeText(trimSpace(endpoint)));
  const name = decodeText(line.string("discovery-srv-name"));
  const lookUp = async (service: string, scheme: string): Promise<readonly string[]> => {
    const records = await resolveSrv(`_${service}${name && `-${name}`}._tcp.${domain}`).catch(() => []);
    return records.map((record) => `${scheme}://${record.name}:${record.port}`);
  };
  const [secure, plain] = await Promise.all([lookUp("etcd-client-ssl", "https"), lookUp("etcd-client", "http")]);
  const acceptsPlain = line.boolean("insecure-discovery");
  if (!acceptsPlain) for (const endpoint of plain) environment.complain(`ignoring discovered insecure endpoint "${endpoint}"`);
  const endpoints = acceptsPlain ? [...secure, ...plain] : secure;
  if (endpoints.length === 0) throw new CommandFailure(EXIT.error, `the DNS lookup of ${domain} gave no usable SRV record`);
  return endpoints;
}

function readTls(line: ParsedLine): RemoteTls | undefined {
  const [ca, cert, key] = ["cacert", "cert", "key"].map((flag) => readPem(line, flag));
  if ((cert === undefined) !== (key === undefined)) throw badArgs("--cert and --key must both be present");
  if (cert && key) checkKeyPair(cert, key);
  const insecureSkipVerify = line.boolean("insecure-skip-tls-verify");
  const needsTls = ca || cert || insecureSkipVerify || !line.boolean("insecure-transport") || expectedServerName(line);
  return needsTls ? { ...(ca && { ca }), ...(cert && key && { cert, key }), insecureSkipVerify } : undefined;
}

function checkKeyPair(cert: Buffer, key: Buffer): void {
  try {
    createSecureContext({ cert, key });
  } catch (error) {
    const isMismatch = (error as NodeJS.ErrnoException).code === "ERR_OSSL_X509_KEY_VALUES_MISMATCH";
    throw badArgs(isMismatch ? "--key does not match the certificate in --cert" : `--cert and --key cannot be used: ${messageOf(error)}`);
  }
}

function readPem(line: ParsedLine, flag: string): Buffer | undefined {
  if (!line.has(flag)) return undefined;
  if (line.string(flag) === "") throw badArgs(`empty string is passed to --${flag} option`);
  try {
    return readFileSync(Buffer.from(fromLatin1(line.string(flag))));
  } catch (error) {
    throw badArgs(`--${flag}: ${messageOf(error)}`);
  }
}

/** DNS is not authenticated, so with secure discovery a server must prove that it belongs to the domain that was asked for. */
const expectedServerName = (line: ParsedLine): string =>
  line.boolean("insecure-discovery") ? "" : decodeText(line.string("discovery-srv"));

function readTransport(line: ParsedLine): NonNullable<RemoteOptions["transport"]> {
  const [sendBytesMax, receiveBytesMax] = [line.integer("max-request-bytes"), line.integer("max-recv-bytes")];
  if (receiveBytesMax > 0n && sendBytesMax > receiveBytesMax)
    throw new CommandFailure(EXIT.badConnection, "--max-recv-bytes must not be less than --max-request-bytes");
  const [intervalMs, timeoutMs] = [line.milliseconds("keepalive-time"), line.milliseconds("keepalive-timeout")];
  const ping = {
    intervalMs: Math.min(Math.max(intervalMs, PING_INTERVAL_MS_MIN), TIMER_MS_MAX),
    timeoutMs: timeoutMs > 0 ? Math.min(timeoutMs, TIMER_MS_MAX) : PING_INTERVAL_MS_MIN,
  };
  const serverName = expectedServerName(line);
  return {
    windowBytes: FLOW_CONTROL_WINDOW_BYTES,
    ...(intervalMs > 0 && { ping }),
    ...(receiveBytesMax > 0n && { receiveBytesMax: Number(receiveBytesMax) }),
    ...(serverName !== "" && { serverName }),
  };
}
