import type { RequestAttributes } from "../../faults/table/index.ts";

/** The replicas of the controller that `trimast try` tests authenticate as these users. */
export const FIRST_REPLICA_USER = "program";
export const SECOND_REPLICA_USER = "program-2";

export const isControllerUser = (user: string): boolean => user === FIRST_REPLICA_USER || user === SECOND_REPLICA_USER;

/** Returns the attributes of a Kubernetes API request in which only the user is set. */
export const createUserAttributes = (user: string): RequestAttributes => ({
  side: "api",
  user,
  verb: "",
  resource: "",
  subresource: "",
  name: "",
});
