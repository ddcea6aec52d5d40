/** One message, put together from its frames, in bytes. Ours: clients of streams send 32 KiB at most. */
export const MESSAGE_BYTES_MAX = 1024 * 1024;
/** Payload of a control frame. Source: RFC 6455, 5.5. */
export const CONTROL_BYTES_MAX = 125;
/** Maximum number of frames in one message. This limit is Trimast's own: empty frames could otherwise continue forever. */
export const FRAGMENTS_MAX = 1_024;
/** The reads of an incomplete frame are joined into pieces of this size, because each piece costs more than its bytes. */
export const PIECE_BYTES_MIN = 32 * 1024;
