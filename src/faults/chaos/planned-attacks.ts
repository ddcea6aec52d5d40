import type { Attack, ChooseVictims } from "./attacks.ts";
import type { Stage } from "./stage.ts";

// Defines the changes that operators make on purpose. A master then sends its clients away, and a correct client sees no failed call.

export const createStopAttack = (stage: Stage, choose: ChooseVictims): Attack => ({
  name: "stop",
  weight: 1,
  durationFactor: 1,
  perform: async (context) => {
    const victims = await choose(context);
    context.aimAt(victims);
    await Promise.all(victims.map((name) => stage.stopMaster(name)));
    await context.wait(context.durationMs);
    return victims;
  },
});

/** Like `trimast restart --rolling`, this takes the leader last, and waits for each master before it stops the next. */
export const createRollingRestart = (stage: Stage): Attack => ({
  name: "rolling-restart",
  weight: 1,
  durationFactor: 1,
  perform: async ({ masters, aimAt }) => {
    const leader = await masters.leader();
    const order = masters.names.toSorted((a, b) => Number(a === leader) - Number(b === leader));
    aimAt(order);
    for (const name of order) {
      if (stage.isOver()) break;
      await stage.stopMaster(name);
      await masters.heal();
    }
    return order;
  },
});
