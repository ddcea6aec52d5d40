import { readFileSync } from "node:fs";
import { connect, isIP } from "node:net";
import { JOIN_PATH } from "../../cluster/directory/index.ts";
import { MEMBERSHIP_CHANGE_MS_MAX } from "../../cluster/membership/index.ts";
import { fromKubeconfig, type HttpsOptions, StatusError } from "../../kube/client/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { httpsUrl, type JoinRequest, type JoinToken, MACHINE_LIMITS } from "../../master/machine/index.ts";
import { ensureBootstrapKubeconfig, withClient } from "../../node/process/index.ts";
import { OperationError } from "../base/index.ts";
import { inTemporaryDirectory } from "../machine/index.ts";

// This is the client side of the `trimast join` protocol: it connects to an existing master (the inviter), verifies
// its CA against the hash in the token, and sends the join request.

/** A connection to an existing master whose CA matches the token. */
export interface JoinEndpoint {
  /** Requests are authenticated with the bootstrap token. */
  readonly clientOptions: HttpsOptions;
  readonly kubeconfig: string;
  /** The local IP address from which this machine reaches that master. */
  readonly localAddress: string;
}

const CONNECT_TIMEOUT_MS = 10_000;

/** Returns the API's URL for an IP address, a host name or a URL, each with or without a port. */
export function parseServer(address: string): string {
  const { api } = MACHINE_LIMITS.PORTS;
  const url = isIP(address) !== 0 ? httpsUrl(address, api) : `https://${address.replace("https://", "")}`;
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  if (parsed?.pathname !== "/" || parsed.username !== "")
    throw new OperationError("wrongValue", "the first argument is a master's address, such as 10.0.0.1 or 10.0.0.1:6443", {
      fix: "trimast join ADDRESS TOKEN",
    });
  // `URL` also reports an empty port for an explicit 443, which is the default of HTTPS.
  const isPortOmitted = parsed.port === "" && !url.endsWith(":443");
  return isPortOmitted ? `https://${parsed.hostname}:${api}` : parsed.origin;
}

export async function connectToJoinEndpoint(server: string, token: JoinToken): Promise<JoinEndpoint> {
  const localAddress = await findLocalAddress(server).catch((error: Error) => {
    const fix = `start that master's service, and open its port ${parseHostAndPort(server).port} to this machine`;
    throw new OperationError("cannotJoin", `${server} cannot be reached: ${error.message}`, { fix });
  });
  // Use a temporary directory, so that the data directory is untouched until the cluster has accepted the machine.
  return inTemporaryDirectory("trimast-join-", async (root) => {
    try {
      // This fetches the master's CA, throws unless it matches the hash in the token, and writes a kubeconfig that trusts it.
      const kubeconfig = readFileSync(await ensureBootstrapKubeconfig({ server, token: token.nodeToken, root }), "utf8");
      return { clientOptions: fromKubeconfig(kubeconfig, { directory: root }), kubeconfig, localAddress };
    } catch (error) {
      throw new OperationError("cannotJoin", (error as Error).message, { cause: error });
    }
  });
}

function findLocalAddress(server: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...parseHostAndPort(server), timeout: CONNECT_TIMEOUT_MS });
    socket.once("timeout", () => socket.destroy(new Error("no response")));
    socket.once("error", reject);
    socket.once("connect", () => {
      resolve(socket.localAddress ?? "");
      socket.destroy();
    });
  });
}

export function sendJoinRequest<JoinResponse>({ clientOptions }: JoinEndpoint, request: JoinRequest): Promise<JoinResponse> {
  const signal = AbortSignal.timeout(3 * MEMBERSHIP_CHANGE_MS_MAX);
  return withClient(clientOptions, "trimast", (client) =>
    client.json<JoinResponse>({ method: "POST", path: JOIN_PATH, body: request, signal }),
  ).catch((error: unknown) => Promise.reject(toJoinError(clientOptions.server, error)));
}

function toJoinError(server: string, error: unknown): OperationError {
  const { message } = error as Error;
  const code = error instanceof StatusError ? error.status.code : undefined;
  const joinError = (what: string, fix?: string): OperationError =>
    new OperationError("cannotJoin", what, { cause: error, ...(fix && { fix }) });
  if (code === 401) return joinError("the token has expired, was used or was removed");
  if (code === 404)
    return joinError(`the master at ${server} runs a version that does not support trimast join`, "upgrade the masters first");
  if (code === 403) return joinError(message);
  const statusAdvice = "run trimast status on a master";
  return joinError(message, code === 409 ? statusAdvice : `repeat the command; if it fails again, ${statusAdvice}`);
}
