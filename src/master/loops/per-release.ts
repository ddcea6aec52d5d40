import type { KubernetesRelease } from "../../kube/meta/index.ts";

export interface RunningLoop {
  /** Checks at once whether the loop's Lease can be taken. */
  nudge(): void;
  stop(): Promise<void>;
}

/** The release is undefined until the API server has read it from the store. */
export interface ReleaseSource {
  readonly current: KubernetesRelease | undefined;
  subscribe(listener: (release: KubernetesRelease) => void): () => void;
}

/** Starts a loop once the served release is known, and again when it rises, because the release decides which kinds a loop watches. */
export function runPerRelease(source: ReleaseSource, start: (release: KubernetesRelease) => RunningLoop): RunningLoop {
  let running = source.current && start(source.current);
  let restarted = Promise.resolve();
  let isStopping = false;
  const unsubscribe = source.subscribe((release) => {
    restarted = restarted.then(async () => {
      await running?.stop();
      running = isStopping ? undefined : start(release);
    });
  });
  return {
    nudge: () => running?.nudge(),
    stop: async () => {
      isStopping = true;
      unsubscribe();
      await restarted;
      await running?.stop();
    },
  };
}
