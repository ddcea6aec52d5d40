import { StatusError } from "../../../kube/meta/index.ts";

/** The server gave a request up to protect itself: too many came, or this one took too long. */
export class Terminated extends StatusError {
  constructor({ status }: StatusError) {
    super(status);
  }
}
