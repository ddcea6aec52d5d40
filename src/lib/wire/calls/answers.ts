import type { Duplex } from "node:stream";
import type { Answers, AnswersOptions, ServedCall } from "./types.ts";

/** Answers the calls of the connections that it gets. */
export function answerCalls(served: readonly ServedCall[], options: AnswersOptions): Answers {
  let loading: Promise<Answers> | undefined;
  let isClosed = false;
  return {
    take: (connection: Duplex): void => {
      loading ??= import("./grpc-answers.ts").then(({ grpcAnswers }) => grpcAnswers(served, options));
      loading.then(
        (answers) => {
          if (isClosed) connection.destroy();
          else if (!connection.destroyed) answers.take(connection);
        },
        () => connection.destroy(),
      );
    },
    close: () => {
      isClosed = true;
      loading?.then(
        (answers) => answers.close(),
        () => {},
      );
    },
  };
}
