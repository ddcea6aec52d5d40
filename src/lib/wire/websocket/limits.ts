/** One message, put together from its frames, in bytes. Ours: clients of streams send 32 KiB at most. */
export const MESSAGE_BYTES_MAX = 1024 * 1024;
/** Payload of a control frame. Source: RFC 6455, 5.5. */
export const CONTROL_BYTES_MAX = 125;
/** Maximum number of frames in one message. This limit is Trimast's own: empty frames could otherwise continue forever. */
export const FRAGMENTS_MAX = 1_024;
/** Maximum number of reads in which one frame may arrive. Each is kept until the frame is complete, and costs more than its bytes. */
export const CHUNKS_MAX = 16_384;
