import { ipWarnings } from "../shared/addresses.ts";
import { child, objects, text } from "../shared/read.ts";
import type { RulesTable } from "../types.ts";
import { oncePerSpec } from "./once.ts";
import { ephemeralErrors, resizeErrors } from "./parts.ts";
import { createErrors, updateErrors } from "./pod.ts";
import { statusErrors } from "./status.ts";
import { templateErrors, templateTolerance } from "./template.ts";
import { podWarnings, templateWarnings } from "./warnings.ts";

export const PODS = {
  pods: {
    create: oncePerSpec(createErrors),
    update: updateErrors,
    parts: { status: statusErrors, ephemeralcontainers: ephemeralErrors, resize: resizeErrors },
    warnings: (pod, old) => (old === undefined ? podWarnings(pod) : []),
    partWarnings: {
      status: (pod) =>
        ["podIPs", "hostIPs"].flatMap((f) =>
          objects(child(pod, "status"), f).flatMap((o, i) => ipWarnings(`status.${f}[${i}].ip`, text(o, "ip"))),
        ),
    },
  },
  podTemplates: {
    create: (o) => templateErrors(child(o, "template") ?? {}, "template"),
    update: (o, old) => templateErrors(child(o, "template") ?? {}, "template", templateTolerance(child(old, "template"))),
    warnings: (o, old) =>
      old !== undefined && o.metadata.generation === old.metadata.generation ? [] : templateWarnings(child(o, "template"), "template"),
  },
} satisfies RulesTable;
