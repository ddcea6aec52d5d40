import { encodeJson, KUBERNETES_MAJOR, type KubernetesRelease } from "../../kube/meta/index.ts";
import { EXPOSITION_TYPE, type Family, familiesText, type Labels } from "../../lib/base/index.ts";
import { type ApiResponse, bytesResponse, JSON_TYPE, jsonText } from "./chain/index.ts";
import { HEALTH_CHECKS } from "./health.ts";
import type { ResourceTable } from "./resources/index.ts";
import type { PathHandler } from "./server.ts";

/** The issuer of service account tokens, for clients that verify them. */
export interface Issuer {
  readonly issuer: string;
  /** URL at which others reach this server: "https://10.0.0.1:6443". */
  readonly address: string;
  /** The URL at which the keys are published, if it is not on this server. */
  readonly jwksUri?: string | undefined;
  readonly keys: { readonly keys: readonly { readonly alg: string }[] };
}
/** Keys change rarely, so clients may cache them this long. Source: Kubernetes' default. */
const KEYS_SECONDS_MAX = 3_600;
const CACHED = new Map([["cache-control", `public, max-age=${KEYS_SECONDS_MAX}`]]);
const JWKS = "/openid/v1/jwks";
const OPENID = "/.well-known/openid-configuration";

const isPath = (path: string, wanted: string): boolean => path === wanted || path === `${wanted}/`;

/** Go's names for the system and its processors. */
const SYSTEMS: Readonly<Record<string, string>> = { win32: "windows" };
const PROCESSORS: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386" };
/** Kubernetes reports its binary's version even while it emulates. Trimast reports the served one, because Helm and many tests read only that. */
const describeBuild = (release: KubernetesRelease) => ({
  major: KUBERNETES_MAJOR,
  minor: `${release.minor}`,
  gitVersion: `${release.version}+trimast`,
  gitCommit: "",
  gitTreeState: "clean",
  buildDate: "1970-01-01T00:00:00Z",
  goVersion: "none",
  // Old versions of kubectl print this; "gc" is the value in every Kubernetes build.
  compiler: "gc",
  platform: `${SYSTEMS[process.platform] ?? process.platform}/${PROCESSORS[process.arch] ?? process.arch}`,
});
/** As Prometheus' names have them. */
export const buildLabels = (release: KubernetesRelease): Labels =>
  Object.fromEntries(
    Object.entries(describeBuild(release)).map(([key, value]) => [key.replace(/[A-Z]/g, (c) => `_${c.toLowerCase()}`), value]),
  );

export const versionPath =
  (table: ResourceTable): PathHandler =>
  (_request, info) => {
    if (!isPath(info.path, "/version")) return undefined;
    const { major, minor, ...build } = describeBuild(table.release);
    const version = {
      major,
      minor,
      emulationMajor: major,
      emulationMinor: minor,
      minCompatibilityMajor: major,
      minCompatibilityMinor: `${table.release.minor - 1}`,
      ...build,
    };
    return bytesResponse(200, JSON_TYPE, jsonText(version, true));
  };

/** OpenID discovery of the token issuer, and its public keys. */
export function issuerPaths(of: Issuer): PathHandler {
  return (_request, info) => {
    if (isPath(info.path, JWKS)) return bytesResponse(200, "application/jwk-set+json", encodeJson(of.keys), CACHED);
    if (!isPath(info.path, OPENID)) return undefined;
    const document = {
      issuer: of.issuer,
      jwks_uri: of.jwksUri ?? `${of.address}${JWKS}`,
      response_types_supported: ["id_token"],
      subject_types_supported: ["public"],
      id_token_signing_alg_values_supported: [...new Set(of.keys.keys.map(({ alg }) => alg))].sort(),
    };
    return bytesResponse(200, JSON_TYPE, encodeJson(document), CACHED);
  };
}

/** "/": every path that leads somewhere, but for the resources themselves. */
export function indexPath(table: ResourceTable): PathHandler {
  return (_request, info) => {
    if (info.path !== "/" && info.path !== "/index.html" && info.path !== "") return undefined;
    return bytesResponse(200, JSON_TYPE, encodeJson({ paths: indexOf(table) }, undefined, 2));
  };
}
function indexOf(table: ResourceTable): readonly string[] {
  const groups = table.rows.filter((r) => r.group !== "");
  const health = Object.entries(HEALTH_CHECKS).flatMap(([root, checks]) => [`/${root}`, ...checks.map((c) => `/${root}/${c.name}`)]);
  const all = [
    OPENID,
    "/api",
    "/api/v1",
    "/apis",
    "/apis/",
    ...groups.flatMap((r) => [`/apis/${r.group}`, ...r.versions.map((v) => `/apis/${r.group}/${v.name}`)]),
    ...health,
    "/flagz",
    "/metrics",
    "/metrics/slis",
    "/openapi/v2",
    "/openapi/v3",
    "/openapi/v3/",
    JWKS,
    "/statusz",
    "/version",
  ];
  return [...new Set(all)].sort();
}

/** Counted when asked: nothing is kept between two readings. */
export function metricsPath(families: () => readonly Family[]): PathHandler {
  return (_request, info): ApiResponse | undefined =>
    info.path === "/metrics" ? bytesResponse(200, EXPOSITION_TYPE, familiesText(families())) : undefined;
}
