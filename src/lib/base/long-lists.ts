// A list that is spread into a call goes onto the stack, which overflows at about 120,000 items. Clients can send lists of that length.

export function pushAll<T>(list: T[], items: Iterable<NoInfer<T>>): void {
  for (const item of items) list.push(item);
}

/** Like `Math.max` and `Math.min`, these return an infinity for an empty list. */
export const maxOf = (numbers: readonly number[]): number => numbers.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
export const minOf = (numbers: readonly number[]): number => numbers.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
