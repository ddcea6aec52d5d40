/** Limit of a head, and of the fields after a body. Node.js' default for HTTP/1.1. */
export const HEAD_BYTES_MAX = 16 * 1024;
/** Before a part of a chunked body: its size, and extensions, which are not used. */
export const SIZE_LINE_BYTES_MAX = 4 * 1024;
