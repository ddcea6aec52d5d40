import type { CallContext, EtcdApi } from "../../store/etcd/api/index.ts";

/**
 * Wraps the store so that every call runs as etcd's root user. A test cluster then keeps working if the program under
 * test enables authentication. The call's context is always its first argument. The methods under `auth` are not
 * wrapped.
 */
export const asRoot = (etcd: EtcdApi): EtcdApi =>
  new Proxy(etcd, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== "function") return member;
      return (context: CallContext, ...rest: readonly unknown[]) => Reflect.apply(member, target, [{ ...context, user: "root" }, ...rest]);
    },
  });
