/** A write without a precondition is repeated until it succeeds, or its client has been told that it takes too long. Kubernetes: --request-timeout. */
export const UPDATE_MS_MAX = 60_000;
/** Each attempt loses to another write of the same object. Only a webhook that writes the object itself makes so many. */
export const UPDATE_ATTEMPTS_MAX = 400;
/**
 * A write delays the next write of its object by at most this long, because its webhook may be slow or write the object itself. This is
 * Trimast's choice.
 */
export const TURN_MS_MAX = 250;
/** Kubernetes: attempts to find a free generated name. */
export const GENERATE_NAME_ATTEMPTS_MAX = 8;
/** Kubernetes: characters of a generateName that are kept before the random five. */
export const GENERATE_NAME_BASE_MAX = 58;
export const GENERATED_CHARACTERS = 5;
/** Templates that are recognised: each new object is compared with the last object of each. Ours. */
export const CROWDS_MAX = 8;
/** Field names whose JSON is cached; others are encoded each time. Ours: a pod has about 80 in its first two levels. */
export const KEY_TEXTS_MAX = 512;
