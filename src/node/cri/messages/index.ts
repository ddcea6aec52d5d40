export { labelsOf, toEntries } from "./labels.ts";
export { mountOf, toMount } from "./mounts.ts";
export { namespacesOf, toNamespaces } from "./namespaces.ts";
export { resourcesOf, toResources } from "./resources.ts";
export { msOf, toNanos } from "./times.ts";
