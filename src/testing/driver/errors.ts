import { FaultRefused } from "../cluster/index.ts";

/** All but `failed` are defined by JSON-RPC 2.0. */
export const ERROR_CODES = { parse: -32_700, request: -32_600, method: -32_601, params: -32_602, failed: -32_000 } as const;

/** An error of the protocol, as opposed to one that a cluster has thrown. */
export class RpcError extends Error {
  readonly code: number;
  readonly field: string | undefined;

  constructor(kind: keyof typeof ERROR_CODES, message: string, field?: string) {
    super(field === undefined ? message : `${field}: ${message}`);
    this.code = ERROR_CODES[kind];
    this.field = field;
  }
}

export interface ErrorObject {
  readonly code: number;
  readonly message: string;
  readonly data?: { readonly field: string };
}

export function toErrorObject(error: unknown): ErrorObject {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof RpcError) return { code: error.code, message, ...(error.field !== undefined && { data: { field: error.field } }) };
  // A cluster refuses its arguments with these classes, and names the argument in the message.
  const isRefusal = error instanceof RangeError || error instanceof TypeError || error instanceof FaultRefused;
  return { code: isRefusal ? ERROR_CODES.params : ERROR_CODES.failed, message };
}
