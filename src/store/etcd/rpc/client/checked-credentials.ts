import * as grpc from "@grpc/grpc-js";

/**
 * Credentials that run a check on each new TCP connection, before anything is sent on it. grpc-js reconnects by itself, so one check before
 * the first call would miss a server that takes the port later. A failed check looks like a refused connection, so calls move to another
 * endpoint, and writes are known to be unsent.
 */
export class CheckedCredentials extends grpc.ChannelCredentials {
  readonly #inner: grpc.ChannelCredentials;
  readonly #check: () => Promise<void>;

  constructor(inner: grpc.ChannelCredentials, check: () => Promise<void>) {
    super();
    this.#inner = inner;
    this.#check = check;
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  /** grpc-js shares connections between channels with equal credentials, and an unchecked connection must not be reused. */
  override _equals(other: grpc.ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(
    ...parameters: Parameters<grpc.ChannelCredentials["_createSecureConnector"]>
  ): grpc.experimental.SecureConnector {
    const inner = this.#inner._createSecureConnector(...parameters);
    return {
      connect: async (socket) => {
        // grpc-js has no listener on the socket during the check, so a reset would otherwise be an uncaught exception.
        socket.on("error", () => socket.destroy());
        await this.#check();
        if (socket.destroyed) throw new Error("the server closed the connection");
        return inner.connect(socket);
      },
      waitForReady: () => inner.waitForReady(),
      getCallCredentials: () => inner.getCallCredentials(),
      destroy: () => inner.destroy(),
    };
  }
}
