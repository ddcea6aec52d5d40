import type { Soon } from "../../lib/host/index.ts";
import type { AdmissionPlugin } from "./admission/index.ts";
import { roleOfNodes } from "./bootstrap/index.ts";
import { type Attributes, type Authorizer, decide } from "./chain/index.ts";
import { createBoundPodsLookup, type NodePermission, nodeAuthorizer, nodeRestriction } from "./nodes/index.ts";
import { allowsResource, rulesIn } from "./rbac/index.ts";
import { getStorageCodec } from "./registry/index.ts";
import { isForImages } from "./registry-clients.ts";
import type { ObjectReader, ResourceRow, ResourceTable } from "./resources/index.ts";
import type { Cacher } from "./storage/index.ts";

/** Nodes run whatever pods name, and pull it from here. */
const isImageRead = ({ path, verb }: Attributes): boolean => isForImages(path) && (verb === "get" || verb === "head");

interface NodeAccessParts {
  readonly reader: ObjectReader;
  readonly cacher: Cacher;
  readonly table: ResourceTable;
  /** All of them, this one included. */
  readonly authorizers: () => readonly Authorizer[];
}

/** Both halves of what kubelets may do: an authorizer, and the admission plugin that looks into what they write. */
export function nodeAccess({ reader, cacher, table, authorizers }: NodeAccessParts): {
  readonly authorizer: Authorizer;
  readonly restriction: AdmissionPlugin;
} {
  const role = roleOfNodes();
  const rules = role === undefined ? [] : rulesIn(role);
  const { decode } = getStorageCodec(table.row("", "pods") as ResourceRow);
  const isAuthorized = (permission: NodePermission): Soon<boolean> => {
    const decision = decide(authorizers(), { ...permission, isResource: true, path: "", version: "v1", subresource: "" });
    return decision instanceof Promise ? decision.then(({ kind }) => kind === "allow") : decision.kind === "allow";
  };
  return {
    authorizer: nodeAuthorizer({
      reader,
      podsOf: createBoundPodsLookup(cacher, decode),
      isCommon: (attributes) => (attributes.isResource ? rules.some((rule) => allowsResource(rule, attributes)) : isImageRead(attributes)),
    }),
    restriction: nodeRestriction({ reader, isAuthorized }),
  };
}
