/** The command line, or a file that it names, cannot be used. */
export class FlagError extends Error {
  override readonly name = "FlagError";
  /** `usage` is an unknown flag or wrong syntax, and `value` a wrong value of a known flag. */
  readonly kind: "usage" | "value";
  constructor(message: string, kind: FlagError["kind"] = "value", options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
