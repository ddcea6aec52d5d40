import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { findStoreFolder, masterDirectory, REMOVED_FILE } from "../../cluster/directory/index.ts";
import { KeyRing } from "../../cluster/pki/index.ts";
import { hexId } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { publicKeyHash } from "../../lib/pki/index.ts";
import { KEYS_BY_ROTATION_KIND, type Phase, type Rotation, type RotationKind } from "../../master/rotation/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import type { RemoteOptions } from "../../store/etcd/rpc/client/index.ts";
import type { Report } from "../base/index.ts";
import { readNewKeys } from "./keys.ts";
import { memberLabel, RotationRejectedError, type StoreSession } from "./session.ts";

// This is the first step of `trimast rotate`, which replaces the cluster's CAs or its service account signing key. It runs on one master
// (control-plane process). Each key is kept in a key ring: a set of files that holds both the old and the new key during a rotation.

export interface BeginOptions {
  /** The data directory of a master on this machine. */
  readonly dataDir: string;
  readonly kind: RotationKind;
  /** Builds the store client's options. It rereads the credentials on each call, because the rotation changes them. */
  readonly buildClientOptions: (endpoints: readonly string[]) => RemoteOptions;
  readonly clock: Clock;
}

const ID_BYTES = 6;

/** Returns the unfinished rotation that the store records, if it can be resumed, and otherwise begins a new one. */
export async function beginOrResume(
  session: StoreSession,
  options: BeginOptions,
  report: Report<{ readonly kind: "resumed"; readonly phase: Phase }>,
): Promise<Rotation> {
  const { dataDir, kind } = options;
  const keyRings = KEYS_BY_ROTATION_KIND[kind].map((name) => new KeyRing(dataDir, name)).filter((ring) => ring.exists);
  checkDirectory(options, keyRings, session.members);

  const existing = session.state.rotation;
  if (existing === undefined) return beginRotation(session, kind, keyRings);
  if (existing.kind !== kind)
    throw new RotationRejectedError(
      `another rotation (${existing.kind}) is unfinished, in phase ${existing.phase}`,
      `trimast rotate ${existing.kind}`,
    );

  if (readNewKeys(dataDir, existing) !== undefined) {
    report({ kind: "resumed", phase: existing.phase });
    return existing;
  }
  throwIfOtherMastersHaveKeys(session);
  // No current master has the new keys, so nothing can have been signed with them, and the rotation can start over with other keys.
  return beginRotation(session, kind, keyRings);
}

function throwIfOtherMastersHaveKeys({ state, members }: StoreSession): void {
  const mastersWithKeys = members.filter(({ id }) => state.reports.get(hexId(id))?.kind === "confirmed").map(memberLabel);
  if (mastersWithKeys.length > 0)
    throw new RotationRejectedError("this master does not have the new keys yet", `repeat the command on ${mastersWithKeys.join(" or ")}`);
}

async function beginRotation({ rotationStore, state }: StoreSession, kind: RotationKind, keyRings: readonly KeyRing[]): Promise<Rotation> {
  const keys = keyRings.map((ring) => ({ ring, key: ring.generate() }));
  // `trust` adds a key to the ring's files without using it for signing. Do that before the rotation is recorded in the store,
  // because a rotation whose keys were lost could not be resumed.
  for (const { ring, key } of keys) ring.trust(key);

  const newKeyHashes = Object.fromEntries(keys.map(({ ring, key }) => [ring.name, publicKeyHash(key.keyPem)]));
  const rotation: Rotation = {
    id: randomBytes(ID_BYTES).toString("hex"),
    cluster: state.clusterId,
    kind,
    phase: "trust",
    next: newKeyHashes,
  };
  if (!(await rotationStore.begin(state, rotation)))
    throw new RotationRejectedError("another rotation has just begun", "repeat the command");
  return rotation;
}

function checkDirectory({ dataDir, kind }: BeginOptions, keyRings: readonly KeyRing[], members: readonly Member[]): void {
  const hasLocalData = ({ name }: Member): boolean =>
    name !== "" &&
    existsSync(masterDirectory(dataDir, name)) &&
    !existsSync(join(findStoreFolder(masterDirectory(dataDir, name)), REMOVED_FILE));
  if (!members.some(hasLocalData))
    throw new RotationRejectedError(`no member of the cluster has its data in ${dataDir}`, "run the command on a master");
  if (keyRings.length === 0)
    throw new RotationRejectedError(
      `the cluster has no ${kind === "tokens" ? "API server, so it has no tokens to rotate" : "CA that Trimast manages"}`,
      "check the configuration: trimast config print",
    );
  // An operator may deliberately keep a CA's private key on another machine. A rotation would silently undo that.
  const ringWithoutKey = keyRings.find((ring) => !ring.canSign);
  if (ringWithoutKey !== undefined)
    throw new RotationRejectedError(
      `${ringWithoutKey.keyFile} is missing, and a rotation would write the new private key to that file`,
      "copy the missing file to every master first",
    );
}
