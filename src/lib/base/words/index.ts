export { formatAge, formatExactDuration } from "./durations.js";
export { pluralize } from "./pluralize.js";
export { scriptQuote, shellQuote } from "./shell-quote.js";
