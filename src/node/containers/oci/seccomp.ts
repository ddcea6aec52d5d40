import { allowedCalls } from "./system-calls.ts";

/** Families of sockets: 38 reaches the kernel's cryptography, 40 the host of a virtual machine. All others are allowed. */
const ALLOWED_FAMILIES = [
  { index: 0, value: 38, op: "SCMP_CMP_LT" },
  { index: 0, value: 39, op: "SCMP_CMP_EQ" },
  { index: 0, value: 40, op: "SCMP_CMP_GT" },
];
/** All flags of clone(2) that make a namespace. */
const NAMESPACE_FLAGS = 0x7e020000;
/** Linux, 32 bits of Linux, BSD's way of stat, and "tell the present one". */
const PERSONALITIES = [0x0, 0x8, 0x20000, 0x20008, 0xffffffff];
const EPERM = 1;
const ENOSYS = 38;

/** Without x32, which is not in use: each kind of calls costs every start some milliseconds. */
const ARCHITECTURES: Readonly<Record<string, readonly string[]>> = {
  amd64: ["SCMP_ARCH_X86_64", "SCMP_ARCH_X86"],
  arm64: ["SCMP_ARCH_AARCH64", "SCMP_ARCH_ARM"],
  s390x: ["SCMP_ARCH_S390X", "SCMP_ARCH_S390"],
  riscv64: ["SCMP_ARCH_RISCV64"],
};

/** The profile `RuntimeDefault` as OCI writes it, for a container with these capabilities. */
export function defaultSeccomp(capabilities: readonly string[], architecture: string): unknown {
  const allow = (names: readonly string[], ...args: readonly object[]): object => ({ names, action: "SCMP_ACT_ALLOW", args });
  const mayMakeNamespaces = capabilities.includes("CAP_SYS_ADMIN");
  return {
    defaultAction: "SCMP_ACT_ERRNO",
    defaultErrnoRet: EPERM,
    architectures: ARCHITECTURES[architecture] ?? [],
    syscalls: [
      allow(allowedCalls(capabilities)),
      ...ALLOWED_FAMILIES.map((family) => allow(["socket"], family)),
      ...PERSONALITIES.map((value) => allow(["personality"], { index: 0, value, op: "SCMP_CMP_EQ" })),
      ...(mayMakeNamespaces
        ? []
        : [
            allow(["clone"], { index: architecture === "s390x" ? 1 : 0, value: NAMESPACE_FLAGS, valueTwo: 0, op: "SCMP_CMP_MASKED_EQ" }),
            // Its flags lie in memory, where a filter cannot see them. C libraries then use clone.
            { names: ["clone3"], action: "SCMP_ACT_ERRNO", errnoRet: ENOSYS },
          ]),
    ],
  };
}
