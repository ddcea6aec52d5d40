import type { TlsFiles } from "../../lib/host/index.ts";

/** Without what is off or empty: these settings are kept as JSON, and compared. `values` may hold more, such as `auto`. */
export function tlsFiles(values: Omit<TlsFiles, "kind">): TlsFiles {
  const { certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile, crlFile, allowedNames = [], allowedHostnames = [] } = values;
  return {
    kind: "files",
    certFile,
    keyFile,
    ...(clientCertFile !== undefined && clientKeyFile !== undefined ? { clientCertFile, clientKeyFile } : {}),
    ...(trustedCaFile === undefined ? {} : { trustedCaFile }),
    ...(crlFile === undefined ? {} : { crlFile }),
    ...(values.clientCertAuth === true ? { clientCertAuth: true } : {}),
    ...(allowedNames.length === 0 ? {} : { allowedNames }),
    ...(allowedHostnames.length === 0 ? {} : { allowedHostnames }),
    ...(values.skipClientSanCheck === true ? { skipClientSanCheck: true } : {}),
  };
}
