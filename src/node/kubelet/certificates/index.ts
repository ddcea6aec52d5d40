export { CertificateSources, type CertificateStatus, createNodeCertificates, type NodeCertificates } from "./certificate-sources.ts";
