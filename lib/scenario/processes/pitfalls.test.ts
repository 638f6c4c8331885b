import assert from "node:assert/strict";
import { test } from "node:test";
import { runOnce, type Sim, scenario, simulation, study } from "../../index.ts";
import { slow } from "../../slow.fixture.ts";
import { runProcesses } from "../processes.fixture.ts";

const RUN = { seed: 1, runs: 5, workers: 1 } as const;

slow("a duration is measured in full when the work ends early, unless the run is stopped", () => {
  const rate = (stops: boolean) =>
    runProcesses(function* (sim) {
      yield* sim.sleep(2);
      sim.count("done", 20);
      if (stops) sim.stop();
    }, 10).own["done.rate"];
  assert.deepEqual([rate(false), rate(true)], [2, 10]);
});

slow("a process that starves in a queue is reported, and one that waits for a signal is not", () => {
  const stuckWith = (clients: number) =>
    runProcesses((sim) => {
      const server = sim.resource("server");
      sim.spawn(sim.signal("shutdown"));
      for (let priority = 0; priority < clients; priority++)
        sim.spawn(function* () {
          for (;;) yield* server.use(0.1, { priority });
        });
    }, 10).stuck;
  assert.equal(stuckWith(2), undefined);
  assert.match(stuckWith(3) ?? "", /waits for a slot of server through the second half/);
});

test("a level that outlives its node gets a warning, unless a finally block clears it", async () => {
  const leaders = simulation("leaders", { nodes: 2, duration: "10 s", clears: false }, (sim) => {
    sim.eachNode(function* (node) {
      try {
        sim.level("leading", 1, { node });
        yield* sim.sleep(100);
      } finally {
        if (sim.settings.clears) sim.level("leading", 0, { node });
      }
    });
  });
  const warns = async (clears: boolean) => {
    const result = await study(scenario(leaders, { clears }, ["crash node=1 at=1s"])).run(RUN);
    return result.warnings.some(({ code }) => code === "kept-level");
  };
  assert.deepEqual([await warns(false), await warns(true)], [true, false]);
});

slow("the response time says that it includes rejected requests", async () => {
  const limited = simulation("limited", { rate: "50/s", limit: 0, operations: 300 }, (sim) => {
    const server = sim.resource("server", 1, { limit: sim.settings.limit });
    const check = { isBroken: false } as { isBroken: boolean; fail(): void };
    if (check.isBroken) check.fail();
    sim.arrivals(() => server.use(0.005));
  });
  const tableAt = async (limit: number) =>
    String((await study(scenario(limited, { limit })).run(RUN)).table());
  assert.match(await tableAt(0), /counts as served, despite \d+ rejections by server/);
  assert.doesNotMatch(await tableAt(100), /counts as served/);
});

test("seconds under a name in milliseconds are rejected, and milliseconds are converted", () => {
  const recording = (factor: number) =>
    function* (sim: Sim) {
      yield* sim.sleep(0.0125);
      sim.record("wait [ms]", sim.now * factor);
    };
  assert.throws(() => runProcesses(recording(1)), /wait gets differences of sim.now, which are seconds/);
  assert.equal(runProcesses(recording(1000)).own.wait, 0.0125);
});

test("comparing with a distribution is an error that names its mean", () => {
  const define = () =>
    simulation("compared", { service: "exponential(mean=1 s)" }, (sim) => ({
      isSlow: 2 > Number(sim.settings.service),
    }));
  assert.throws(
    () => runOnce(define(), { seed: 1 }),
    /service is a distribution, not a number.*service\.mean/,
  );
});
