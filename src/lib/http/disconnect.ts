/** An abort signal for a disconnected client. It is created only when it is needed, because most requests finish before that. */
export class Disconnect {
  #controller: AbortController | undefined;
  #over = false;

  get isOver(): boolean {
    return this.#over;
  }
  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#over) this.#controller.abort();
    return this.#controller.signal;
  }
  end(): void {
    this.#over = true;
    this.#controller?.abort();
  }
}
