export { nextNames } from "./search-path.ts";
export { answerFromZone, type ZoneData } from "./zone.ts";
