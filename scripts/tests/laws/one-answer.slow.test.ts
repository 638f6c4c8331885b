/** The law "one answer": a sweep and every other analysis agree at the same point, for every kind of simulation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Process, type Sim, scenario, simulation, study } from "protolab";
import { cases, sized } from "../../../lib/cases.fixture.ts";
import { idleLatencyAt } from "../../../lib/derive/terms/real-probes.ts";
import { screen } from "../../../lib/derive/trace/screening.ts";
import { subjectOf } from "../../../lib/derive/trace/subject.ts";
import { describeSystem } from "../../../lib/lab/explore/catalog.ts";
import { choices } from "./laws.fixture.ts";

type Settings = { readonly parts: number; readonly work: number; readonly overhead: number };

/** The work is split among parts, each of which has an overhead. */
const replyOf = ({ parts, work, overhead }: Settings): number =>
  work / Math.ceil(parts) + overhead * Math.ceil(parts);

/** Replies, and then tidies up for much longer, so that the lifetime of the process is no answer. */
function* serve(sim: Sim<Settings>, wait: (seconds: number) => Iterable<unknown>): Process {
  const start = sim.now;
  yield* wait(replyOf(sim.settings));
  sim.record("reply", sim.now - start);
  yield* sim.sleep(Math.ceil(sim.settings.parts));
}

const LOAD = { rate: "1/s", operations: 200, warmUp: 20 };
const KINDS: Readonly<Record<string, readonly [object, (sim: Sim<Settings>) => unknown]>> = {
  arrivals: [LOAD, (sim) => sim.arrivals(() => serve(sim, (time) => sim.sleep(time)))],
  loops: [
    { duration: "400 s" },
    function* (sim) {
      for (;;) yield* serve(sim, (time) => sim.sleep(time));
    },
  ],
  draws: [{}, (sim) => ({ "reply [s]": replyOf(sim.settings) })],
  nodes: [
    { ...LOAD, nodes: 2, rtt: "0 s", hardware: "ideal" },
    (sim) => sim.arrivals(() => serve(sim, (time) => sim.call(1, sim.sleep(time)))),
  ],
};

const QUIET = { seed: 1, workers: 1, progress: false } as const;
const RUN = { ...QUIET, runs: 5 };

function assertNear(
  what: string,
  actual: number | null | undefined,
  expected: number,
  tolerance = 0.005,
): void {
  assert.ok(
    Math.abs(Number(actual) / expected - 1) <= tolerance,
    `${what}: ${actual}, but the sweep implies ${expected}`,
  );
}

