/** Runs an M/M/c queue as processes or as handlers, or many sleeping processes. `size` counts servers or processes. */
import { defineProtocol, type Operation, runOnce, scenario, simulation, study } from "protolab";
import { childArguments, report } from "../child.ts";

const { variant, size, operations, seed } = childArguments();
const RUNS = 5;
const rate = 0.8 * size;

const processes = () =>
  simulation("processes", { rate }, (sim) => {
    const servers = sim.resource("servers", size);
    sim.arrivals(function* () {
      const start = sim.now;
      yield* servers.use(sim.random.exponential());
      sim.record("response", sim.now - start);
    });
  });

const handlers = () =>
  defineProtocol({
    name: "handlers",
    answers: "none",
    messages: {},
    boot: () => ({
      line: [] as Operation[],
      running: [] as Operation[],
      idle: Array.from({ length: size }, (_, i) => i),
    }),
    request(node, operation, context) {
      const slot = node.idle.pop();
      if (slot === undefined) return void node.line.push(operation);
      node.running[slot] = operation;
      context.setTimer(`done/${slot}`, context.random.exponential());
    },
    timers: {
      done(node, context, slot) {
        context.reply(node.running[slot], 0);
        const next = node.line.shift();
        if (next === undefined) return void node.idle.push(slot);
        node.running[slot] = next;
        context.setTimer(`done/${slot}`, context.random.exponential());
      },
    },
  });

const sleepers = () =>
  simulation("sleepers", {}, (sim) => {
    function* sleeper() {
      for (let left = operations / size; left > 0; left--) {
        const start = sim.now;
        yield* sim.sleep(sim.random.exponential());
        sim.record("sleep", sim.now - start);
      }
    }
    for (let i = 0; i < size; i++) sim.spawn(sleeper());
  });

if (variant === "sleepers") {
  const defined = sleepers();
  const begun = performance.now();
  const { own } = runOnce(defined, { seed, maxSeconds: 1e6 });
  report("sleepers", "protolab", operations, (performance.now() - begun) / 1000, own.sleep);
} else {
  const defined =
    variant === "processes" ? processes() : scenario(handlers(), { nodes: 1, rate, hardware: "ideal" });
  const begun = performance.now();
  const each = Math.ceil(operations / RUNS);
  const result = await study(defined).run({
    seed,
    runs: RUNS,
    operations: each,
    workers: 1,
    progress: false,
  });
  // Subtract the mean service time, which is 1, to get the waiting time.
  report("mmc", "protolab", RUNS * each, (performance.now() - begun) / 1000, result.record().estimate - 1);
}
