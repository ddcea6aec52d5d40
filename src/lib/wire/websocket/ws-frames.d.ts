// The package `ws` exports its frame reader and writer, but its type declarations omit them.
declare module "ws" {
  import type { Writable } from "node:stream";

  export class Receiver extends Writable {
    constructor(options: {
      readonly isServer: boolean;
      readonly maxPayload: number;
      readonly maxFragments: number;
      readonly skipUTF8Validation: boolean;
    });
    /** These count the bytes of an incomplete frame, and those of a message's earlier frames. */
    readonly _bufferedBytes: number;
    readonly _messageLength: number;
    /** These are the part of a frame that is read next, and the length of the frame's payload once its header is complete. */
    readonly _state: number;
    readonly _payloadLength: number;
  }

  export const Sender: {
    frame(
      payload: Uint8Array,
      options: {
        readonly fin: boolean;
        readonly opcode: number;
        readonly mask: boolean;
        readonly readOnly: boolean;
        readonly maskBuffer: Uint8Array | undefined;
        readonly generateMask: () => void;
      },
    ): Buffer[];
  };
}
