export { type FrontProxy, temporaryFrontProxy } from "./front-proxy.ts";
export { KeyRing, type KeyRingName, type RingKey } from "./key-ring.ts";
export { type Access, accessParts, contextName, kubeconfigPath, kubeconfigText } from "./kubeconfig.ts";
export {
  adminAccess,
  apiAddress,
  apiNames,
  findMissingSharedKeyFile,
  installSharedKeys,
  makeMachineFolders,
  prepareCertificates,
  type SharedKeys,
  sharedKeys,
  storeClient,
} from "./machine-pki.ts";
export { ensurePki, type Pki, readPki, signerOf, temporaryPki } from "./pki.ts";
export { isValidForAtLeast, isValidForHost, KeyDamaged } from "./pki-files.ts";
export {
  findEarliestExpiry,
  futureNotBefore,
  prepareOwnCertificates,
  renewIfDue,
  SET_CLOCK_ADVICE,
  startCertificateRenewal,
  waitForClock,
} from "./renewal.ts";
