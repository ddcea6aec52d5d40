/** The command line, or a file that it names, cannot be used. */
export class FlagError extends Error {
  override readonly name = "FlagError";
  /** `usage`: no such flag, or a wrong syntax. `value`: the flag exists. */
  readonly kind: "usage" | "value";
  constructor(message: string, kind: FlagError["kind"] = "value", options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
