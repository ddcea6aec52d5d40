/**
 * Maximum nesting depth of transactions. Decoding and applying recurse, and a stack overflow on only one member would stop or split the
 * cluster. etcd's default of 128 operations already limits the depth to 129.
 */
export const TXN_DEPTH_MAX = 1_000;
