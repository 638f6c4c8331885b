/** Token buckets against circuit breakers, as described for `retry_sim` in github.com/mbrooker/simulator_example. */
import { simulation } from "../../../../lib/index.ts";

const settings = {
  clients: 100,
  rate: "1000/s",
  failures: 0.2,
  policy: ["none", "three", "bucket", "breaker"],
} as const;

export const retries = simulation("retries", settings, (sim) => {
  const { policy, failures } = sim.settings;
  const clients = Array.from({ length: sim.settings.clients }, () => ({ tokens: 5, calls: 0, failed: 0 }));
  sim.arrivals(function* () {
    const client = sim.random.pick(clients);
    client.tokens = Math.min(5, client.tokens + 0.1);
    sim.count("requests");
    for (let attempt = 0; ; attempt++) {
      sim.count("calls");
      yield* sim.sleep("1 ms");
      const hasFailed = sim.random.bernoulli(failures);
      client.calls++;
      client.failed += Number(hasFailed);
      const mayRetry = {
        none: false,
        three: true,
        bucket: client.tokens >= 1,
        breaker: client.failed < 0.1 * client.calls,
      }[policy];
      if (!hasFailed || attempt === 3 || !mayRetry) return sim.record("success", !hasFailed);
      client.tokens--;
    }
  });
  sim.ratio("amplification", "calls", "requests");
});
