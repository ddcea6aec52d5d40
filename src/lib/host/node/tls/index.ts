export { BrokenCertificate, type CredentialOptions, Credentials } from "./credentials.ts";
export { connectSecurely, type SecureAcceptor, type Secured, type SecureOptions, secureAcceptor } from "./secure.ts";