for (const [kind, [declared, setup]] of Object.entries(KINDS))
  for (let seed = 0; seed < cases(10); seed++)
    test(`every analysis of a model with ${kind} is about the table's quantity, seed ${seed}`, async () => {
      const work = (40 + choices(seed).below(60)) / 1000;
      const settings = { parts: 2, work: `${work} s`, overhead: "1 ms", ...declared };
      const model = simulation(`${kind}${seed}`, settings, setup as never);
      const one = study(model);
      const swept = await one.sweep({ parts: [1, 2, 3, 4] }).run(RUN);
      const at = (parts: number): number => swept.record({ parts }).estimate;
      assertNear("sweep", at(2), work / 2 + 0.002);

      const paired = await one.difference({ few: { parts: 1 }, many: { parts: 4 } }, QUIET);
      assertNear("difference", paired.differences[0].difference?.mean, at(4) - at(1));
      const varied = await one.sensitivity({ work: "±20%", parts: "±60%" }, QUIET);
      assertNear("sensitivity", varied.effects[0].swing?.mean, at(1) - at(3));
      assertNear("sensitivity", varied.effects[1].swing?.mean, 0.2 * work);
      const limit = (at(2) + at(3)) / 2;
      const sized = await one.size({ parts: [1, 4] }, { ...QUIET, meet: `reply <= ${limit} s` });
      assert.deepEqual(
        [sized.answer, swept.capacity({ mean: limit, along: "parts" })[0].simulated.meets],
        [{ parts: 3 }, 3],
      );
      const crossed = await one
        .sweep({ parts: [1, 2] })
        .crossover({ ...QUIET, over: { overhead: "10 ms:80 ms" } });
      const { low = 0, high = 0 } = crossed.crossings[0].simulated ?? {};
      assert.ok(low <= work / 2 && work / 2 <= high, crossed.headline);
      const formula = "reply = work / parts + overhead * parts";
      const best = await one.best(
        { parts: { values: [1, 2, 3, 4] } },
        { ...QUIET, measure: "reply", better: "lower", model: formula },
      );
      assert.deepEqual([best.rows[0].value, best.confirmed], [swept.lowest().parts, true]);
      assertNear("best", best.rows[0].simulated?.mean, at(4));
      for (const answer of [paired, varied, sized, crossed, best]) assert.match(String(answer), /reply/);

      const [fit] = await one.calibrate("work", { reply: at(1) }).fitCosts(RUN);
      assertNear("calibrate", fit.settings.work, 2 * (at(1) - 0.002), 0.02);
      const curve = (swept.cdfPlot({ at: { parts: 2 } }).data as { x: number[] }[]).find(({ x }) => x[0] > 0);
      assertNear("CDF", curve?.x[0], 1000 * at(2));
      const { knobs } = describeSystem(model.protocol.name);
      assert.deepEqual([knobs[0].start, knobs.find(({ name }) => name === "parts")?.whole], ["reply", true]);

      // A day needs requests, and a breakdown needs time to pass.
      if ("rate" in declared) {
        const day = await study(scenario(model, { schedule: "0 s=1/s,600 s=2/s" })).day(QUIET);
        assertNear("day", day.measures["reply.p99"].mean, at(2));
        assert.match(day.summary, /mean reply/);
      } else await assert.rejects(one.day(QUIET), /must call sim\.arrivals/);
      const traced = await one.run({ ...RUN, attribution: true });
      if (kind === "draws") assert.throws(() => traced.attributionTable(), /got neither/);
      else
        assertNear(
          "attribution",
          Object.values(traced.attribution({}).parts).reduce((sum, { mean }) => sum + mean, 0),
          at(2),
        );
    });

const SETUPS: readonly (readonly object[])[] = [
  [
    { transport: "ideal", rtt: "2 ms" },
    { transport: "tcp", rtt: "2 ms" },
    { testbed: "lan" },
    { testbed: "zones" },
    { testbed: "regions" },
  ],
  [
    { payload: "200 B" },
    { payload: "4 kB", bandwidth: "50 Mbit/s" },
    { payload: "64 kB", bandwidth: "200 Mbit/s" },
  ],
  [{}, { fsync: "1 ms" }, { cpuDelay: "0.3 ms" }, { cpuPerByte: "5 ns/B" }],
  [{ nodes: 4 }, { nodes: 5 }, { nodes: 7 }],
];

for (let seed = 0; seed < cases(24); seed++)
  test(`a probe's idle latency is the simulation's, seed ${seed}`, async () => {
    const draw = choices(seed);
    const name = draw.of(["raft", "zab", "chain", "primary-backup", "quorum-store", "abd", "pig-paxos"]);
    const settings = Object.assign({ rate: 0.2, keys: 1 }, ...SETUPS.map((one) => draw.of(one)));
    const one = study(scenario(name, settings));
    const { rows } = await one.run({
      ...RUN,
      operations: 100,
      ...sized({ warmUp: { rule: "fixed", operations: 10 } } as const, undefined),
      measure: "clientLatency",
      controlVariate: false,
    });
    const { mean, halfWidth } = rows[0].measures.clientLatency ?? {};
    const [{ system, workload }] = rows;
    const subject = subjectOf(system, workload, { seed: 1, pause: async () => {} });
    const probed = idleLatencyAt(
      screen(subject),
      { ...subject.at, real: { system, workload } },
      Number(mean),
    );
    assertNear(
      `${name} ${JSON.stringify(settings)}`,
      probed?.client,
      Number(mean),
      0.02 + (2 * Number(halfWidth)) / Number(mean),
    );
  });
