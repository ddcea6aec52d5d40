import type { StoreMember } from "../../../src/store/etcd/member/index.ts";

/** Removes the directory tag from each rejection that the member receives. */
export function ignoreDirectoryTags({ handshakeRejections }: StoreMember): void {
  const handle = handshakeRejections.handleRejection.bind(handshakeRejections);
  handshakeRejections.handleRejection = (from, report) => handle(from, { ...report, recordedDirectoryTag: undefined });
}
