import { type Keys, type MasterSpec, type Settings, TLS, TLS_CLIENT, TLS_PEER, tlsFiles } from "../../cluster/settings/index.ts";
import { isSecure, type Log, type TlsSettings, type TlsSide } from "../../lib/host/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { readTls } from "../../operations/store-tls/index.ts";
import { type EtcdSettings, isTrue, readFlags } from "./flags.ts";

type SideValues = Partial<Settings<typeof TLS_PEER>>;
const SIDES = { client: TLS_CLIENT, peer: TLS_PEER } as const;

/** In etcd's configuration file a side is a map of its own, with names that are the same on both: each name there, and its flag. */
export const SECURITY_SECTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "client-transport-security": sectionOf(TLS_CLIENT),
  "peer-transport-security": sectionOf(TLS_PEER),
};
function sectionOf(keys: Keys): Readonly<Record<string, string>> {
  const names = Object.values(keys).flatMap(({ etcd }) => (etcd?.inSection === undefined ? [] : [[etcd.inSection, etcd.names[0]]]));
  return Object.fromEntries(names) as Readonly<Record<string, string>>;
}

/** Undefined when no flag of TLS is set. */
export function tlsOf(settings: EtcdSettings): TlsSettings | undefined {
  const keys: readonly Keys[] = [TLS, TLS_CLIENT, TLS_PEER];
  if (!keys.some((table) => Object.values(table).some(({ etcd }) => etcd?.names.some((name) => settings.has(name))))) return undefined;
  const { minVersion, maxVersion, cipherSuites = [] } = readFlags(TLS, settings);
  if (minVersion === "TLSv1.3" && maxVersion === "TLSv1.2")
    throw new OperationError("wrongValue", "min version (TLS1.3) is greater than max version (TLS1.2)", {
      fix: "--tls-max-version TLS1.3",
    });
  if (cipherSuites.length > 0 && minVersion === "TLSv1.3")
    throw new OperationError("wrongValue", "cipher suites cannot be configured when only TLS1.3 is enabled", {
      fix: "leave --cipher-suites out",
    });
  const client = sideOf(settings, "client");
  const peer = sideOf(settings, "peer");
  return {
    ...(client === undefined ? {} : { client }),
    ...(peer === undefined ? {} : { peer }),
    ...(minVersion === undefined ? {} : { minVersion }),
    ...(maxVersion === undefined ? {} : { maxVersion }),
    cipherSuites,
  };
}

/** What etcd refuses as well: a secure address without a certificate. */
export function checkCertificates(master: MasterSpec): void {
  const sides = [
    { side: master.tls?.client, urls: master.clientUrls, what: "(--cert-file, --key-file) must be provided for client url" },
    { side: master.tls?.client, urls: master.httpUrls ?? [], what: "(--cert-file, --key-file) must be provided for client url" },
    { side: master.tls?.peer, urls: master.peerUrls, what: "(--peer-cert-file, --peer-key-file) must be provided for peer url" },
  ];
  if (master.tls?.client === undefined && master.metricsUrls?.some(isSecure)) {
    throw new OperationError("wrongValue", "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url", {
      fix: "--auto-tls",
    });
  }
  for (const { side, urls, what } of sides) {
    const url = side === undefined ? urls.find(isSecure) : undefined;
    if (url !== undefined)
      throw new OperationError("wrongValue", `TLS key/cert ${what} ${url} with HTTPS scheme`, { fix: "--auto-tls --peer-auto-tls" });
  }
}

/** As in etcd, certificates are checked only on a side that has certificate files of its own. */
export function warnOfUncheckedCertificates(settings: EtcdSettings, { tls }: MasterSpec, log: Log): void {
  for (const side of ["client", "peer"] as const) {
    const { clientCertAuth, trustedCaFile } = readFlags(SIDES[side], settings);
    if ((clientCertAuth || trustedCaFile) && tls?.[side]?.kind !== "files")
      log.warn("certificates are not checked, because this side has no cert-file and key-file", { side });
  }
}

function sideOf(settings: EtcdSettings, side: "client" | "peer"): TlsSide | undefined {
  const values: SideValues = readFlags(SIDES[side], settings);
  refuseHalf(side, values, "certFile", "keyFile");
  const { certFile, keyFile, validityDays = DAYS_A_YEAR } = values;
  if (certFile === undefined || keyFile === undefined) {
    if (values.auto !== true) return undefined;
    if (validityDays > 0) return { kind: "auto", days: validityDays };
    throw new OperationError("wrongValue", "selfSignedCertValidity is invalid,it should be greater than 0", {
      fix: "--self-signed-cert-validity 1",
    });
  }
  refuseHalf(side, values, "clientCertFile", "clientKeyFile");
  if (values.allowedHostnames?.length && values.allowedNames?.length)
    throw new OperationError("wrongValue", "--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive", {
      fix: "leave one of them out",
    });
  return tlsFiles({ ...values, certFile, keyFile });
}
const DAYS_A_YEAR = 365;

function refuseHalf(
  side: "client" | "peer",
  values: SideValues,
  cert: "certFile" | "clientCertFile",
  key: "keyFile" | "clientKeyFile",
): void {
  if ((values[cert] === undefined) === (values[key] === undefined)) return;
  const [certFlag, keyFlag] = [cert, key].map((name) => `--${SIDES[side][name].etcd?.names[0]}`);
  throw new OperationError("wrongValue", `${certFlag} and ${keyFlag} belong together: one of them is missing`, {
    fix: `${certFlag} FILE ${keyFlag} FILE`,
  });
}

/** For connections to another etcd: --cacert, --cert, --key and --insecure-skip-tls-verify, or the same flags with a prefix. */
export function remoteTlsOf(flags: EtcdSettings, prefix: "" | "discovery-" = "") {
  const file = (name: string) => ({ value: flags.get(`${prefix}${name}`) || undefined, from: `--${prefix}${name}` });
  return readTls({ ca: file("cacert"), cert: file("cert"), key: file("key") }, isTrue(flags.get(`${prefix}insecure-skip-tls-verify`)));
}
