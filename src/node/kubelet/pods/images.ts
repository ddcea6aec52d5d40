import { createHash } from "node:crypto";
import type { Container, Pod } from "../../../kube/api/index.ts";
import { nextBackoffMs } from "../../../lib/base/index.ts";
import { CriError, type Image, type RegistryCredentials } from "../../cri/api/index.ts";
import { type Data, type ImageLogin, loginsFor } from "../config/index.ts";
import { isAhead } from "../plan/index.ts";
import type { ImageAccess, PullSecret } from "../pulls/index.ts";
import { PodObjects } from "../volumes/index.ts";
import { type NodeContext, tell } from "./context.ts";
import { PULL_PAUSE_MS, PULL_PAUSE_MS_MAX, PULL_TOLD_MS } from "./limits.ts";
import { StartRefusal } from "./refusal.ts";

interface FailedPull {
  readonly pauseMs: number;
  readonly untilMs: number;
  readonly message: string;
}

/** `name`: of the container that needs it. */
export type WantedImage = Pick<Container, "name" | "image"> & { readonly imagePullPolicy?: Container["imagePullPolicy"] | undefined };

/** A pull secret of the pod. */
interface LoginSource {
  readonly data: Data;
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
}
type PodLogin = ImageLogin<LoginSource>;
type ReadLogins = () => Promise<readonly PodLogin[]>;
interface Pull {
  readonly pod: Pod;
  readonly container: string;
  readonly reference: string;
  readonly readLogins: ReadLogins;
}
interface PullAttempt {
  readonly credentials: RegistryCredentials | undefined;
  /** Whose the image is if it succeeds. */
  readonly access: ImageAccess;
}
const FOR_ALL: ImageAccess = { kind: "all" };
interface PulledNow {
  readonly id: string;
  readonly image: Image;
  readonly access: ImageAccess;
}

/** Gets images for the containers of one pod, with pauses after failures. */
export class PodImages {
  readonly #context: NodeContext;
  readonly #failures = new Map<string, FailedPull>();
  constructor(context: NodeContext) {
    this.#context = context;
  }

