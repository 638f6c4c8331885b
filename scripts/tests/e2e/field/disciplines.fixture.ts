/** Queue disciplines at 80% load, as described for `nudge` in github.com/mbrooker/simulator_example. */
import { simulation, weibull } from "../../../../lib/index.ts";

interface Job {
  readonly size: number;
  wasPassed?: boolean;
}

const MEANS = [1, 10, 100];
const WEIGHTS = [0.89, 0.1, 0.01];
const shape = weibull({ shape: 2.5, scale: 1 });
const settings = { rate: 0.8 / 2.89, order: ["fifo", "lifo", "random", "nudge"] } as const;

/** Lets an arrival pass the last waiting job, if that is larger and was never passed. */
function nudge(job: Job, queue: readonly { readonly job: Job }[]): number {
  const last = queue.at(-1)?.job;
  if (last === undefined || last.wasPassed || last.size <= job.size) return queue.length;
  last.wasPassed = true;
  return queue.length - 1;
}

export const disciplines = simulation("disciplines", settings, (sim) => {
  const { order } = sim.settings;
  const server = sim.resource<Job>("server", 1, order === "nudge" ? { enqueue: nudge } : { order });
  sim.arrivals(function* () {
    const start = sim.now;
    const size = (sim.random.pick(MEANS, WEIGHTS) * sim.draw(shape)) / shape.mean;
    yield* server.use(size, { size });
    sim.record("response", sim.now - start);
  });
});
