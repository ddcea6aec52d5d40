export type * from "./gen/types.js";
export { type ApiObject, type Draft, type Meta, type Resource, resource, type Template, type TypedResource } from "./object.js";
export { RESOURCES, UNSTORED } from "./resources.js";
export type { Sendable } from "./sendable.js";
