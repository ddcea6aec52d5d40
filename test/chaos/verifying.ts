// The masters inherit this, so they check costly invariants and overwrite released buffers, as they do under Vitest.
process.env["TRIMAST_VERIFY"] ??= "1";
