export { type CriApi, type CriCode, CriError } from "./cri-api.ts";
export type * from "./types.ts";
