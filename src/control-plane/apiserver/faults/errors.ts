import { StatusError } from "../../../kube/meta/index.ts";

const HTTP_TOO_MANY_REQUESTS = 429;
const HTTP_SERVER_ERROR = 500;

export const isTransientStatus = (code: number): boolean => code === HTTP_TOO_MANY_REQUESTS || code >= HTTP_SERVER_ERROR;

/** An error without a status reaches the client as a 500. */
export const isTransientError = (error: unknown): boolean =>
  !(error instanceof StatusError) || isTransientStatus(error.status.code ?? HTTP_SERVER_ERROR);
