/**
 * Maximum nesting depth of transactions. Decoding and applying recurse, and a stack overflow on only one member would stop or split the
 * cluster. This limit matters only if --max-txn-ops is raised, because its default of 128 already limits the depth to 129.
 */
export const TXN_DEPTH_MAX = 1_000;
