export { formatAge, formatExactDuration } from "./durations.ts";
export { pluralize } from "./pluralize.ts";
export { scriptQuote, shellQuote } from "./shell-quote.ts";
