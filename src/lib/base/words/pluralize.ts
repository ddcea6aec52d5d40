/** Returns "1 key" or "2 keys". `format` writes the number. */
export const pluralize = (count: number, one: string, many = `${one}s`, format: (count: number) => string = String): string =>
  `${format(count)} ${count === 1 ? one : many}`;