  async get(pod: Pod, { name, image: reference = "", imagePullPolicy }: WantedImage): Promise<Image> {
    const { cri } = this.#context;
    const event = { type: "Normal", container: name } as const;
    const present = await cri.imageStatus(reference).catch((error: Error) => {
      const refusal = inspectionRefusal(reference, error);
      tell(this.#context, pod, { ...event, type: "Warning", reason: "InspectFailed", message: refusal.message });
      throw refusal;
    });
    const readLogins = once(() => this.#readLogins(pod, reference));
    if (present !== undefined && imagePullPolicy !== "Always" && (await this.#mayUse(reference, present, readLogins))) {
      const message = `Container image "${reference}" already present on machine and can be accessed by the pod`;
      tell(this.#context, pod, { ...event, reason: "Pulled", message });
      return present;
    }
    if (imagePullPolicy === "Never") {
      // The same for an image that is there for others: whether it is would tell about them.
      const message = `Container image "${reference}" is not present with pull policy of Never`;
      tell(this.#context, pod, { ...event, type: "Warning", reason: "ErrImageNeverPull", message });
      throw new StartRefusal("ErrImageNeverPull", message);
    }
    this.#refuseEarly(pod, name, reference);
    return this.#pull({ pod, container: name, reference, readLogins });
  }

  async #mayUse(reference: string, { id, isImported }: Image, readLogins: ReadLogins): Promise<boolean> {
    // Another pod may have got the same image from a registry.
    if (isImported === true) return true;
    const readSecrets = async () => (await readLogins()).map(({ source, credentials }) => secretOf(source, credentials));
    // If the logins cannot be read, the pull says why.
    return this.#context.pulls.mayUse(reference, id, readSecrets).catch(() => false);
  }

  #refuseEarly(pod: Pod, container: string, reference: string): void {
    const failure = this.#failures.get(reference);
    if (failure === undefined || !isAhead(failure.untilMs, this.#context.clock.wallMs())) return;
    const message = `Back-off pulling image "${reference}"`;
    tell(this.#context, pod, { type: "Normal", reason: "BackOff", message, container });
    throw new StartRefusal("ImagePullBackOff", `${message}: ErrImagePull: ${failure.message}`, failure.untilMs);
  }

  async #readLogins(pod: Pod, reference: string): Promise<readonly PodLogin[]> {
    const names = (pod.spec.imagePullSecrets ?? []).flatMap(({ name }) => name ?? []);
    const objects = new PodObjects(this.#context.client, pod);
    await objects.load("secret", names);
    const namespace = pod.metadata.namespace ?? "";
    const secrets = names.flatMap((name): readonly LoginSource[] => {
      const data = objects.secret(name);
      return data === undefined ? [] : [{ data, name, namespace, uid: objects.uidOfSecret(name) }];
    });
    return loginsFor(reference, secrets);
  }
  /** The pod's own logins go before those of the node. */
  async #attempts(reference: string, logins: readonly PodLogin[]): Promise<readonly PullAttempt[]> {
    const own = logins.map(
      ({ source, credentials }): PullAttempt => ({
        credentials,
        access: { kind: "secrets", secrets: [secretOf(source, credentials)] },
      }),
    );
    const ofNode = (await this.#context.logins.for(reference)).map((credentials): PullAttempt => ({ credentials, access: FOR_ALL }));
    // A machine may have an old login for a registry whose images are public.
    return [...own, ...ofNode, ...(own.length === 0 ? [{ credentials: undefined, access: FOR_ALL }] : [])];
  }
  /** Tries one login after the other. */
  async #download(reference: string, logins: readonly PodLogin[]): Promise<PulledNow> {
    const { cri } = this.#context;
    const failures: string[] = [];
    for (const { credentials, access } of await this.#attempts(reference, logins)) {
      try {
        const image = await cri.imageStatus(await cri.pullImage(reference, credentials));
        if (image === undefined) throw new Error(`image "${reference}" is gone after its pull`);
        return { id: image.id, image, access };
      } catch (error) {
        const { message } = error as Error;
        if (!failures.includes(message)) failures.push(message);
      }
    }
    throw new Error(failures.length === 1 ? failures[0] : `[${failures.join(", ")}]`);
  }
  async #pull({ pod, container, reference, readLogins }: Pull): Promise<Image> {
    const { pulls, clock } = this.#context;
    const say = (type: "Normal" | "Warning", reason: string, message: string): void =>
      tell(this.#context, pod, { type, reason, message, container });
    say("Normal", "Pulling", `Pulling image "${reference}"`);
    const beganMs = clock.monotonicMs();
    try {
      const { image } = await pulls.pull(reference, async () => this.#download(reference, await readLogins()));
      const took = `${((clock.monotonicMs() - beganMs) / 1_000).toFixed(3)}s`;
      say(
        "Normal",
        "Pulled",
        `Successfully pulled image "${reference}" in ${took} (${took} including waiting). Image size: ${image.sizeBytes} bytes.`,
      );
      this.#failures.delete(reference);
      return image;
    } catch (error) {
      const { message } = error as Error;
      say("Warning", "Failed", `Failed to pull image "${reference}": ${message}`);
      const pauseMs = nextBackoffMs(this.#failures.get(reference)?.pauseMs, PULL_PAUSE_MS, PULL_PAUSE_MS_MAX);
      const nowMs = clock.wallMs();
      this.#failures.set(reference, { pauseMs, untilMs: nowMs + pauseMs, message });
      throw new StartRefusal("ErrImagePull", message, nowMs + PULL_TOLD_MS);
    }
  }
}

const secretOf = ({ uid, namespace, name }: LoginSource, credentials: RegistryCredentials): PullSecret => {
  const { username, password, token } = credentials;
  return {
    uid,
    namespace,
    name,
    hash: createHash("sha256")
      .update(JSON.stringify([username, password, token]))
      .digest("hex"),
  };
};
/** Calls `read` when its result is needed first. */
function once<T>(read: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= read());
}

/** A name that no image can have, or a runtime that does not answer. */
function inspectionRefusal(reference: string, error: Error): StartRefusal {
  const quoted = JSON.stringify(reference);
  if (!(error instanceof CriError && error.code === "invalid") && !error.message.includes("invalid reference"))
    return new StartRefusal("ImageInspectError", `Failed to inspect image ${quoted}: ${error.message}`);
  const why = `couldn't parse image name ${quoted}: invalid reference format`;
  return new StartRefusal("InvalidImageName", `Failed to apply default image tag ${quoted}: ${why}`);
}
