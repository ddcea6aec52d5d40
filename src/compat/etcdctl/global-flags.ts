import type { Environment } from "./environment.ts";
import { CommandFailure, EXIT } from "./failure.ts";
import { type ByteString, encodeText } from "./syntax/byte-string.ts";
import { type FlagTable, type ParsedLine, toggle } from "./syntax/flags.ts";

export const GLOBAL_FLAGS: FlagTable = {
  endpoints: { type: "list", default: "127.0.0.1:2379", help: "client addresses, separated by commas" },
  debug: toggle("print the settings to standard error"),
  "write-out": { type: "string", short: "w", default: "simple", help: "fields, json, protobuf, simple or table" },
  hex: toggle("print keys, values and IDs in hexadecimal"),
  "dial-timeout": { type: "duration", default: "2s", help: "time allowed for connecting and logging in with --user" },
  "command-timeout": { type: "duration", default: "5s", help: "time allowed for a request" },
  "keepalive-time": { type: "duration", default: "2s", help: "ping the server after this time, which is raised to 10s; 0 turns pings off" },
  "keepalive-timeout": { type: "duration", default: "6s", help: "close the connection if a ping has no response for this long" },
  "max-request-bytes": { type: "integer", help: "largest request that is sent (0 means 2 MiB)" },
  "max-recv-bytes": { type: "integer", help: "largest response that is accepted (0 means no limit)" },
  "insecure-transport": {
    type: "boolean",
    default: "true",
    help: "use no TLS for endpoints without a scheme, unless certificates are given",
  },
  "insecure-discovery": { type: "boolean", default: "true", help: "accept SRV records of endpoints without TLS" },
  "insecure-skip-tls-verify": toggle("do not verify the server's certificate"),
  cert: { type: "string", help: "file of the client certificate" },
  key: { type: "string", help: "file of the client certificate's key" },
  cacert: { type: "string", help: "file of the CA certificates" },
  "auth-jwt-token": { type: "string", isSecret: true, help: "authenticate with this token instead of a user" },
  user: { type: "string", isSecret: true, help: "name[:password]; a missing password is asked for" },
  password: { type: "string", isSecret: true, help: "password of --user" },
  "discovery-srv": { type: "string", short: "d", help: "take the endpoints from the SRV records of this domain" },
  "discovery-srv-name": { type: "string", help: "suffix of the service name in these records" },
};

/** Only `trimast etcdctl` has these flags. */
export const CLUSTER_FLAGS: FlagTable = {
  "data-dir": { type: "string", help: "without endpoints, use the cluster of this directory (default: .trimast, or TRIMAST_DATA_DIR)" },
  name: { type: "string", help: "without endpoints, use the cluster with this name in trimast ls (or TRIMAST_NAME)" },
};

const PREFIX = "ETCDCTL_";
const WATCH_VARIABLES = ["ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END"];
export const variableOf = (flag: string): string => `${PREFIX}${flag.toUpperCase().replaceAll("-", "_")}`;

/** Node.js has replaced any bytes of a variable that are not UTF-8, so a replacement character may stand for anything. */
export function readVariable({ variables }: Environment, name: string): ByteString {
  const value = variables[name] ?? "";
  if (value.includes("\ufffd")) throw new CommandFailure(EXIT.badArgs, `${name} is not valid UTF-8`);
  return encodeText(value);
}

/** Sets these flags from their variables. As in etcdctl, a variable and its flag must not both be given. */
export function applyVariables(line: ParsedLine, flags: readonly string[], environment: Environment): void {
  const known = new Map(flags.map((flag) => [variableOf(flag), flag]));
  for (const [variable, raw] of Object.entries(environment.variables)) {
    if (raw === undefined || !variable.startsWith(PREFIX) || WATCH_VARIABLES.includes(variable)) continue;
    const flag = known.get(variable);
    if (flag === undefined) environment.complain(`Warning: unrecognized environment variable ${variable}`);
    else if (line.has(flag))
      throw new CommandFailure(EXIT.error, `conflicting environment variable ${variable} is shadowed by --${flag}; remove one of them`);
    else if (raw !== "") line.set(flag, readVariable(environment, variable), variable);
  }
}
