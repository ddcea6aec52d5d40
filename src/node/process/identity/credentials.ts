import { createHash, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { replaceFile } from "../../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.ts";
import { type ApiServers, type HttpsOptions, readKubeconfig, StatusError } from "../../../kube/client/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { findIssuer, readBundle } from "../../../lib/pki/index.ts";
import { withClient } from "../with-client.ts";
import { remainingLifetimeFraction } from "./certificates.ts";
import { CLIENT_CERT_FILES, type NodeIdentity, requestClientCertificate, requestWithToken } from "./client-certificate.ts";
import { kubeconfigText } from "./token.ts";

// This module manages the credentials with which a node's kubelet calls the API: it bootstraps a client certificate
// with a token (TLS bootstrapping), renews it, and reloads the CA bundle. Credentials are updated in place, so that new
// connections use them.

/** These tell `requestClientCertificate` whether to keep the node's private key or to generate a new one. */
const KEEP_KEY = "current";
const GENERATE_KEY = "new";

const BOOTSTRAP_TOKEN_PATTERN = /^[a-z0-9]{6}\.[a-z0-9]{16}$/;
/** Renew when less than this fraction of the lifetime is left. Upstream kubelets renew with 10% to 30% left. */
const RENEW_FRACTION = 0.3;

export interface NodeCredentialsOptions {
  /** The path of a kubeconfig with an administrator's or node's certificate, or with a bootstrap token. */
  readonly kubeconfig: string;
  /** The node's name. */
  readonly name: string;
  /** The directory in which the node's certificate is saved. */
  readonly directory: string;
  /** The API servers to fail over between. By default, only the kubeconfig's server is used. */
  readonly servers?: ApiServers;
  /**
   * True during `trimast join`. Only then may the token replace a revoked certificate, so that a restart does not undo
   * `trimast remove`.
   */
  readonly isJoining?: boolean;
}

/** Returns the node's API credentials: the kubeconfig's or, if that has a bootstrap token, a client certificate requested with it. */
export async function loadNodeCredentials(options: NodeCredentialsOptions): Promise<HttpsOptions> {
  const { kubeconfig, name, directory, servers } = options;
  const configured = Object.assign(readKubeconfig(kubeconfig), servers && { servers }, readSavedCaBundle({ kubeconfig, directory }));
  if (!BOOTSTRAP_TOKEN_PATTERN.test(configured.token?.() ?? "")) return configured;
  const { token: _token, ...connectionOptions } = configured;
  const savedCert = CLIENT_CERT_FILES.read(directory, name);
  const remainingFraction = savedCert === undefined ? 0 : remainingLifetimeFraction(savedCert.cert);
  const isSignedByOtherCa =
    savedCert !== undefined && findIssuer(new X509Certificate(savedCert.cert), readBundle(configured.ca ?? "")) === undefined;
  // If another CA signed the certificate, either the node missed a CA rotation and was given a new token, or the cluster
  // has a separate client CA. In the second case the token may have expired, so ignore a failure.
  const newCert = isSignedByOtherCa ? await requestWithToken(configured, options).catch(() => undefined) : undefined;
  if (newCert !== undefined) return { ...connectionOptions, ...newCert };
  const certCredentials = savedCert !== undefined && remainingFraction > 0 ? { ...connectionOptions, ...savedCert } : undefined;
  // The token is needed if there is no valid certificate, or if a joining node's certificate was revoked.
  if (certCredentials === undefined || (options.isJoining && (await isRejectedByApi(certCredentials))))
    return { ...connectionOptions, ...(await requestWithToken(configured, options)) };
  // A renewal authenticates with the current certificate, because the token may have expired.
  return remainingFraction > RENEW_FRACTION
    ? certCredentials
    : { ...connectionOptions, ...(await requestClientCertificate(certCredentials, options, KEEP_KEY)) };
}

/** Returns whether the API rejects the node's saved certificate, as after `trimast remove`. Returns false if the API does not respond. */
export async function isSavedCertificateRefused({ kubeconfig, name, directory }: NodeCredentialsOptions): Promise<boolean> {
  const savedCert = CLIENT_CERT_FILES.read(directory, name);
  if (savedCert === undefined) return false;
  const { token: _token, ...connectionOptions } = { ...readKubeconfig(kubeconfig), ...readSavedCaBundle({ kubeconfig, directory }) };
  return isRejectedByApi({ ...connectionOptions, ...savedCert });
}
const isRejectedByApi = (credentials: HttpsOptions): Promise<boolean> =>
  withClient(credentials, "kubelet", (client) => client.json({ method: "GET", path: "/version" })).then(() => false, isUnauthorized);
const isUnauthorized = (error: unknown): boolean => error instanceof StatusError && error.status.code === 401;

/**
 * Points a bootstrap kubeconfig at another API server, after verifying that the server has the cluster's CA and accepts
 * the node's certificate.
 */
export async function switchApiServer(
  { kubeconfig, name, directory }: NodeCredentialsOptions,
  server: string,
  signal: AbortSignal,
): Promise<void> {
  const savedCert = CLIENT_CERT_FILES.read(directory, name);
  if (savedCert === undefined) throw new Error("the node has no certificate");
  const { token, ...stored } = readKubeconfig(kubeconfig);
  const clientOptions = { ...stored, ...readSavedCaBundle({ kubeconfig, directory }), ...savedCert, server };
  await withClient(clientOptions, "kubelet", (client) => client.json({ method: "GET", path: "/version", signal }));
  replaceFile(kubeconfig, kubeconfigText(server, stored.ca ?? "", token?.() ?? ""));
}

type BundleLocation = Pick<NodeCredentialsOptions, "kubeconfig" | "directory">;
const bundleFile = (directory: string): string => join(directory, "pki", "ca.crt");
/**
 * Returns the first line of the saved CA bundle: a hash of the kubeconfig's CA and token. If either changes, the saved
 * bundle is ignored.
 */
function bundleHeader(kubeconfig: string): string {
  const { ca, token } = readKubeconfig(kubeconfig);
  return `# ${createHash("sha256").update(`${ca} ${token?.()}`).digest("hex")}\n`;
}
/** Saves the CA bundle that the cluster has published, for use after the node restarts. */
export function saveCaBundle({ kubeconfig, directory }: BundleLocation, ca: string): void {
  mkdirSync(dirname(bundleFile(directory)), { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  replaceFile(bundleFile(directory), bundleHeader(kubeconfig) + ca);
}
function readSavedCaBundle({ kubeconfig, directory }: BundleLocation): Pick<HttpsOptions, "ca"> {
  if (!existsSync(bundleFile(directory))) return {};
  const [text, header] = [readFileSync(bundleFile(directory), "utf8"), bundleHeader(kubeconfig)];
  return text.startsWith(header) && readBundle(text).length > 0 ? { ca: text.slice(header.length) } : {};
}

/** How often a kubeconfig is checked for changes. A CA rotation has to wait for this check. */
const KUBECONFIG_POLL_MS = 1_000;
/** How often a running node checks whether its certificate is due for renewal. */
const RENEWAL_CHECK_MS = 60 * 60_000;

export interface RenewalOptions extends NodeCredentialsOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** Called when a renewal fails. */
  readonly failed?: () => void;
}
/**
 * Periodically renews the certificate in `credentials`. If the certificate comes from a kubeconfig, it is reloaded from
 * there instead.
 */
export function startCredentialRenewal(credentials: HttpsOptions, options: RenewalOptions): { stop(): void } {
  if (!usesBootstrappedCertificate(credentials, options)) return watchKubeconfig(credentials, options);
  const failed = ({ message }: Error): void => {
    options.failed?.();
    options.log.warn("cannot renew the node's certificate", { why: message });
  };
  // A `DelayedTask` runs again after `rerunDelayMs` as long as `run` resolves to false or fails.
  const renewalTask = new DelayedTask({
    clock: options.clock,
    onError: failed,
    rerunDelayMs: RENEWAL_CHECK_MS,
    run: () => renewIfDue(credentials, options, RENEW_FRACTION).then(() => false),
  });
  renewalTask.scheduleAfter(RENEWAL_CHECK_MS);
  return renewalTask;
}
/**
 * Polls the kubeconfig, and copies its certificate and any changed CA bundle into `clientOptions`. The file is renewed
 * externally: by the masters for an administrator's certificate, and by the user for a node's.
 */
export function watchKubeconfig(
  clientOptions: HttpsOptions,
  { kubeconfig, clock, log }: Pick<RenewalOptions, "kubeconfig" | "clock" | "log">,
  pollMs = KUBECONFIG_POLL_MS,
): { stop(): void } {
  let lastRead = { text: "", ca: clientOptions.cert === undefined ? undefined : readKubeconfig(kubeconfig).ca };
  let lastFailure = "";
  const pollTask = new DelayedTask({
    clock,
    onError: ({ message }) => {
      if (message !== lastFailure) log.warn("cannot reload the kubeconfig", { file: kubeconfig, why: message });
      lastFailure = message;
    },
    rerunDelayMs: pollMs,
    run: async () => {
      const text = readFileSync(kubeconfig, "utf8");
      // If `clientOptions.credentials` is set, the kubeconfig refers to separate certificate files. Those may have changed
      // even if the kubeconfig itself has not.
      if (text === lastRead.text && clientOptions.credentials === undefined) return false;
      const { cert, key, ca } = readKubeconfig(kubeconfig);
      if (cert !== undefined && key !== undefined) Object.assign(clientOptions, { cert, key });
      if (ca !== undefined && ca !== lastRead.ca) Object.assign(clientOptions, { ca });
      lastRead = { text, ca };
      return false;
    },
  });
  if (clientOptions.cert !== undefined) pollTask.scheduleAfter(pollMs);
  return pollTask;
}
/** Renews the certificate unless more than the given fraction of its lifetime is left. */
export async function renewIfDue(
  credentials: HttpsOptions,
  { name, directory }: Pick<NodeCredentialsOptions, "name" | "directory">,
  fraction: number,
): Promise<void> {
  if (credentials.cert === undefined || remainingLifetimeFraction(credentials.cert) > fraction) return;
  Object.assign(credentials, await requestClientCertificate(credentials, { name, directory }, KEEP_KEY));
}
/** Requests a certificate for a new key. This is done during a CA rotation, so that a leaked key becomes useless. */
export async function replaceKey(credentials: HttpsOptions, node: NodeIdentity): Promise<void> {
  Object.assign(credentials, await requestClientCertificate(credentials, node, GENERATE_KEY));
}
/** Returns true if the certificate was issued to this node through a CSR, rather than read from a kubeconfig. */
export const usesBootstrappedCertificate = (
  { cert }: HttpsOptions,
  { directory, name }: Pick<NodeCredentialsOptions, "name" | "directory">,
): boolean => cert !== undefined && CLIENT_CERT_FILES.read(directory, name)?.cert === cert;

/** Adds an explanation and a suggested fix to the 401 that a removed node gets at startup. */
export function wrapUnauthorizedError(error: unknown, { name, directory }: Pick<NodeCredentialsOptions, "name" | "directory">): unknown {
  if (!isUnauthorized(error) || CLIENT_CERT_FILES.read(directory, name) === undefined) return error;
  const keyFile = join(directory, "pki", "node.key");
  const fix = `repeat trimast join with a new token; if you use trimast node, delete ${keyFile} and start the node with a new token`;
  return new Error(`Unauthorized: the node ${name} was removed, or its certificate is no longer valid. To add the node again, ${fix}`, {
    cause: error,
  });
}
