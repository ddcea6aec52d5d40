import { equalJson, invalid, type Json, type KubeObject } from "../../../../kube/meta/index.ts";
import { internalForm } from "../shared/internal-form.ts";
import { metaChangesOf, metaOf } from "../shared/meta-of.ts";
import { child, field } from "../shared/read.ts";
import { type Errors, IMMUTABLE, NONE } from "../shared/rules.ts";
import { specOf } from "../shared/sections.ts";
import { templateMetaErrors } from "../shared/template-meta.ts";
import type { KindRules } from "../types.ts";
import { claimSpecErrors } from "./claim-spec.ts";
import { claimStatusErrors } from "./claim-status.ts";

const specChanged = (o: KubeObject, old: KubeObject): Errors =>
  equalJson(specOf(o), specOf(old)) ? NONE : [invalid("spec", internalForm((field(o, "spec") ?? {}) as Json), IMMUTABLE)];

export const RESOURCE_CLAIM: KindRules = {
  ownMetadata: "all",
  create: (o) => [...metaOf(o), ...claimSpecErrors(specOf(o), "spec")],
  update: (o, old) => [...metaOf(o), ...metaChangesOf(o, old), ...specChanged(o, old)],
  parts: { status: (o, old) => [...metaChangesOf(o, old), ...claimStatusErrors(o, old)] },
};

const templateErrors = (o: KubeObject): Errors => [
  ...metaOf(o),
  ...templateMetaErrors(child(specOf(o), "metadata"), "spec.metadata"),
  ...claimSpecErrors(child(specOf(o), "spec"), "spec.spec"),
];
export const RESOURCE_CLAIM_TEMPLATE: KindRules = {
  ownMetadata: "all",
  create: templateErrors,
  update: (o, old) => [...templateErrors(o), ...metaChangesOf(o, old), ...specChanged(o, old)],
};
