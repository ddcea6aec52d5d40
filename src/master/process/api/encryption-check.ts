/** Rejects if the API could not start with it. The API's code is loaded only now: a store's thread does without. */
export async function checkEncryptionFile(encryption: string): Promise<void> {
  const { readFiles } = await import("./api-files.js");
  readFiles({ encryption, authentication: undefined, authorization: undefined });
}
