import { type KubeObject, tooMany } from "../../../../kube/meta/index.ts";
import { DEVICE_CONDITIONS_MAX } from "../limits.ts";
import { conditionErrors } from "../shared/conditions.ts";
import { csiDriverName } from "../shared/csi.ts";
import { child, has, objects, text } from "../shared/read.ts";
import { type Errors, label, NONE } from "../shared/rules.ts";
import { specOf, statusOf } from "../shared/sections.ts";
import type { KindRules } from "../types.ts";
import { poolName, taintErrors } from "./parts.ts";

const SELECTOR_RULES = { driver: csiDriverName, pool: poolName, device: label };

function specErrors(rule: KubeObject, old?: KubeObject): Errors {
  const selector = child(specOf(rule), "deviceSelector");
  return [
    ...Object.entries(SELECTOR_RULES).flatMap(([name, check]) =>
      has(selector, name) ? check(`spec.deviceSelector.${name}`, text(selector, name)) : NONE,
    ),
    ...taintErrors(child(specOf(rule), "taint") ?? {}, "spec.taint", old && child(specOf(old), "taint")),
  ];
}

function statusErrors(rule: KubeObject): Errors {
  const conditions = objects(statusOf(rule), "conditions");
  return [
    ...conditionErrors(conditions, "status.conditions"),
    ...(conditions.length > DEVICE_CONDITIONS_MAX ? [tooMany("status.conditions", conditions.length, DEVICE_CONDITIONS_MAX)] : NONE),
  ];
}

export const DEVICE_TAINT_RULE: KindRules = { create: (rule) => specErrors(rule), update: specErrors, parts: { status: statusErrors } };
