import { type ServiceError, SocketCalls, statusName } from "../../lib/wire/calls/index.ts";
import { type Device, DRAPluginService } from "../../lib/wire/gen/dra-dra.ts";
import type { Announcement, PluginKind } from "../plugins/index.ts";
import { HEALTH_SERVICES, HealthWatch, type HealthWatchOptions } from "./health-watch.ts";
import { ANSWER_BYTES_MAX, CALL_MS_MAX } from "./limits.ts";

/** How drivers are told which claim is meant. */
export interface ClaimName {
  readonly namespace: string;
  readonly uid: string;
  readonly name: string;
}
/** Names of the interface that this node speaks, in the way that drivers list them; the messages are the same. */
const SERVICES = { "v1.DRAPlugin": "v1", "v1beta1.DRAPlugin": "v1beta1" } as const;
type Service = keyof typeof SERVICES;
const isKnown = (name: string): name is Service => Object.hasOwn(SERVICES, name);

/** A driver of devices that runs on this node. */
export class ClaimDriver {
  readonly name: string;
  /** This is undefined if the driver does not report the health of its devices. */
  readonly health: HealthWatch | undefined;
  readonly #calls: SocketCalls;
  readonly #version: string;
  private constructor(name: string, calls: SocketCalls, version: string, health: HealthWatch | undefined) {
    this.name = name;
    this.health = health;
    this.#calls = calls;
    this.#version = version;
  }
  static open({ name, endpoint, versions }: Announcement, options: HealthWatchOptions): ClaimDriver {
    const service = versions.find(isKnown);
    if (service === undefined)
      throw new Error(`it offers ${versions.join(", ") || "no service"}, and this node speaks ${Object.keys(SERVICES).join(" and ")}`);
    const errorOf = (error: ServiceError): Error =>
      new Error(`rpc error: code = ${statusName(error.code)} desc = ${error.details === "" ? error.message : error.details}`, {
        cause: error,
      });
    const calls = new SocketCalls(endpoint, { answerBytesMax: ANSWER_BYTES_MAX, timeoutMs: CALL_MS_MAX, errorOf });
    const healthService = HEALTH_SERVICES.find((one) => versions.includes(one));
    return new ClaimDriver(
      name,
      calls,
      SERVICES[service],
      healthService === undefined ? undefined : new HealthWatch(calls, healthService, options),
    );
  }
  close(): void {
    this.health?.stop();
    this.#calls.close();
  }

  /** Devices by the claims' uids. Rejects if one of them cannot be had. */
  async prepare(claims: readonly ClaimName[]): Promise<ReadonlyMap<string, readonly Device[]>> {
    const answer = await this.#calls.unary(this.#method("nodePrepareResources"), { claims });
    const prepared = answer.claims.map(({ key, value }) => ({ key, error: value?.error ?? "", devices: value?.devices ?? [] }));
    checkAnswers("NodePrepareResources", claims, prepared);
    return new Map(prepared.map(({ key, devices }) => [key, devices]));
  }
  async unprepare(claims: readonly ClaimName[]): Promise<void> {
    const answer = await this.#calls.unary(this.#method("nodeUnprepareResources"), { claims });
    checkAnswers(
      "NodeUnprepareResources",
      claims,
      answer.claims.map(({ key, value }) => ({ key, error: value?.error ?? "" })),
    );
  }
  #method<Name extends keyof typeof DRAPluginService>(name: Name): (typeof DRAPluginService)[Name] {
    const method = DRAPluginService[name];
    return { ...method, path: method.path.replace(".dra.v1.", `.dra.${this.#version}.`) };
  }
}

/** What such drivers say of themselves when they announce themselves. */
export const claimDrivers = (options: HealthWatchOptions): PluginKind<ClaimDriver> => ({
  type: "DRAPlugin",
  title: "DRA driver",
  open: async (announced) => ClaimDriver.open(announced, options),
});

/** In the kubelet's words. */
function checkAnswers(
  call: string,
  claims: readonly ClaimName[],
  answers: readonly { readonly key: string; readonly error: string }[],
): void {
  for (const { key, error } of answers) {
    const claim = claims.find(({ uid }) => uid === key);
    if (claim === undefined) throw new Error(`${call} returned result for unknown claim UID ${key}`);
    if (error !== "") throw new Error(`${call} failed for ResourceClaim ${claim.name}: ${error}`);
  }
  const skipped = claims.length - answers.length;
  if (skipped !== 0) throw new Error(`${call} skipped ${skipped} ResourceClaims`);
}
