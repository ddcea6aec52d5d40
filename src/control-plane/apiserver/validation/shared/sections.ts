import type { JsonObject, KubeObject } from "../../../../kube/meta/index.ts";
import { child } from "./read.ts";

/** An absent one is empty. */
export const specOf = (o: KubeObject): JsonObject => child(o, "spec") ?? {};
export const statusOf = (o: KubeObject): JsonObject => child(o, "status") ?? {};
