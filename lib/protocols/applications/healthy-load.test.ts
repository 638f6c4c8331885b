/**
 * Checks that, with default settings and no faults, each application sustains 40% of its bottleneck's
 * capacity.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";

const OPERATIONS = 100;
const UTILIZATION = 0.4;

interface Setup {
  readonly settings: object;
  readonly load: {
    readonly payload: number;
    readonly clients: string | string[];
    readonly keys?: number;
    readonly reads?: number;
  };
  /** Seconds for which a request occupies the bottleneck. */
  readonly demand: number;
  /** Approximate latency of a request in an idle system. */
  readonly latency: number;
}

const logUniform = (random: RandomStream, low: number, high: number): number =>
  low * (high / low) ** random.uniform();

/** Runs random setups, and requires replies to 99% of the requests within 30 times the idle latency. */
function checkRandom(
  name: string,
  count: number,
  draw: (random: RandomStream) => Setup,
  check: (run: RunResult) => boolean,
): void {
  const protocol = protocolNamed(name);
  for (let seed = 0; seed < cases(count); seed++) {
    const { settings, load, demand, latency } = draw(randomStreams(seed).stream(name));
    const arrivals = workload.poisson(UTILIZATION / demand, { ...load, timeout: 30 * latency });
    const run = simulateRun(protocol, buildSystem(protocol, settings as never), arrivals, {
      seed,
      operations: OPERATIONS,
    });
    const { failed, unknown } = run.operations;
    assert.ok(
      failed + unknown <= 0.01 * OPERATIONS,
      `seed ${seed}: ${failed + unknown} requests got no reply`,
    );
    assert.ok(check(run), `seed ${seed}: ${JSON.stringify([run.outcome, run.own, run.unfinished])}`);
  }
}

slow("a healthy log serves large payloads over long links, without failovers or consumer lag", () => {
  const draw = (random: RandomStream): Setup => {
    const rtt = logUniform(random, 0.01, 1.5);
    const payload = logUniform(random, 1e5, 2e7);
    const transfer = logUniform(random, 0.02, 6);
    const replicas = 1 + random.integer(3);
    const partitions = 1 + random.integer(3);
    const acks = (["all", "leader", "none"] as const)[random.integer(3)];
    const network = networks.lan({
      nodes: 5,
      rtt,
      bandwidth: (8 * payload) / transfer,
      jitter: 0.1 * random.integer(2),
    });
    const flush = random.integer(2) * transfer;
    // The leader sends each batch to its followers and the consumer, which fetches at least one per round trip.
    const demand = Math.max(
      replicas * transfer,
      (rtt + transfer) / partitions,
      (3 * rtt + 3 * transfer + 2 * flush) / 5,
    );
    return {
      settings: {
        network,
        replicas,
        partitions,
        acks,
        disk: flush > 0 ? disk.fsync(0, { bandwidth: (8 * payload) / flush }) : null,
      },
      load: { payload, clients: "node 3", keys: partitions },
      demand,
      latency: 2 * rtt + 5 * transfer,
    };
  };
  checkRandom(
    "log",
    100,
    draw,
    ({ outcome, own, unfinished }) =>
      outcome.epoch === 0 && own.lostRecords === 0 && unfinished.endToEndLatency < 20,
  );
});

slow("a healthy block store serves transfers of seconds to minutes, and repairs nothing", () => {
  const draw = (random: RandomStream): Setup => {
    const rtt = logUniform(random, 0.01, 1.5);
    const payload = logUniform(random, 1e5, 3e7);
    const linkTime = logUniform(random, 0.1, 150);
    const diskTime = logUniform(random, 0.1, 150);
    const dataNodes = 4 + random.integer(3);
    const clientNodes = 1 + random.integer(3);
    const reads = random.integer(3) / 2;
    const network = networks.lan({
      nodes: 1 + dataNodes + clientNodes,
      rtt,
      bandwidth: (8 * payload) / linkTime,
    });
    const copies = (reads + 3 * (1 - reads)) / dataNodes;
    const clients = Array.from({ length: clientNodes }, (_, i) => `node ${1 + dataNodes + i}`);
    return {
      settings: { network, clientNodes, blocks: 60, racks: 1, diskRate: (8 * payload) / diskTime },
      load: { payload, clients, keys: 1000, reads },
      demand: Math.max(linkTime / clientNodes, copies * Math.max(linkTime, diskTime)),
      latency: 4 * rtt + 3 * linkTime + diskTime,
    };
  };
  checkRandom("block-store", 50, draw, ({ own }) => own.restored === 0);
});

test("a healthy job scheduler runs large jobs over long links without repeating any task", () => {
  const draw = (random: RandomStream): Setup => {
    const rtt = logUniform(random, 0.01, 3);
    const upload = logUniform(random, 0.02, 6);
    const duration = logUniform(random, 0.01, 3);
    const workers = 2 + random.integer(4);
    const tasks = 1 + random.integer(6);
    const network = networks.lan({ nodes: 1 + workers, rtt, bandwidth: 8e7 / upload });
    const stages = [
      { tasks, duration },
      { tasks, duration, after: [1] },
    ];
    return {
      settings: { network, stages, speculation: false },
      load: { payload: 1e7, clients: network.sites[0] },
      demand: Math.max(upload, (2 * tasks * (duration + rtt)) / workers),
      latency: upload + 2 * Math.ceil(tasks / workers) * (duration + rtt),
    };
  };
  checkRandom("job-scheduler", 50, draw, ({ own }) => own.wastedShare === 0);
});
