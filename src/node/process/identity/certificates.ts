import { createPrivateKey, randomBytes, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.ts";
import type { CertificateSigningRequest } from "../../../kube/api/index.ts";
import { createOnce, type RestClient } from "../../../kube/client/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { createNodeClock } from "../../../lib/host/node/index.ts";
import { keyPemOf, makeRequest, newKeyPair } from "../../../lib/pki/index.ts";

/** PEMs of a certificate and its key. */
export interface Pair {
  readonly cert: string;
  readonly key: string;
}
export const nodeSubject = (name: string) => ({ commonName: `system:node:${name}`, organizations: ["system:nodes"] });

/** From 1, when it was issued, to 0, when it ended. */
export function remainingLifetimeFraction(cert: string): number {
  const { validFrom, validTo } = new X509Certificate(cert);
  const [from, to] = [Date.parse(validFrom), Date.parse(validTo)];
  return Math.max(0, (to - Date.now()) / (to - from));
}

/** A node's certificate in two files of its directory. */
export function certificateFiles(file: string) {
  const filesIn = (directory: string) => ({ cert: join(directory, "pki", `${file}.crt`), key: join(directory, "pki", `${file}.key`) });
  return {
    /** undefined: there is none, it is another node's, or the process ended between writing the two files. */
    read: (directory: string, name: string): Pair | undefined => {
      const files = filesIn(directory);
      if (!existsSync(files.cert) || !existsSync(files.key)) return undefined;
      const [cert, key] = [readFileSync(files.cert, "utf8"), readFileSync(files.key, "utf8")];
      const certificate = new X509Certificate(cert);
      const isOurs =
        certificate.subject.split("\n").includes(`CN=system:node:${name}`) && certificate.checkPrivateKey(createPrivateKey(key));
      return isOurs ? { cert, key } : undefined;
    },
    readKey: (directory: string): string | undefined => {
      const { key } = filesIn(directory);
      return existsSync(key) ? readFileSync(key, "utf8") : undefined;
    },
    createKey: (directory: string): string => {
      const key = keyPemOf(newKeyPair());
      mkdirSync(join(directory, "pki"), { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
      replaceFile(filesIn(directory).key, key);
      return key;
    },
    removeKey: (directory: string): void => rmSync(filesIn(directory).key, { force: true }),
    write: (directory: string, { cert, key }: Pair): void => {
      mkdirSync(join(directory, "pki"), { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
      const files = filesIn(directory);
      replaceFile(files.key, key);
      replaceFile(files.cert, cert);
    },
  };
}

const REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const ASK_MS = 500;
/** Approval by hand takes longer: the pauses grow to this. */
const ASK_MS_MAX = 15_000;
const ASK_GROWTH = 1.1;
/** The node generates its CSR's name itself, so that it can resend the CSR after an unknown outcome. */
const NAME_BYTES = 5;

export class CertificateRefused extends Error {
  override readonly name = "CertificateRefused";
}

export interface Wanted {
  readonly signerName: string;
  readonly names: Parameters<typeof makeRequest>[0];
  readonly purpose: "client auth" | "server auth";
  /** By default a new key is generated. */
  readonly key?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly waitMs: number;
  /** Called once with the request as it is in the API. */
  readonly requested?: (request: CertificateSigningRequest) => Promise<void>;
  readonly signal?: AbortSignal;
}
/** Resolves when the cluster has issued the certificate. */
export async function requestCertificate(client: RestClient, wanted: Wanted): Promise<Pair> {
  const { signerName, names, purpose, key, annotations = {}, waitMs, requested, signal } = wanted;
  const clock = createNodeClock();
  const { requestPem, keyPem } = makeRequest(names, key);
  const name = `node-csr-${randomBytes(NAME_BYTES).toString("hex")}`;
  const read = () => client.json<CertificateSigningRequest>({ method: "GET", path: `${REQUESTS}/${name}` });
  const body = {
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name, annotations },
    spec: { request: Buffer.from(requestPem).toString("base64"), signerName, usages: ["digital signature", purpose] },
  };
  const made = await createOnce(() => client.json<CertificateSigningRequest>({ method: "POST", path: REQUESTS, body }), read);
  await requested?.(made);
  let askMs = ASK_MS;
  for (const deadline = clock.monotonicMs() + waitMs; clock.monotonicMs() < deadline && signal?.aborted !== true;) {
    const { status } = await read();
    const refusal = status?.conditions?.find(({ type }) => type === "Denied" || type === "Failed");
    if (refusal !== undefined)
      throw new CertificateRefused(`the cluster refused the node's certificate: ${refusal.message ?? refusal.reason ?? ""}`);
    if (status?.certificate) return { cert: Buffer.from(status.certificate, "base64").toString(), key: keyPem };
    await pause(clock, askMs, signal);
    askMs = Math.min(ASK_MS_MAX, askMs * ASK_GROWTH);
  }
  throw new Error(`no certificate came: kubectl certificate approve ${made.metadata.name}, and start the node again`);
}
