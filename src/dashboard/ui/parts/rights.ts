import { encodeJson } from "../../../lib/base/json/index.ts";
import { fetchJson } from "../api.ts";
import { known, type Read, readValue, useRead } from "./read.ts";

/** What the session's user may do, as the API says. Asked once, then remembered for a while. */
const REMEMBERED_MS = 60_000;

export interface Right {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  /** None: in all of them, or an object of the cluster. */
  readonly namespace?: string;
  readonly name?: string;
}
/** A permission for a non-resource path. */
interface PathRight {
  readonly verb: string;
  readonly path: string;
}
interface Review {
  readonly status?: { readonly allowed?: boolean };
}

const answers = new Map<string, { readonly atMs: number; readonly allowed: Promise<boolean> }>();

/** Rejects if the API cannot say it now. */
function may(right: Right | PathRight): Promise<boolean> {
  const key = encodeJson(right);
  const answer = answers.get(key);
  if (answer !== undefined && performance.now() - answer.atMs < REMEMBERED_MS) return answer.allowed;
  const spec = "path" in right ? { nonResourceAttributes: right } : { resourceAttributes: right };
  const review = { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", spec };
  const allowed = fetchJson<Review>("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", {
    method: "POST",
    body: encodeJson(review),
  }).then(
    ({ status }) => status?.allowed === true,
    (error: Error) => {
      answers.delete(key);
      throw error;
    },
  );
  answers.set(key, { atMs: performance.now(), allowed });
  return allowed;
}

export interface Rights<Name> {
  /** This is false until the API has answered. */
  has(name: Name): boolean;
  readonly read: Read<ReadonlySet<Name>>;
}

export function useRights<Name extends string>(rights: Readonly<Partial<Record<Name, Right | PathRight>>>): Rights<Name> {
  const [read] = useRead<ReadonlySet<Name>>(JSON.stringify(rights), async () => {
    const asked = Object.entries(rights) as [Name, Right | PathRight][];
    return known(new Set((await Promise.all(asked.map(async ([name, right]) => ((await may(right)) ? [name] : [])))).flat()));
  });
  return { read, has: (name) => readValue(read)?.has(name) === true };
}
