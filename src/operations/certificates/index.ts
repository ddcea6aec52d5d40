export { type IssuedCertificates, type IssueOptions, issueCertificates } from "./issue.ts";
