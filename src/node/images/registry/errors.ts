/** "notFound" also covers other responses that a retry would not fix, such as a bad redirect or an oversized body. */
export type RegistryCode = "notFound" | "unauthorized" | "unavailable";
export interface RegistryErrorOptions extends ErrorOptions {
  readonly status?: number | undefined;
  readonly retryAfterMs?: number | undefined;
}

/** An image registry rejected a request, or could not be reached. */
export class RegistryError extends Error {
  override readonly name = "RegistryError";
  readonly code: RegistryCode;
  /** The HTTP status of the registry's response. Failures of the network and of token services have none. */
  readonly status: number | undefined;
  /** The shortest wait before a retry, or undefined if a retry would not help. */
  readonly retryAfterMs: number | undefined;
  constructor(code: RegistryCode, message: string, options: RegistryErrorOptions = {}) {
    super(message, options);
    this.code = code;
    this.status = options.status;
    this.retryAfterMs = options.retryAfterMs;
  }
}

/** Timeouts and broken connections may be transient. A refused connection, an unknown host or a bad certificate would fail again. */
const TRANSIENT_CODES: ReadonlySet<unknown> = new Set(["ETIMEDOUT", "ECONNRESET", "EPIPE", "EAI_AGAIN"]);

export function toNetworkError(url: URL, error: unknown): RegistryError {
  if (error instanceof RegistryError) return error;
  const message = error instanceof Error ? error.message : String(error);
  // The HTTP client reports an idle timeout with an error that has no code.
  const isTransient = !(error instanceof Error && "code" in error) || TRANSIENT_CODES.has(error.code);
  return new RegistryError("unavailable", `${url.host}: ${message}`, { cause: error, retryAfterMs: isTransient ? 0 : undefined });
}
