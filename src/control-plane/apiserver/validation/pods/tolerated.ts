import { type JsonObject, labelValueErrors, type ObjectMeta } from "../../../../kube/meta/index.ts";
import { selectorErrors, selectorHasBadValue } from "../shared/labels.ts";
import { nonReserved } from "../shared/paths.ts";
import { child, childAt, entries, has, isTrue, objects, text, texts } from "../shared/read.ts";
import { hugePageMultiple } from "../shared/resource-names.ts";
import type { RuleContext } from "../types.ts";
import { deletionCost, isDeletionCost } from "./annotations.ts";
import type { PodOptions } from "./options.ts";
import { podSecurity } from "./security.ts";
import { allContainers } from "./visit.ts";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

/** Rules that came later than objects: what a stored object already breaks, its updates may go on breaking. */
function toleratedOf(spec: JsonObject, meta: ObjectMeta | undefined): PodOptions {
  const cost = deletionCost(meta?.annotations);
  return {
    anySelectorValue: affinitySelectors(spec).some(selectorHasBadValue),
    anyAffinityValue: nodeValues(spec).some((v) => labelValueErrors(v).length > 0),
    anySpreadSelector: objects(spec, "topologySpreadConstraints").some((c) => selectorErrors(child(c, "labelSelector"), "").length > 0),
    anyTokenPath: tokenPaths(spec).some((p) => nonReserved("", p).length > 0),
    anyDeletionCost: cost !== undefined && !isDeletionCost(cost),
    anyHugePages: hugePages(spec).some(([name, value]) => hugePageMultiple("", name, value).length > 0),
    hostSysctls: podSecurity(spec, "", {}).some((e) => e.detail.startsWith("may not be specified when 'host")),
    restartsOfInit: objects(spec, "initContainers").some(
      (c) =>
        text(c, "restartPolicy") !== "Always" && objects(c, "resizePolicy").some((p) => text(p, "restartPolicy") === "RestartContainer"),
    ),
    devicesOfUsers:
      spec["hostUsers"] === false && allContainers(spec, "").some(({ container }) => objects(container, "volumeDevices").length > 0),
    allowsEmptyImageReference: objects(spec, "volumes").some((volume) => has(volume, "image") && !has(child(volume, "image"), "reference")),
    allowsSysAdminWithoutEscalation: allContainers(spec, "").some(({ container }) => hasSysAdminWithoutEscalation(container)),
  };
}
function hasSysAdminWithoutEscalation(container: JsonObject): boolean {
  const context = child(container, "securityContext");
  return !isTrue(context, "allowPrivilegeEscalation") && texts(child(context, "capabilities"), "add").includes("CAP_SYS_ADMIN");
}

/** Returns the options for a pod or a template. `old` is the stored pod or template, if the write is an update. */
export function podOptions(context: RuleContext | undefined, old?: object): PodOptions {
  const oldSpec = child(old, "spec");
  const isGateOff = context?.release.isOn("SELinuxMount") === false;
  return {
    ...(oldSpec === undefined ? {} : toleratedOf(oldSpec, child(old, "metadata"))),
    allowsOnlyRecursiveRelabeling: isGateOff && !has(child(oldSpec, "securityContext"), "seLinuxChangePolicy"),
  };
}
function affinitySelectors(spec: JsonObject): readonly (JsonObject | undefined)[] {
  return ["podAffinity", "podAntiAffinity"].flatMap((kind) => {
    const affinity = childAt(spec, "affinity", kind);
    const terms = [...objects(affinity, REQUIRED), ...objects(affinity, PREFERRED).map((t) => child(t, "podAffinityTerm") ?? {})];
    return terms.map((t) => child(t, "labelSelector"));
  });
}
const nodeValues = (spec: JsonObject): readonly string[] =>
  objects(childAt(spec, "affinity", "nodeAffinity", REQUIRED), "nodeSelectorTerms").flatMap((t) =>
    objects(t, "matchExpressions").flatMap((e) => texts(e, "values")),
  );
const tokenPaths = (spec: JsonObject): readonly string[] =>
  objects(spec, "volumes").flatMap((v) =>
    objects(child(v, "projected"), "sources").flatMap((s) => {
      const token = child(s, "serviceAccountToken");
      return token === undefined ? [] : [text(token, "path")];
    }),
  );
const hugePages = (spec: JsonObject) =>
  ["containers", "initContainers"].flatMap((l) =>
    objects(spec, l).flatMap((c) => ["limits", "requests"].flatMap((w) => entries(child(c, "resources"), w))),
  );
