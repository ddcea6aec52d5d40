import { isIP } from "node:net";
import type { MasterSettings, NodeSettings } from "../../../cluster/directory/index.ts";
import type { SharedKeys } from "../../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../../cluster/settings/index.ts";
import { isRecord } from "../../../lib/base/index.ts";
import type { ListedMaster } from "../settings.ts";

// These are the JSON request and responses that `trimast join` exchanges with an existing master. A machine joins
// either as a worker, or to run a master (a control-plane process with a store member).

interface JoiningMachine {
  readonly name: string;
  readonly address: string;
}
export interface MasterJoinRequest extends JoiningMachine {
  readonly role: "master";
  /** The last part of a master's join token: an HMAC that proves that the token was created on a master. */
  readonly proof: string;
  /**
   * A random secret with which the joining machine claims the single-use token. The token then stays valid only for requests with the
   * same secret, so that this machine can retry its join.
   */
  readonly claim: string;
  /** The member's ID in hexadecimal, if the machine has a member's data. */
  readonly memberId?: string;
}
export type JoinRequest = (JoiningMachine & { readonly role: "worker" }) | MasterJoinRequest;

export type WorkerJoinResponse = NodeSettings;
export interface MasterJoinResponse {
  /** True if the cluster already lists the request's `memberId`, so nothing was changed. */
  readonly isMember: boolean;
  /** True if an earlier member with this name was removed. */
  readonly hasReplaced: boolean;
  readonly memberId: string;
  readonly clusterId: string;
  /** The cluster's masters. */
  readonly masters: readonly ListedMaster[];
  readonly settings: MasterSettings;
  /** The contents of the responding master's settings.yaml. */
  readonly settingsFile?: string;
  /**
   * The responding master's effective settings, which may differ from its settings file if that was edited since
   * startup. It is absent if that master has no cluster.json.
   */
  readonly specInForce?: ClusterSpec;
  /** The cluster's CA and service account keys. */
  readonly keys: SharedKeys;
}

/** A master's name is also used for its Node and for its subdirectory in the data directory. */
const NAME_PATTERN = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const RESERVED_FOLDER_NAMES = ["backups", "kubeconfig", "leader", "logs", "node", "pki", "recovering", "restoring", "run", "started"];

/** Returns why a machine cannot have this name, or undefined if it can. */
export function validateMachineName(name: string): string | undefined {
  if (!NAME_PATTERN.test(name) || name.includes(".."))
    return "a name must consist of at most 63 lower-case letters, digits, dashes and dots";
  return RESERVED_FOLDER_NAMES.includes(name) || name === "localhost" ? "that name is reserved" : undefined;
}

const CLAIM_CHARS_MAX = 64;

/** Returns undefined if the request is malformed. */
export function parseJoinRequest(value: unknown): JoinRequest | undefined {
  if (!isRecord(value)) return undefined;
  const { role, name, address, proof, claim, memberId } = value;
  if (typeof name !== "string" || validateMachineName(name) !== undefined || typeof address !== "string" || isIP(address) === 0)
    return undefined;
  if (role === "worker") return { role, name, address };
  if (role !== "master" || typeof proof !== "string" || typeof claim !== "string") return undefined;
  if (claim === "" || claim.length > CLAIM_CHARS_MAX) return undefined;
  return { role, name, address, proof, claim, ...(typeof memberId === "string" ? { memberId } : {}) };
}
