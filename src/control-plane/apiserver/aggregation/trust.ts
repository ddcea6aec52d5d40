import { X509Certificate } from "node:crypto";
import { parseJson } from "../../../kube/meta/index.ts";
import { certificatePems } from "../../../lib/pki/codec/index.ts";

/** The ConfigMap that tells aggregated servers which authorities and headers to trust. */
export const TRUST = { namespace: "kube-system", name: "extension-apiserver-authentication" } as const;
export type TrustData = Readonly<Record<string, string>>;

/** The data of one apiserver for the ConfigMap. */
export interface TrustFacts {
  /** PEM of the authority of users' certificates. */
  readonly caPem: string;
  /** PEMs of the certificate that aggregated servers are asked with, and of its authority. */
  readonly frontProxy?: { readonly ca?: string; readonly cert: string };
  /** If set, the CA and the names of all proxies come from here instead of from `frontProxy`. */
  readonly requestHeader?: { readonly ca: string; readonly names: readonly string[] } | undefined;
}
const CLIENT_CA = "client-ca-file";
const PROXY_CA = "requestheader-client-ca-file";
const NAMES = "requestheader-allowed-names";
/** As the requests that go on have them. */
const HEADERS: readonly (readonly [key: string, headers: readonly string[]])[] = [
  ["requestheader-username-headers", ["X-Remote-User"]],
  ["requestheader-uid-headers", ["X-Remote-Uid"]],
  ["requestheader-group-headers", ["X-Remote-Group"]],
  ["requestheader-extra-headers-prefix", ["X-Remote-Extra-"]],
];
/** A certificate is removed this long after it expired, because clocks differ. Source: Kubernetes' controller. */
const OVER_MS = 5 * 60_000;

/** Merges the existing authorities with those of this apiserver: other apiservers of the cluster may have different ones. */
export function trustData(existing: TrustData, facts: TrustFacts, nowMs: number): TrustData {
  const clientCa = { [CLIENT_CA]: joinedCertificates(existing[CLIENT_CA], facts.caPem, nowMs) };
  const { frontProxy, requestHeader } = facts;
  const proxies =
    requestHeader ?? (frontProxy?.ca === undefined ? undefined : { ca: frontProxy.ca, names: [commonNameOf(frontProxy.cert)] });
  if (proxies === undefined) return { ...existing, ...clientCa };
  const lists = [...HEADERS, [NAMES, proxies.names] as const];
  return {
    ...clientCa,
    [PROXY_CA]: joinedCertificates(existing[PROXY_CA], proxies.ca, nowMs),
    ...Object.fromEntries(lists.map(([key, wanted]) => [key, JSON.stringify([...new Set([...listOf(existing[key]), ...wanted])])])),
  };
}

const commonNameOf = (pem: string): string => /^CN=(.*)$/m.exec(new X509Certificate(pem).subject)?.[1] ?? "";

function joinedCertificates(existing: string | undefined, own: string, nowMs: number): string {
  const good = certificatePems(`${existing ?? ""}\n${own}`).flatMap((pem) => {
    try {
      const certificate = new X509Certificate(pem);
      return Date.parse(certificate.validTo) > nowMs - OVER_MS ? [certificate.toString()] : [];
    } catch {
      return [];
    }
  });
  return [...new Set(good)].join("");
}
function listOf(text: string | undefined): readonly string[] {
  try {
    const list: unknown = parseJson(text ?? "[]");
    return Array.isArray(list) ? list.filter((item): item is string => typeof item === "string") : [];
  } catch {
    return [];
  }
}
