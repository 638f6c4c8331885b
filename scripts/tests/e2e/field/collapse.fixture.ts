/** Collapse after a spike, as described for `simple_collapse_sim` in github.com/mbrooker/simulator_example. */
import { simulation } from "../../../../lib/index.ts";

const schedule = "0 s=40/s,20 s=40/s,20 s=80/s,25 s=80/s,25 s=40/s,80 s=40/s";

export const collapse = simulation("collapse", { schedule, backoff: "0 s" }, (sim) => {
  let inFlight = 0;
  function* call() {
    yield* sim.sleep(sim.random.exponential(0.1));
    sim.level("concurrency", ++inFlight);
    yield* sim.sleep(1 + 0.01 * inFlight);
    sim.level("concurrency", --inFlight);
    yield* sim.sleep(sim.random.exponential(0.1));
  }
  sim.arrivals(function* () {
    sim.count("starts");
    for (let attempt = 0; attempt < 3; attempt++) {
      if (attempt > 0) {
        yield* sim.sleep(sim.random.uniform(0, attempt * sim.settings.backoff));
        sim.count("retries");
      }
      if (yield* sim.within(3, call)) return sim.count("successes");
    }
  });
});
