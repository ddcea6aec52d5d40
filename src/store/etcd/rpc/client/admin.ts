import {
  AdminService,
  type BackUpResponse,
  type FinishUpgradeResponse,
  type LeaveResponse,
  type StatusResponse,
} from "../../../../lib/wire/gen/trimast-admin.ts";
import type { CallContext } from "../../api/index.ts";
import type { RemoteOptions } from "./client.ts";
import { Connection } from "./connection.ts";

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
