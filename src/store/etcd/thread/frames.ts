import { asBuffer, type Bytes, NO_BYTES } from "../../../lib/base/index.ts";

/**
 * What the threads tell each other about a call.
 *
 * | kind    | from   | number                                  | body                 |
 * |---------|--------|-----------------------------------------|----------------------|
 * | token   | caller | -                                       | the user's token, before the call is opened |
 * | open    | caller | method, and how long the caller waits   | the first request    |
 * | openLed | caller | the same, of a call that needs a leader | the first request    |
 * | data    | both   | -                                       | a message            |
 * | end     | both   | -                                       | -                    |
 * | cancel  | caller | -                                       | -                    |
 * | fail    | store  | gRPC code                               | message of the error |
 * | unsent  | store  | the same, of a write that is in no log  | message of the error |
 * | taken   | caller | bytes of the stream that were handled   | -                    |
 *
 * A unary call is answered by one `data`, `fail` or `unsent`, also after `cancel`.
 */
export const KINDS = ["token", "open", "openLed", "data", "end", "cancel", "fail", "unsent", "taken"] as const;
export type FrameKind = (typeof KINDS)[number];
export interface Frame {
  readonly kind: FrameKind;
  readonly call: number;
  readonly number: number;
  readonly body: Bytes;
}

const METHODS_MAX = 0x100;
/** Above it a caller waits as long as it takes: 4.6 hours. */
const WAIT_MS_MAX = 0xff_ffff;
/** Method and patience in one number; a patience of 0 is none given. */
export const openNumber = (method: number, waitMs: number | undefined): number =>
  method + METHODS_MAX * (waitMs === undefined || waitMs > WAIT_MS_MAX ? 0 : Math.max(1, Math.ceil(waitMs)));
export const openedBy = (number: number): { readonly method: number; readonly waitMs: number | undefined } => ({
  method: number % METHODS_MAX,
  waitMs: number < METHODS_MAX ? undefined : Math.floor(number / METHODS_MAX),
});

/** Kind, call, number, length of the body. */
const HEAD_BYTES = 13;

export const frameBytes = (body: Bytes): number => HEAD_BYTES + body.length;

/** Frames stand one behind the other. Returns where this one ends. */
export function putFrame(out: Buffer, at: number, { kind, call, number, body }: Frame): number {
  out[at] = KINDS.indexOf(kind);
  out.writeUInt32LE(call, at + 1);
  out.writeUInt32LE(number, at + 5);
  out.writeUInt32LE(body.length, at + 9);
  out.set(body, at + HEAD_BYTES);
  return at + frameBytes(body);
}

/** Bodies are views of `bytes`. */
export function decodeFrames(bytes: Bytes): readonly Frame[] {
  const from = asBuffer(bytes);
  const frames: Frame[] = [];
  for (let at = 0; at < from.length;) {
    const length = from.readUInt32LE(at + 9);
    const end = at + HEAD_BYTES + length;
    frames.push({
      kind: KINDS[from[at] as number] as FrameKind,
      call: from.readUInt32LE(at + 1),
      number: from.readUInt32LE(at + 5),
      body: length === 0 ? NO_BYTES : from.subarray(at + HEAD_BYTES, end),
    });
    at = end;
  }
  return frames;
}
