/** Clients race to update one row, as described for github.com/aws-samples/aws-arch-backoff-simulator. */
import { simulation } from "../../../../lib/index.ts";

export const backoff = simulation(
  "backoff",
  { clients: 100, policy: ["limit", "equal", "full", "none"] },
  (sim) => {
    const hop = (): number => Math.abs(sim.random.normal(0.01, 0.002));
    const fractions = {
      limit: () => 1,
      equal: () => sim.random.uniform(0.5, 1),
      full: () => sim.random.uniform(),
      none: () => 0,
    };
    let version = 0;
    function* client() {
      for (let failures = 1; ; failures++) {
        yield* sim.sleep(hop());
        const seen = version;
        yield* sim.sleep(hop() + hop());
        sim.count("writes");
        const hasWon = seen === version;
        if (hasWon) version++;
        yield* sim.sleep(hop());
        if (hasWon) return sim.result("finish", sim.now);
        yield* sim.sleep(Math.min(2, 0.005 * 2 ** failures) * fractions[sim.settings.policy]());
      }
    }
    for (let i = 0; i < sim.settings.clients; i++) sim.spawn(client);
  },
);
