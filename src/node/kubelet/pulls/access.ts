import { SECRETS_LEARNT_MAX } from "./limits.ts";

/** The login that pulled an image: where it was, and its hash. */
export interface PullSecret {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly hash: string;
}
/** Which pods may use an image under one of its names without asking its registry. */
export type ImageAccess = { readonly kind: "all" } | { readonly kind: "secrets"; readonly secrets: readonly PullSecret[] };
/** By the image's name in pods, without tag and digest: a login may be good for one repository alone. */
export type PulledImage = Readonly<Record<string, ImageAccess>>;

export type Decision =
  /** `learnt`: a secret to remember, with which the next question is answered sooner. */
  | { readonly kind: "use"; readonly learnt?: PullSecret }
  /** The registry decides. */
  | { readonly kind: "pull" };

export interface PresentImage {
  readonly repository: string;
  /** undefined: no pull of it is known to have ended. */
  readonly pulled: PulledImage | undefined;
  /** A pull of it began. */
  readonly wasAskedFor: boolean;
}

/**
 * Whether a pod may use an image that is on the node. Images that were imported, not pulled, are there for all pods. Source: Kubernetes' pullmanager, with
 * its default policy NeverVerifyPreloadedImages.
 */
export async function decideUse(image: PresentImage, readSecrets: () => Promise<readonly PullSecret[]>): Promise<Decision> {
  const { repository, pulled, wasAskedFor } = image;
  if (pulled === undefined) return wasAskedFor ? { kind: "pull" } : { kind: "use" };
  const access = accessOf(pulled, repository);
  if (access === undefined) return { kind: "pull" };
  if (access.kind === "all") return { kind: "use" };
  return access.secrets.length === 0 ? { kind: "pull" } : matchSecrets(access.secrets, await readSecrets());
}

/** The same login in another secret is as good, and so is a secret that worked before and has a new login. */
function matchSecrets(known: readonly PullSecret[], own: readonly PullSecret[]): Decision {
  const mayLearn = known.length < SECRETS_LEARNT_MAX;
  for (const secret of own)
    for (const one of known) {
      const isSame = isSamePlace(one, secret);
      if (one.hash === secret.hash) return isSame || !mayLearn ? { kind: "use" } : { kind: "use", learnt: secret };
      if (isSame && mayLearn) return { kind: "use", learnt: secret };
    }
  return { kind: "pull" };
}
const isSamePlace = (a: PullSecret, b: PullSecret): boolean => a.uid === b.uid && a.namespace === b.namespace && a.name === b.name;

/** What is known after another pull under this name. */
export function addAccess(image: PulledImage, repository: string, access: ImageAccess): PulledImage {
  const existing = accessOf(image, repository);
  if (existing === undefined || access.kind === "all") return { ...image, [repository]: access };
  if (existing.kind === "all") return image;
  const others = existing.secrets.filter((one) => !access.secrets.some((secret) => isSamePlace(one, secret)));
  return { ...image, [repository]: { kind: "secrets", secrets: [...others, ...access.secrets] } };
}

/** An image may be called `constructor`. */
const accessOf = (image: PulledImage, repository: string): ImageAccess | undefined =>
  Object.hasOwn(image, repository) ? image[repository] : undefined;

/** An image's name in a pod without its tag and digest. */
export const repositoryOf = (image: string): string => {
  const [name = ""] = image.split("@");
  const tag = name.lastIndexOf(":");
  return tag > name.lastIndexOf("/") ? name.slice(0, tag) : name;
};
