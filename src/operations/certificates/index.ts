export { type Issued, type IssueOptions, issueCertificates } from "./issue.js";
