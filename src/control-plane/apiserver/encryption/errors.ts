import { internalError, StatusError } from "../../../kube/meta/index.ts";

/** A plugin cannot be reached, so the value may be readable later. Clients get it as Kubernetes' apiservers answer: an internal error. */
export class KeysAway extends StatusError {
  /** For the log. */
  readonly why: string;
  constructor(provider: string, cause: Error) {
    const why = `the KMS provider ${provider} cannot be reached: ${cause.message}`;
    super(internalError(why).status, { cause });
    this.why = why;
  }
}
export const WAITS = "the API waits for a KMS plugin: the store has values with its keys";
/** No provider can read the value. */
export class Unreadable extends Error {}
