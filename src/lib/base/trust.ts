/**
 * Returns node:tls options that trust every certificate of a bundle, as Go's crypto/x509 does: a root, an intermediate, or a leaf.
 * By default OpenSSL accepts only chains that end at a self-signed one. Names, dates and key usages are checked either way.
 */
export function tlsTrustOptions<Pem>(bundle: Pem | undefined): { readonly ca?: Pem; readonly allowPartialTrustChain?: true } {
  return bundle === undefined ? {} : { ca: bundle, allowPartialTrustChain: true };
}

interface ServerInternals {
  readonly _sharedCreds?: { readonly context?: { setAllowPartialTrustChain?(): void } };
}
/**
 * Makes a tls.Server trust every certificate in its client CA bundle. This needs Node's internals, because tls.Server
 * ignores `allowPartialTrustChain`. Call it again after `setSecureContext`. If the internals differ, only chains that
 * end at a root are trusted.
 */
export function trustWholeBundle(server: object): void {
  (server as ServerInternals)._sharedCreds?.context?.setAllowPartialTrustChain?.();
}
