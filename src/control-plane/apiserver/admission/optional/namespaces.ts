import { notFound } from "../../../../kube/meta/index.ts";
import type { AdmissionPlugin, AdmissionReader, WriteKind } from "../types.ts";

const NAMESPACES = { group: "", resource: "namespaces" } as const;
const isElsewhere = ({ row }: WriteKind): boolean => row.namespaced && !(row.group === "" && row.resource === "namespaces");

/** Creates the namespace of an object that is created in one that is missing. */
export const provideNamespace = (reader: AdmissionReader, create: (name: string) => Promise<void>): AdmissionPlugin => ({
  name: "NamespaceAutoProvision",
  concerns: (writes) => writes.operation === "CREATE" && isElsewhere(writes),
  admit: async ({ namespace, dryRun }) => {
    if (dryRun || namespace === "" || (await reader.get("", "namespaces", "", namespace)) !== undefined) return;
    await create(namespace);
  },
});

/** Refuses updates and deletions too where the namespace is missing; creations are refused in any case. */
export const namespaceExists = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "NamespaceExists",
  concerns: (writes) => writes.operation !== "CONNECT" && isElsewhere(writes),
  validate: async ({ namespace }) => {
    if (namespace !== "" && (await reader.get("", "namespaces", "", namespace)) === undefined) throw notFound(NAMESPACES, namespace);
  },
});
