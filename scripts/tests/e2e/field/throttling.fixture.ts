/** Ten clients share a rate limit, as described for github.com/zombocom/rate_throttle_client. */
import { simulation } from "../../../../lib/index.ts";

const QUOTA = 4500;
const REFILL = QUOTA / 3600;
const settings = { policy: ["backoff", "gradual", "proportional", "remaining"], duration: "30 min" } as const;

export const throttling = simulation("throttling", settings, (sim) => {
  const { policy } = sim.settings;
  let tokens = 0;
  let refilledAt = 0;
  function isAdmitted(): boolean {
    tokens = Math.min(QUOTA, tokens + REFILL * (sim.now - refilledAt));
    refilledAt = sim.now;
    if (tokens < 1) return false;
    tokens--;
    return true;
  }
  function* client(id: number) {
    for (let pause = 0; ;) {
      yield* sim.sleep(pause * sim.random.uniform(1, 1.1) + 0.1);
      const isRefused = !isAdmitted();
      sim.record("retried", isRefused);
      if (isRefused) pause = Math.max(1 / REFILL, 1.2 * pause);
      else if (policy === "backoff") pause = 0;
      else if (policy === "gradual") pause = Math.max(0, pause - 1 / REFILL);
      else pause -= (pause * (policy === "remaining" ? tokens : 100)) / QUOTA;
      sim.level("pause [s]", pause, { client: id });
    }
  }
  for (let id = 0; id < 10; id++) sim.spawn(client(id));
});
