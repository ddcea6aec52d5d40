import { MemberApi } from "../../store/etcd/member/index.js";

const noFastPath = (): undefined => undefined;

/**
 * The in-process etcd API that the library exposes for a member. Version 0.1.0 had three optional fast-path methods, named with
 * the suffix `Soon`, which remain for compatibility. They return undefined, which makes callers fall back to `range`, `put` and
 * `leaseKeepAlive`.
 */
export class MasterApi extends MemberApi {
  readonly rangeSoon = noFastPath;
  readonly putSoon = noFastPath;
  readonly leaseKeepAliveSoon = noFastPath;
}
