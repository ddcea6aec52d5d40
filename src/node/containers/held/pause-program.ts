import { type Bytes, check } from "../../../lib/base/index.ts";

/**
 * Process 1 of a process namespace that a pod's containers share: it must outlive them, and remove those that their parents left. SIGCHLD is ignored,
 * so the kernel removes them, and the rest is sleep. In machine code it needs no compiler, no image and 4 KiB of memory.
 */
const CODE: Readonly<Record<string, { readonly machine: number; readonly code: string }>> = {
  x64: {
    machine: 62,
    code:
      "b80d000000" + // mov eax, 13     rt_sigaction(
      "bf11000000" + // mov edi, 17       SIGCHLD,
      "488d3513000000" + // lea rsi, [end]    action,
      "31d2" + // xor edx, edx      null,
      "41ba08000000" + // mov r10d, 8       bytes of the mask)
      "0f05" + // syscall
      "b822000000" + // mov eax, 34     pause()
      "0f05" + // syscall
      "ebf7", // jmp             to pause
  },
  arm64: {
    machine: 183,
    code:
      "200280d2" + // mov x0, 17      rt_sigaction(SIGCHLD,
      "81010010" + // adr x1, end       action,
      "020080d2" + // mov x2, 0         null,
      "030180d2" + // mov x3, 8         bytes of the mask)
      "c81080d2" + // mov x8, 134
      "010000d4" + // svc 0
      "000080d2" + // mov x0, 0       ppoll(null,
      "010080d2" + // mov x1, 0         0,
      "020080d2" + // mov x2, 0         null,
      "030080d2" + // mov x3, 0         null)
      "280980d2" + // mov x8, 73
      "010000d4" + // svc 0
      "faffff17", // b               to ppoll
  },
};
/** The kernel's struct sigaction with SIG_IGN as handler. */
const IGNORE_ACTION = "01".padEnd(64, "0");

const BASE_ADDRESS = 0x400000;
const HEADER_BYTES = 64 + 56;

/** An executable file, or undefined for other processors. */
export function pauseProgram(processor: string = process.arch): Bytes | undefined {
  const program = CODE[processor];
  if (program === undefined) return undefined;
  const code = Buffer.from(program.code + IGNORE_ACTION, "hex");
  const file = Buffer.alloc(HEADER_BYTES + code.length);
  file.set([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1]); // ELF, 64 bits, little endian
  file.writeUInt16LE(2, 16); // executable
  file.writeUInt16LE(program.machine, 18);
  file.writeUInt32LE(1, 20);
  file.writeBigUInt64LE(BigInt(BASE_ADDRESS + HEADER_BYTES), 24); // where it begins
  file.writeBigUInt64LE(64n, 32); // the one program header follows
  file.writeUInt16LE(64, 52);
  file.writeUInt16LE(56, 54);
  file.writeUInt16LE(1, 56);
  file.writeUInt32LE(1, 64); // to be loaded,
  file.writeUInt32LE(5, 68); // to be read and executed
  file.writeBigUInt64LE(BigInt(BASE_ADDRESS), 80);
  file.writeBigUInt64LE(BigInt(BASE_ADDRESS), 88);
  file.writeBigUInt64LE(BigInt(file.length), 96);
  file.writeBigUInt64LE(BigInt(file.length), 104);
  file.writeBigUInt64LE(0x10000n, 112);
  check(file.length < 4096, "the program fits into one page");
  file.set(code, HEADER_BYTES);
  return file;
}
