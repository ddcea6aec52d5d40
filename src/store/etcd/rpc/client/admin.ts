import {
  AdminService,
  type BackUpResponse,
  type FinishUpgradeResponse,
  type StatusResponse,
} from "../../../../lib/wire/gen/trimast-admin.js";
import type { CallContext } from "../../api/index.js";
import type { RemoteOptions } from "./client.js";
import { Connection } from "./connection.js";

/**
 * A gRPC client for Trimast's admin service on a member's client port. etcd, and releases before 0.4.0, respond with
 * UNIMPLEMENTED. The last argument of each `unary` call says whether it may be retried.
 */
export class RemoteAdmin {
  readonly #connection: Connection;
  constructor(options: RemoteOptions) {
    this.#connection = new Connection({ ...options, nowMs: options.nowMs ?? (() => performance.now()) });
  }

  finishUpgrade(context: CallContext, request: { readonly dryRun: boolean }): Promise<FinishUpgradeResponse> {
    return this.#connection.unary(AdminService.finishUpgrade, context, request, true);
  }

  backUpForUpgrade(context: CallContext): Promise<BackUpResponse> {
    return this.#connection.unary(AdminService.backUpForUpgrade, context, {}, true);
  }

  status(context: CallContext): Promise<StatusResponse> {
    return this.#connection.unary(AdminService.status, context, {}, true);
  }

  async restart(context: CallContext): Promise<void> {
    await this.#connection.unary(AdminService.restart, context, {}, false);
  }

  close(): void {
    this.#connection.close();
  }
}
