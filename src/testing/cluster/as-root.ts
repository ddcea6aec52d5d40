import type { CallContext, EtcdApi } from "../../store/etcd/api/index.js";

/** Each method of the store takes its context first. `auth` is left as it is. */
export const asRoot = (etcd: EtcdApi): EtcdApi =>
  new Proxy(etcd, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== "function") return member;
      return (context: CallContext, ...rest: readonly unknown[]) => Reflect.apply(member, target, [{ ...context, user: "root" }, ...rest]);
    },
  });
