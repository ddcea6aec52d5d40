const LEADERS_MAX = 5;

/** A machine that stands still for a second elects another leader, which refuses what is on its way, and nobody can say whether that holds.
 *  What failed while the term changed says nothing, and is begun anew; what fails under one leader has failed. `termOf`: undefined when the
 *  store does not tell. */
export async function underOneLeader<T>(termOf: () => Promise<number | undefined>, act: () => Promise<T>): Promise<T> {
  for (let leaders = 1; ; leaders++) {
    const term = await termOf();
    try {
      return await act();
    } catch (error) {
      const now = await termOf();
      if (now === term || now === undefined || leaders === LEADERS_MAX) throw error;
    }
  }
}

/** Orders a store's endpoints, with or without `http://`, so that a client begins at the leader. */
export async function leaderFirst(endpoints: readonly string[]): Promise<readonly string[]> {
  for (const endpoint of endpoints) {
    const metrics = await (await fetch(`http://${endpoint.replace("http://", "")}/metrics`)).text();
    if (/^etcd_server_is_leader 1$/m.test(metrics)) return [endpoint, ...endpoints.filter((other) => other !== endpoint)];
  }
  throw new Error("no master leads");
}
