import { PutResponse } from "../../../../lib/wire/gen/etcd-rpc.ts";
import {
  AdminService,
  type BackUpResponse,
  type FinishUpgradeResponse,
  type LeaveResponse,
  type StatusResponse,
} from "../../../../lib/wire/gen/trimast-admin.ts";
import type { WriteTrace } from "../../../raft/story/index.ts";
import type { CallContext, PutRequest, PutResult, WithHeader } from "../../api/index.ts";
import { encodeRequest, toHeader, toPutResult } from "../../codec/index.ts";
import type { RemoteOptions } from "./client.ts";
import { Connection } from "./connection.ts";

/** A put that has timed out has a trace too, and the text of its error. */
export type TracedPut = { readonly trace: WriteTrace } & ({ readonly result: WithHeader<PutResult> } | { readonly error: string });

const RETRYABLE = true;
const NOT_RETRYABLE = false;

/** A gRPC client for Trimast's admin service on a member's client port. etcd responds with UNIMPLEMENTED. */
export class RemoteAdmin {
  readonly #connection: Connection;
  constructor(options: RemoteOptions) {
    this.#connection = new Connection({ ...options, nowMs: options.nowMs ?? (() => performance.now()) });
  }

  finishUpgrade(context: CallContext, request: { readonly dryRun: boolean }): Promise<FinishUpgradeResponse> {
    return this.#connection.unary(AdminService.finishUpgrade, context, request, RETRYABLE);
  }

  backUpForUpgrade(context: CallContext): Promise<BackUpResponse> {
    return this.#connection.unary(AdminService.backUpForUpgrade, context, {}, RETRYABLE);
  }

  status(context: CallContext): Promise<StatusResponse> {
    return this.#connection.unary(AdminService.status, context, {}, RETRYABLE);
  }

  raft(context: CallContext): Promise<StatusResponse> {
    return this.#connection.unary(AdminService.raft, context, {}, RETRYABLE);
  }

  async tracePut(context: CallContext, request: PutRequest): Promise<TracedPut> {
    const response = await this.#connection.unary(AdminService.tracePut, context, { put: encodeRequest(request) }, NOT_RETRYABLE);
    const trace = JSON.parse(response.traceJson) as WriteTrace;
    if (response.error !== "") return { trace, error: response.error };
    const put = PutResponse.from(response.put);
    return { trace, result: { ...toPutResult(put), header: toHeader(put.header) } };
  }

  async restart(context: CallContext): Promise<void> {
    await this.#connection.unary(AdminService.restart, context, {}, NOT_RETRYABLE);
  }

  leave(context: CallContext): Promise<LeaveResponse> {
    return this.#connection.unary(AdminService.leave, context, {}, RETRYABLE);
  }

  close(): void {
    this.#connection.close();
  }
}
