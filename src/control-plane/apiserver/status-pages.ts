import { type JsonObject, type KubernetesRelease, LATEST_RELEASE, secondsText } from "../../kube/meta/index.ts";
import { encodeYaml } from "../../kube/schema/index.ts";
import { CounterVec, EXPOSITION_TYPE, familiesText, gauge, type Labels } from "../../lib/base/index.ts";
import { type ApiRequest, type ApiResponse, bytesResponse, jsonText, textResponse } from "./chain/index.ts";
import { type HealthFacts, healthChecks } from "./health.ts";
import { buildLabels } from "./paths.ts";
import type { PathHandler } from "./server.ts";
import { statusForm } from "./status-form.ts";

const NAME = "kube-apiserver";
const WARNING =
  "Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.";
/** What Kubernetes' server would be started with to be as this one is. */
const FLAGS: Readonly<Record<string, string>> = {
  "allow-privileged": "true",
  "anonymous-auth": "true",
  "authorization-mode": "[Node,RBAC]",
  "enable-bootstrap-token-auth": "true",
};

/** Where else to look. */
const PATHS = ["/healthz", "/livez", "/metrics", "/readyz", "/version"];

/** /statusz and /flagz: a first look at a server. `startedMs`: since 1970. */
export function statusPages(startedMs: number, nowMs: () => number, served: () => KubernetesRelease): PathHandler {
  return (request, { path }) => {
    if (path === "/flagz") {
      const lines = Object.entries(FLAGS).map(([flag, value]) => `${flag}=${value}`);
      return shown(request, { kind: "Flagz", lines, fields: { flags: FLAGS } });
    }
    if (path !== "/statusz") return undefined;
    const upMs = Math.max(0, nowMs() - startedMs);
    const goVersion = `none (Node ${process.version})`;
    const binaryVersion = (buildLabels(LATEST_RELEASE)["git_version"] ?? "").replace(/^v/, "");
    const lines = [
      `Started: ${new Date(startedMs).toUTCString()}`,
      `Up: ${upText(upMs)}`,
      `Go version: ${goVersion}`,
      `Binary version: ${binaryVersion}`,
      `Emulation version: ${served().name}`,
      `Paths: ${PATHS.join(" ")}`,
    ];
    const uptimeSeconds = Math.floor(upMs / 1_000);
    const fields = {
      startTime: secondsText(startedMs),
      uptimeSeconds,
      goVersion,
      binaryVersion,
      emulationVersion: served().name,
      paths: PATHS,
    };
    return shown(request, { kind: "Statusz", lines, fields });
  };
}
interface StatusPage {
  readonly kind: "Statusz" | "Flagz";
  readonly lines: readonly string[];
  readonly fields: JsonObject;
}
function shown(request: ApiRequest, { kind, lines, fields }: StatusPage): ApiResponse {
  const form = statusForm(request.header("accept"), kind);
  if (form.kind === "text") return textResponse(200, `\n${NAME} ${kind.toLowerCase()}\n${WARNING}\n\n${lines.join("\n")}\n`);
  const object = { kind, apiVersion: form.apiVersion, metadata: { name: NAME }, ...fields };
  const old = `299 - "This version of the ${kind.toLowerCase()} endpoint is deprecated. Please use a newer version."`;
  const body = form.format === "yaml" ? encodeYaml(object) : jsonText(object, false);
  return bytesResponse(200, `application/${form.format}`, body, new Map(form.isDeprecated ? [["warning", old]] : []));
}
function upText(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const two = (n: number): string => String(n).padStart(2, "0");
  return `${Math.floor(seconds / 3_600)} hr ${two(Math.floor(seconds / 60) % 60)} min ${two(seconds % 60)} sec`;
}

/** Health checks are a few dozen, with two results each. */
const RESULTS_MAX = 200;

/** /metrics/slis: the health checks as numbers. Each reading carries them out and counts them. */
export function healthMetrics(facts: HealthFacts): PathHandler {
  const counts = new CounterVec(RESULTS_MAX);
  return async (_request, { path }) => {
    if (path !== "/metrics/slis") return undefined;
    const results: (readonly [Labels, number])[] = [];
    for (const type of ["healthz", "livez", "readyz"] as const) {
      for (const { name, check } of healthChecks(type, facts)) {
        const isGood = await check(facts);
        results.push([{ name, type }, isGood ? 1 : 0]);
        const status = isGood ? "success" : "error";
        counts.add(`${type} ${name} ${status}`, () => ({ name, status, type }));
      }
    }
    const families = [
      gauge("kubernetes_healthcheck", "1 for a health check that passes.", results),
      counts.family("kubernetes_healthchecks_total", "Health checks by their results."),
    ];
    return bytesResponse(200, EXPOSITION_TYPE, familiesText(families));
  };
}
