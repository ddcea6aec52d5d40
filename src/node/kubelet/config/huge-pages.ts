import type { Container, Pod, ResourceRequirements } from "../../../kube/api/index.ts";
import type { LinuxResources } from "../../cri/api/index.ts";
import { wholeOf } from "./fields.ts";
import { containersOf } from "./pod.ts";

const RESOURCE = "hugepages-";
const MEDIUM = "HugePages";
/** As the kernel's control groups name sizes. */
const UNITS = ["B", "KB", "MB", "GB", "TB"] as const;

/** "2MB" for "2Mi". */
function groupSize(size: string): string {
  let [value, unit] = [wholeOf(size), 0];
  for (; value >= 1_024 && value % 1_024 === 0 && unit < UNITS.length - 1; unit++) value /= 1_024;
  return `${value}${UNITS[unit]}`;
}

/** Of each size that the machine has, a container gets what it names, or else its pod: nothing, if neither does. */
export function hugePageLimits(pod: Pod, container: Container, sizes: readonly string[]): LinuxResources["hugepageLimits"] {
  const limits = { ...pod.spec.resources?.limits, ...container.resources?.limits };
  return sizes.map((size) => ({ pageSize: groupSize(size), limitBytes: wholeOf(limits[`${RESOURCE}${size}`]) }));
}

/** The size of the pages of a volume of this medium, as `mount` takes it; undefined: of another medium. Throws if the pod requests no such pages. */
export function hugePageSize(medium: string | undefined, pod: Pod): string | undefined {
  if (!medium?.startsWith(MEDIUM)) return undefined;
  const holders: readonly { readonly resources?: ResourceRequirements | undefined }[] = [pod.spec, ...containersOf(pod)];
  const names = holders.flatMap(({ resources }) => Object.keys(resources?.requests ?? {}));
  const sizes = [...new Set(names.flatMap((name) => (name.startsWith(RESOURCE) ? name.slice(RESOURCE.length) : [])))];
  const wanted = medium === MEDIUM ? sizes : sizes.filter((size) => wholeOf(size) === wholeOf(medium.slice(MEDIUM.length + 1)));
  if (wanted.length > 1) throw new Error(`medium: ${medium} can't be used if container requests multiple huge page sizes`);
  const [size] = wanted;
  if (size === undefined) throw new Error(`medium ${medium}: hugePages storage requires hugePages resource requests`);
  return size.replace(/i$/, "");
}
