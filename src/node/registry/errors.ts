/** Codes of the distribution API, with the status that goes with each. */
const CODES = {
  BLOB_UNKNOWN: 404,
  BLOB_UPLOAD_INVALID: 416,
  BLOB_UPLOAD_UNKNOWN: 404,
  DENIED: 403,
  DIGEST_INVALID: 400,
  MANIFEST_BLOB_UNKNOWN: 404,
  MANIFEST_INVALID: 400,
  MANIFEST_UNKNOWN: 404,
  NAME_INVALID: 404,
  NO_ROOM: 507,
  SIZE_INVALID: 413,
  TAG_INVALID: 400,
  UNAVAILABLE: 503,
  UNSUPPORTED: 405,
} as const;
export type ErrorCode = keyof typeof CODES;
/** Where the distribution API has no code of its own. */
const SENT: Partial<Record<ErrorCode, string>> = { NO_ROOM: "DENIED" };

/** A request that is refused, as its client reads it. */
export class Refusal extends Error {
  override readonly name = "Refusal";
  readonly code: ErrorCode;
  constructor(code: ErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
  get sentCode(): string {
    return SENT[this.code] ?? this.code;
  }
  get status(): number {
    return CODES[this.code];
  }
}
