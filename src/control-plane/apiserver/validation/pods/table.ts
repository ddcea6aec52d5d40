import { ipWarnings } from "../shared/addresses.ts";
import { child, objects, text } from "../shared/read.ts";
import type { RulesTable } from "../types.ts";
import { oncePerSpec } from "./once.ts";
import { ephemeralErrors, resizeErrors } from "./parts.ts";
import { createErrors, updateErrors } from "./pod.ts";
import { statusErrors } from "./status.ts";
import { templateErrors } from "./template.ts";
import { podOptions } from "./tolerated.ts";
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
    create: (o, context) => templateErrors(child(o, "template") ?? {}, "template", podOptions(context)),
    update: (o, old, context) => templateErrors(child(o, "template") ?? {}, "template", podOptions(context, child(old, "template"))),
    warnings: (o, old) =>
      old !== undefined && o.metadata.generation === old.metadata.generation ? [] : templateWarnings(child(o, "template"), "template"),
  },
} satisfies RulesTable;
