import { useEffect, useState } from "preact/hooks";
import { encodeJson } from "../../../lib/base/json/index.js";
import { fetchJson } from "../api.js";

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

/** False also if the API cannot say it now. */
export function may(right: Right | PathRight): Promise<boolean> {
  const key = encodeJson(right);
  const known = answers.get(key);
  if (known !== undefined && performance.now() - known.atMs < REMEMBERED_MS) return known.allowed;
  const spec = "path" in right ? { nonResourceAttributes: right } : { resourceAttributes: right };
  const review = { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", spec };
  const allowed = fetchJson<Review>("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", {
    method: "POST",
    body: encodeJson(review),
  }).then(
    ({ status }) => status?.allowed === true,
    () => {
      answers.delete(key);
      return false;
    },
  );
  answers.set(key, { atMs: performance.now(), allowed });
  return allowed;
}

/** The names of those rights that the user has; none until the API answered. */
export function useRights<Name extends string>(rights: Readonly<Partial<Record<Name, Right | PathRight>>>): ReadonlySet<Name> {
  const [held, hold] = useState<ReadonlySet<Name>>(new Set());
  const key = JSON.stringify(rights);
  useEffect(() => {
    let isOver = false;
    const asked = Object.entries(JSON.parse(key) as Record<Name, Right>) as [Name, Right][];
    void Promise.all(asked.map(async ([name, right]) => ((await may(right)) ? [name] : []))).then((names) => {
      if (!isOver) hold(new Set(names.flat()));
    });
    return () => {
      isOver = true;
    };
  }, [key]);
  return held;
}
