import type { ResourceHealth } from "../../kube/api/index.ts";
import type { Clock, Timer } from "../../lib/host/index.ts";
import type { SocketCalls } from "../../lib/wire/calls/index.ts";
import { type DeviceHealth, DRAResourceHealthService, HealthStatus } from "../../lib/wire/gen/dra-health.ts";
import { HEALTH_DEVICES_MAX, HEALTH_MESSAGE_BYTES_MAX, HEALTH_RETRY_MS, HEALTH_TIMEOUT_MS, HEALTH_TIMEOUT_MS_MAX } from "./limits.ts";

export type Health = Omit<ResourceHealth, "resourceID">;
export const UNKNOWN_HEALTH: Health = { health: "Unknown" };
/** Drivers announce the service under these names. The preferred one is first. */
export const HEALTH_SERVICES = ["v1.DRAResourceHealth", "v1alpha1.DRAResourceHealth"];

export interface HealthWatchOptions {
  readonly clock: Clock;
  readonly healthChanged: () => void;
}

const ELLIPSIS = "...";
function truncate(message: string): string {
  if (Buffer.byteLength(message) <= HEALTH_MESSAGE_BYTES_MAX) return message;
  const { read } = new TextEncoder().encodeInto(message, new Uint8Array(HEALTH_MESSAGE_BYTES_MAX - ELLIPSIS.length));
  return message.slice(0, read) + ELLIPSIS;
}
function toHealth({ health, message }: DeviceHealth): Health {
  const status = health === HealthStatus.HEALTHY ? "Healthy" : health === HealthStatus.UNHEALTHY ? "Unhealthy" : "Unknown";
  return message === "" ? { health: status } : { health: status, message: truncate(message) };
}

/** Follows what one driver reports about its devices. A report counts until its timeout, and only while the stream is open. */
export class HealthWatch {
  readonly #options: HealthWatchOptions;
  readonly #open: () => { stop(): void };
  readonly #reports = new Map<string, { readonly health: Health; readonly expiry: Timer }>();
  #stream: { stop(): void };
  #retry: Timer | undefined;

  constructor(calls: SocketCalls, service: string, options: HealthWatchOptions) {
    this.#options = options;
    const method = { ...DRAResourceHealthService.nodeWatchResources, path: `/${service}/NodeWatchResources` };
    this.#open = () => calls.follow(method, {}, { answer: ({ devices }) => this.#record(devices), ended: () => this.#reopenLater() });
    this.#stream = this.#open();
  }
  /** `device` is the pool's name, a slash and the device's name. */
  read(device: string): Health {
    return this.#reports.get(device)?.health ?? UNKNOWN_HEALTH;
  }
  stop(): void {
    this.#stream.stop();
    this.#retry?.cancel();
    this.#forgetAll();
  }

  #record(devices: readonly DeviceHealth[]): void {
    const { clock, healthChanged } = this.#options;
    let hasChanged = false;
    for (const report of devices) {
      const key = `${report.device?.poolName ?? ""}/${report.device?.deviceName ?? ""}`;
      const existing = this.#reports.get(key);
      if (existing === undefined && this.#reports.size >= HEALTH_DEVICES_MAX) continue;
      existing?.expiry.cancel();
      const [health, seconds] = [toHealth(report), Number(report.healthCheckTimeoutSeconds)];
      const expiry = clock.after(seconds > 0 ? Math.min(seconds * 1_000, HEALTH_TIMEOUT_MS_MAX) : HEALTH_TIMEOUT_MS, () => {
        this.#reports.delete(key);
        healthChanged();
      });
      this.#reports.set(key, { health, expiry });
      hasChanged ||= existing?.health.health !== health.health || existing?.health.message !== health.message;
    }
    if (hasChanged) healthChanged();
  }
  #reopenLater(): void {
    this.#forgetAll();
    this.#retry = this.#options.clock.after(HEALTH_RETRY_MS, () => {
      this.#stream = this.#open();
    });
  }
  #forgetAll(): void {
    if (this.#reports.size === 0) return;
    for (const { expiry } of this.#reports.values()) expiry.cancel();
    this.#reports.clear();
    this.#options.healthChanged();
  }
}
