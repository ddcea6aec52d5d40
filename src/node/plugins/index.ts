export { type Announcement, type Plugin, type PluginKind, PluginRegistry, type PluginRegistryOptions } from "./registry.ts";
