export type * from "./gen/types.ts";
export { type ApiObject, type Draft, type Meta, type Resource, resource, type Template, type TypedResource } from "./object.ts";
export { RESOURCES, UNSTORED } from "./resources.ts";
export type { Sendable } from "./sendable.ts";
