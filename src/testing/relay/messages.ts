import type { Party, RelayBatch } from "../../faults/calls/index.ts";
import type { TlsFiles, TlsSettings } from "../../lib/host/index.ts";
import type { AllowedUsers } from "../../lib/host/node/index.ts";
import type { Issued } from "../../lib/pki/index.ts";
import type { LinkFault } from "./disturbance.ts";

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** These are the master's own settings, and the secret with which it recognizes the relay. */
export interface StoreTls {
  readonly files: TlsFiles;
  readonly versions: TlsSettings;
  readonly secret: string;
}

export interface StoreRoute extends Party {
  readonly side: "store";
  readonly listen: Address;
  readonly target: Address;
  readonly master: string;
  readonly allowedUsers: AllowedUsers;
  readonly tls?: StoreTls | undefined;
}
export interface ApiRoute extends Party {
  readonly side: "api";
  readonly listen: Address;
  /** This is the address that all masters share. */
  readonly target: Address;
  /** This is the certificate in the instance's kubeconfig. */
  readonly identity: Issued;
}
export type Route = StoreRoute | ApiRoute;

export interface RelayConfig {
  readonly dataDir: string;
  readonly routes: readonly Route[];
}

export type RelayCommand =
  | ({ readonly kind: "start" } & RelayConfig)
  /** A master has been stopped or started. The relay responds when its ports refuse or accept accordingly, with a batch up to the present. */
  | { readonly kind: "sync"; readonly serial: number; readonly leaving: readonly string[] }
  /** The relay responds with a batch when the fault is in force. */
  | { readonly kind: "disturb"; readonly serial: number; readonly instance: string; readonly fault: LinkFault | undefined };

export type RelayEvent =
  | { readonly kind: "ready" }
  | { readonly kind: "failed"; readonly message: string }
  | { readonly kind: "batch"; readonly batch: RelayBatch; readonly serial: number | undefined };
