// With this, a long run and its masters check costly invariants and overwrite released buffers, as they do under Vitest.
process.env["TRIMAST_VERIFY"] ??= "1";
