import type { TlsSettings, TlsSide } from "../../lib/host/index.ts";
import { defaultsOf, type Part, type Values } from "./key.ts";
import { type TLS, TLS_CLIENT, type TLS_PEER } from "./keys.ts";
import { tlsFiles } from "./tls-files.ts";

/** Stands for the master's name in a path: one file for all masters. */
const NAME = "{name}";
type Side = typeof TLS_CLIENT | typeof TLS_PEER;
type SideValues = Values<typeof TLS_CLIENT> & Values<typeof TLS_PEER>;

export function tlsSettings({ values, refuse }: Part<typeof TLS>): TlsSettings {
  const fromCluster: TlsSide | undefined = values.cluster === true ? { kind: "cluster" } : undefined;
  const client = values.client === undefined ? fromCluster : sideOf(values.client, "client");
  const peer = values.peer === undefined ? fromCluster : sideOf(values.peer, "peer");
  if (client === undefined && peer === undefined)
    throw refuse("`tls` has certificates for `client`, for `peer`, or for both; or `cluster: true`");
  const { minVersion, maxVersion, cipherSuites = [] } = values;
  if (minVersion === "TLSv1.3" && maxVersion === "TLSv1.2") throw refuse("minVersion 1.3 is greater than maxVersion 1.2", "minVersion");
  return {
    ...(client === undefined ? {} : { client }),
    ...(peer === undefined ? {} : { peer }),
    ...(minVersion === undefined ? {} : { minVersion }),
    ...(maxVersion === undefined ? {} : { maxVersion }),
    ...(cipherSuites.length === 0 ? {} : { cipherSuites }),
  };
}

/** With the master's own paths. */
export function forMaster(tls: TlsSettings, name: string): TlsSettings {
  const own = (value: TlsSide | undefined): TlsSide | undefined =>
    value === undefined
      ? undefined
      : (JSON.parse(JSON.stringify(value), (_key, v: unknown) => (typeof v === "string" ? v.replaceAll(NAME, name) : v)) as TlsSide);
  const client = own(tls.client);
  const peer = own(tls.peer);
  return { ...tls, ...(client === undefined ? {} : { client }), ...(peer === undefined ? {} : { peer }) };
}

function sideOf(part: Part<Side>, use: "client" | "peer"): TlsSide {
  const values: SideValues = part.values;
  const { certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile } = values;
  if (values.auto === true) {
    if (certFile !== undefined || keyFile !== undefined)
      throw part.refuse("`auto` makes its own certificate: leave it or the files out", "auto");
    return { kind: "auto", days: values.validityDays ?? defaultsOf(TLS_CLIENT).validityDays };
  }
  if (certFile === undefined || keyFile === undefined)
    throw part.refuse(`tls.${use} needs \`certFile\` and \`keyFile\`, or \`auto: true\``);
  if ((clientCertFile === undefined) !== (clientKeyFile === undefined))
    throw part.refuse("`clientCertFile` and `clientKeyFile` belong together");
  if (values.clientCertAuth === true && trustedCaFile === undefined)
    throw part.refuse("clientCertAuth needs `trustedCaFile`: whose certificates are good", "clientCertAuth");
  return tlsFiles({ ...values, certFile, keyFile });
}
