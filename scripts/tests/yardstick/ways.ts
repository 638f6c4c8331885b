/** Writes one network of queues in each of the ways that a user could. */
import { defineProtocol, type Operation, type Process, type Sim, scenario, simulation } from "protolab";
import { PLAIN, type Queues } from "./queues.ts";

/** With `background`, each arrival spawns its work and does not wait for it. */
export type Way = "shipped" | "handlers" | "arrivals" | "loop" | "background";
type Random = Readonly<Record<"uniform" | "exponential" | "normal", () => number>>;

function drawWork(random: Random, { work, scv, shape }: Queues): number {
  if (shape > 0) return ((work * (shape - 1)) / shape) * (1 - random.uniform()) ** (-1 / shape);
  if (scv === 1) return work * random.exponential();
  const variance = Math.log(1 + scv);
  return work * Math.exp(Math.sqrt(variance) * random.normal() - variance / 2);
}

function drawDelay(random: Random, { front, late, lateBy }: Queues): number {
  return front + (late > 0 && random.uniform() < late ? lateBy : 0);
}

function drawUptime(random: Random, queues: Queues): number {
  return queues.up * (queues.random ? random.exponential() : 1);
}

/** Builds the queues and their outages, and returns the process of one request. */
function requestOf(sim: Sim<Queues>): () => Process {
  const queues = { ...sim.settings };
  const { random } = sim;
  const { slots, room, stages, shards, visit, up, down } = queues;
  const options = room > 0 ? { limit: room - slots } : {};
  const all = Array.from({ length: stages }, (_, stage) =>
    Array.from({ length: shards }, () => sim.resource(`stage${stage}`, slots, options)),
  );
  let repairedAt = 0;
  sim.spawn(function* () {
    while (up > 0) {
      yield* sim.sleep(drawUptime(random, queues));
      repairedAt = sim.now + down;
      yield* sim.sleep(down);
    }
  });
  return function* () {
    const start = sim.now;
    const delay = Math.max(0, repairedAt - start) + drawDelay(random, queues);
    if (delay > 0) yield* sim.sleep(delay);
    if (random.bernoulli(visit))
      for (const stage of all) if (!(yield* random.pick(stage).use(drawWork(random, queues)))) return;
    sim.record("response [s]", sim.now - start);
  };
}

const arrivals = simulation("as-arrivals", PLAIN, (sim) => sim.arrivals(requestOf(sim)));

const background = simulation("as-background", PLAIN, (sim) => {
  const request = requestOf(sim);
  sim.arrivals(function* () {
    sim.spawn(request);
    yield* sim.sleep(sim.settings.work / 10);
  });
});

const loop = simulation(
  "as-loop",
  { ...PLAIN, arriving: 50, duration: "10 s", warmUp: "1 s" },
  function* (sim) {
    const request = requestOf(sim);
    const { arriving, people, thinking } = sim.settings;
    for (let i = 0; i < people; i++)
      sim.spawn(function* () {
        for (;;) {
          yield* sim.sleep(sim.random.exponential(thinking));
          yield* request();
        }
      });
    while (arriving > 0) {
      yield* sim.sleep(sim.random.exponential(1 / arriving));
      sim.spawn(request);
    }
  },
);

const parameters = Object.fromEntries(
  Object.entries(PLAIN).map(([name, value]) => [
    name,
    { dimension: "one", min: 0, default: value, meaning: name },
  ]),
) as Record<keyof Queues, { dimension: "one"; min: number; default: number; meaning: string }>;

/** Keeps its queues in variables, as the times at which servers are free, so that no run can sample them. */
const handlers = defineProtocol({
  name: "as-handlers",
  answers: "none",
  parameters,
  messages: {},
  boot(context) {
    const { up, stages, shards, slots } = context.settings;
    if (up > 0) context.setTimer("fail", drawUptime(context.random, context.settings));
    const freeAt = Array.from({ length: stages * shards }, (): number[] => Array(slots).fill(0));
    return { freeAt, repairedAt: 0, open: new Map<number, Operation>() };
  },
  request({ freeAt, repairedAt, open }, operation, context) {
    const { settings, random } = context;
    const now = context.localTime();
    const { room, visit, stages, shards } = settings;
    if (room > 0 && open.size >= room) return context.refuse(operation, null);
    let end = Math.max(now, repairedAt) + drawDelay(random, settings);
    for (let stage = random.uniform() < visit ? 0 : stages; stage < stages; stage++) {
      const servers = freeAt[stage * shards + random.integer(shards)];
      const idle = servers.findIndex((time) => time <= end);
      const at = idle >= 0 ? idle : servers.indexOf(Math.min(...servers));
      servers[at] = end = Math.max(end, servers[at]) + drawWork(random, settings);
    }
    open.set(operation.id, operation);
    context.setTimer(`done/${operation.id}`, end - now);
  },
  timers: {
    done({ open }, context, id) {
      context.reply(open.get(id) as Operation, 0);
      open.delete(id);
    },
    fail(node, context) {
      node.repairedAt = context.localTime() + context.settings.down;
      context.setTimer("fail", context.settings.down + drawUptime(context.random, context.settings));
    },
  },
});

const IDEAL = { hardware: "ideal", rtt: 0 };

/** Picks the shipped system that has these queues. Outages need a fault. */
function shipped({ work, scv, shape, slots, room, stages, shards, front, visit }: Queues): [string, object] {
  const steps = [{ work: `exponential(mean=${work} s)` }];
  if (shards > 1) return ["balancer", { ...IDEAL, servers: shards, policy: "random", serviceTime: work }];
  if (visit < 1 || stages > 1) {
    const names = Array.from({ length: stages }, (_, stage) => `stage${stage}`);
    const delay = { work: `deterministic(value=${front || 1e-9} s)` };
    const endpoints = {
      far: { steps: [delay, ...names.map((call) => ({ call }))] },
      ...(visit < 1 && { near: { steps: [delay] } }),
    };
    const clients = { mix: { far: visit, ...(visit < 1 && { near: 1 - visit }) } };
    const behind = Object.fromEntries(names.map((name) => [name, { workers: slots, steps }]));
    return ["services", { ...IDEAL, services: { clients, web: { workers: 1e5, endpoints }, ...behind } }];
  }
  const service =
    shape > 0
      ? { serviceTime: `pareto(shape=${shape}, minimum=${(work * (shape - 1)) / shape} s)` }
      : { serviceTime: work, serviceScv: scv };
  return ["station", { ...service, servers: slots, places: room }];
}

/** The name of the response time in each way. */
export const metricOf = (way: Way): string =>
  ["shipped", "handlers"].includes(way) ? "clientLatency" : "response";

/** @param requests the expected number in a run of a loop, which has to declare its duration */
export function scenarioOf(
  way: Way,
  queues: Queues,
  faults: readonly string[] = [],
  requests = 5000,
): ReturnType<typeof scenario> {
  const { arriving, people, thinking, work } = queues;
  const duration = requests / (arriving || Math.min(1 / work, people / (thinking + work)));
  const load = people > 0 ? { users: people, think: `exponential(mean=${thinking} s)` } : { rate: arriving };
  const [name, own] = shipped(queues);
  const [system, settings] = {
    shipped: [name, { ...own, ...load }],
    handlers: [handlers, { ...queues, ...load, nodes: 1, hardware: "ideal" }],
    arrivals: [arrivals, { ...queues, ...load }],
    background: [background, { ...queues, ...load }],
    loop: [loop, { ...queues, duration, warmUp: duration / 5 }],
  }[way];
  return scenario(system as string, settings as unknown as Record<string, object>, faults);
}
