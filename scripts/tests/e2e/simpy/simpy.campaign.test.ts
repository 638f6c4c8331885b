/** Runs random programs here and in SimPy 4. A random gap before each step rules out ties. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { test } from "node:test";
import { type Process, randomStreams, runOnce, type Sim, simulation } from "protolab";
import { codePath } from "../../../../lib/files/package-paths.ts";

type Step = readonly [gap: number, name: string, time: number, size: number];
type Trace = [name: string, time: number, value: number][];
type Steps = Record<string, (time: number, size: number) => Iterable<unknown, unknown>>;

/** Gives the cause of an exception in place of throwing it. */
function* causeOf(work: Iterable<unknown, unknown>): Process<unknown> {
  try {
    return yield* work;
  } catch (error) {
    const { cause } = error as { cause: { since?: number } };
    return cause.since ?? cause;
  }
}

/** The counterparts of the methods in `programs.py`. */
function stepsIn(sim: Sim<object>): Steps {
  const pool = sim.resource("pool", 2);
  const machines = sim.resource("machines", 2, { preempt: "interrupt" });
  const memory = sim.resource("memory", 5, { amount: Number });
  const cpu = sim.resource("cpu", 2, { order: "shared" });
  const tank = sim.stock("tank", 3, { limit: 6 });
  const shelf = sim.channel<number>("shelf");
  const ranked = sim.channel<number>("ranked", { limit: 3, priority: Number });
  function* failing(time: number, priority: number): Process {
    yield* pool.acquire({ priority });
    yield* sim.sleep(time);
    throw new Error("planned", { cause: 1 });
  }
  function* interrupted(time: number, priority: number): Process<unknown> {
    return yield* causeOf(pool.use(time, { priority }));
  }
  return {
    sleep: (time) => sim.sleep(time),
    use: (time, priority) => pool.use(time, { priority }),
    *impatient(time, priority) {
      if (!(yield* sim.within(time / 3, pool.acquire({ priority })))) return -1;
      yield* sim.sleep(time);
      return pool.release();
    },
    preempt: (time, priority) => causeOf(machines.use(time < 1 ? time : sim.sleep(time), { priority })),
    several: (time, size) => memory.use(time, size),
    share: (time) => cpu.use(time),
    fill: (_, size) => tank.put(size),
    draw: (_, size) => sim.all([tank.take(size)]),
    shelve: (time, size) => shelf.put(size + time),
    *fetch(time, size) {
      return (
        (yield* sim.within(
          3 * time,
          shelf.take((item) => item > size),
        ))?.value ?? -1
      );
    },
    rank: (time) => ranked.put(time),
    best: () => ranked.take(),
    rescue: (time, priority) => causeOf(sim.spawn(failing(time, priority))),
    both: (time, size) => sim.all([pool.use(time, { priority: size }), memory.use(time / 2, size)]),
    *interrupt(time, size) {
      const child = sim.spawn(interrupted(time, size));
      yield* sim.sleep((time * size) / 2.5);
      child.interrupt(size);
      return yield* child;
    },
  };
}

/** A program draws its steps from a few of these groups, so that its processes contend. */
const GROUPS = [
  "sleep use impatient",
  "preempt",
  "several both",
  "share",
  "fill draw",
  "shelve fetch",
  "rank best",
  "rescue interrupt",
];

function programOf(seed: number): Step[][] {
  const random = randomStreams(seed).stream("program");
  const names = [0, 1].flatMap(() => GROUPS[random.integer(GROUPS.length)].split(" "));
  const step = (): Step => [
    random.uniform() / 2,
    names[random.integer(names.length)],
    random.exponential(),
    1 + random.integer(4),
  ];
  return Array.from({ length: 3 + random.integer(8) }, () => Array.from({ length: 8 }, step));
}

const version = spawnSync("python3", ["-c", "import simpy; print(simpy.__version__)"], {
  encoding: "utf8",
}).stdout;

test("2,000 random programs give SimPy's traces", {
  skip: !version?.startsWith("4.") && "SimPy 4 is not installed",
}, () => {
  const current = { program: [] as Step[][], traces: [] as Trace[] };
  const model = simulation("program", {}, (sim) => {
    const steps = stepsIn(sim);
    for (const [i, own] of current.program.entries())
      sim.spawn(function* () {
        for (const [gap, name, time, size] of own) {
          yield* sim.sleep(gap);
          const value = yield* steps[name](time, size);
          current.traces[i].push([name, sim.now, typeof value === "number" ? value : 0]);
        }
      });
  });
  const programs = Array.from({ length: 2000 }, (_, seed) => programOf(seed));
  const options = { input: JSON.stringify(programs), encoding: "utf8", maxBuffer: 1e8 } as const;
  const expected: Trace[][] = JSON.parse(
    execFileSync("python3", [codePath("scripts/tests/e2e/simpy/programs.py")], options),
  );
  const rounded = (traces: Trace[]): string[][] =>
    traces.map((own) => own.map(([name, ...numbers]) => `${name} ${numbers.map((one) => one.toFixed(6))}`));
  for (const [seed, program] of programs.entries()) {
    Object.assign(current, { program, traces: program.map(() => []) });
    runOnce(model, { seed });
    assert.deepEqual({ seed, traces: rounded(current.traces) }, { seed, traces: rounded(expected[seed]) });
  }
});
