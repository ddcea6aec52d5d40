export { withSourcePlaces } from "./source-places.js";
