/**
 * A patch that cannot be carried out. The kinds and Kubernetes' responses:
 * - "malformed": the patch itself is invalid (400, the message as it is)
 * - "failed": an operation does not fit the object (422, a message without reasons)
 * - "copiesTooLarge": the copies of a JSON patch exceed their limit (422; unlike Kubernetes, we name the limit)
 * - "unmergeable": a strategic merge that the object's type does not allow (500, the message as it is)
 * - "tooLarge": the patch exceeds our limits (413)
 */
export class PatchError extends Error {
  override readonly name: string = "PatchError";
  readonly kind: "malformed" | "failed" | "copiesTooLarge" | "unmergeable" | "tooLarge";
  constructor(kind: PatchError["kind"], message: string) {
    super(message);
    this.kind = kind;
  }
}
/** An operation "test" did not hold: some take it for a reason to leave the object as it is. */
export class PatchTestFailed extends PatchError {
  override readonly name = "PatchTestFailed";
  constructor(pointer: string) {
    super("failed", `testing value ${pointer} failed: test failed`);
  }
}
