/** Finalizer of a claim whose devices are allocated: the scheduler adds it, the controller of claims removes it. */
export const CLAIM_IN_USE = "resource.kubernetes.io/delete-protection";

export interface DeviceName {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
}
/** Returns whether a DeviceTaintRule's selector matches a device. An empty selector matches all devices, and a missing one none. */
export const selectsDevice = (selector: Partial<DeviceName> | undefined, { driver, pool, device }: DeviceName): boolean =>
  selector !== undefined &&
  (selector.driver ?? driver) === driver &&
  (selector.pool ?? pool) === pool &&
  (selector.device ?? device) === device;
