import type { CertificateSources } from "../../../src/node/kubelet/certificates/index.ts";

const fail = (): never => {
  throw new Error("this test has no certificates");
};
/** Stands in for the certificate sources of pods whose volumes have none. */
export const NO_CERTIFICATES: Pick<CertificateSources, "load"> = { load: async () => ({ trustBundles: fail, credentialBundle: fail }) };
