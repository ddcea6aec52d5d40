export { type FrontProxy, temporaryFrontProxy } from "./front-proxy.js";
export { KeyRing, type KeyRingName, type RingKey } from "./key-ring.js";
export { type Access, accessParts, contextName, kubeconfigPath, kubeconfigText } from "./kubeconfig.js";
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
} from "./machine-pki.js";
export { ensurePki, type Pki, readPki, signerOf, temporaryPki } from "./pki.js";
export { isValidForAtLeast, isValidForHost, KeyDamaged } from "./pki-files.js";
export {
  findEarliestExpiry,
  futureNotBefore,
  prepareOwnCertificates,
  renewIfDue,
  SET_CLOCK_ADVICE,
  startCertificateRenewal,
  waitForClock,
} from "./renewal.js";
