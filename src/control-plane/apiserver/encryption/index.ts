export { EncryptionConfigError, parseEncryption, type Rule } from "./config.ts";
export { encryptedStore } from "./encrypted-store.ts";
export { Encryption } from "./encryption.ts";
export { KeysAway, WAITS } from "./errors.ts";
export { findMissingKeys } from "./key-check.ts";
export { hashOf } from "./metrics.ts";
