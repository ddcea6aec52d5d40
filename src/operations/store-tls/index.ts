export { readTls, type TlsFlags, tlsFor } from "./client-tls.js";
