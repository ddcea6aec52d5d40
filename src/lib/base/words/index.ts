export { formatAge, formatExactDuration } from "./durations.js";
export { pluralize } from "./pluralize.js";
export { shellQuote } from "./shell-quote.js";
