const SAVED = "TEST_SAVED_EXTRA_CA_CERTS";

/** Parsing the machine's extra CA certificates takes two thirds of a Node.js start, and tests that talk to their own servers do not need them. */
export function setExtraCertificatesAside(): void {
  const file = process.env["NODE_EXTRA_CA_CERTS"];
  if (file !== undefined) process.env[SAVED] = file;
  for (const name of ["NODE_EXTRA_CA_CERTS", "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH"]) delete process.env[name];
}

/** Returns the environment for npm, whose registry may have a certificate from a private CA. */
export const withExtraCertificates = (): NodeJS.ProcessEnv => ({ ...process.env, NODE_EXTRA_CA_CERTS: process.env[SAVED] });
