import { DEFAULT_REGISTRY } from "../format/index.ts";

/** Docker's registry has another host than its images' names say. Registries on this machine mostly have no certificate. */
export function registryUrl(registry: string): string {
  if (registry === DEFAULT_REGISTRY) return "https://registry-1.docker.io";
  const isLocal = /^(?:localhost|127\.[0-9.]+|\[::1\])(?::[0-9]+)?$/.test(registry);
  return `${isLocal ? "http" : "https"}://${registry}`;
}
