/** This is thrown if the command line of `trimast kube-apiserver`, or a file that it refers to, is invalid. */
export class FlagError extends Error {
  override readonly name = "FlagError";
  /** `usage` means an unknown flag or wrong syntax, and `value` means an invalid value of a known flag. */
  readonly kind: "usage" | "value";
  constructor(message: string, kind: FlagError["kind"] = "value", options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
