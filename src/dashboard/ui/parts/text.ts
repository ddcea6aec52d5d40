import { pluralize as pluralizeWith } from "../../../lib/base/words/index.ts";

const NUMBER = new Intl.NumberFormat("en");
export const formatNumber = (n: number): string => NUMBER.format(n);
/** "1 key", "2 keys". */
export const pluralize = (n: number, thing: string): string => pluralizeWith(n, thing, undefined, formatNumber);
export const megabytes = (bytes: number): string => `${(bytes / 1024 ** 2).toFixed(bytes < 10 * 1024 ** 2 ? 1 : 0)} MB`;

export { formatAge, shellQuote } from "../../../lib/base/words/index.ts";
