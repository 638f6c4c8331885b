/**
 * Reproduces Erlang B: the offered load that c servers can handle at a given blocking probability. Also
 * checks that blocking does not depend on the shape of the service time distribution.
 */
import { type Distribution, deterministic, distributionFrom, exponential } from "../../core/distributions.ts";
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { erlangBCapacity } from "../../models/queueing/erlang-b-planning.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

/** Service time distributions with mean 1: the published one, a constant, and one with an SCV of 4. */
const SERVICE: Readonly<Record<string, Distribution>> = {
  exponential: exponential(1),
  constant: deterministic(1),
  "two phases": distributionFrom({ distribution: "hyperexponential", p: [0.9, 0.1], means: [0.5, 5.5] }),
};
const SIMULATED = [5, 20];
const REPLICATIONS = 20;

/**
 * Simulates a loss system and returns the fraction of arrivals that are blocked. A warm-up, a tenth as long
 * as the measurement, runs first.
 */
export function lostShare(
  servers: number,
  load: number,
  service: Distribution,
  arrivals: number,
  stream: RandomStream,
): number {
  const busyUntil = new Float64Array(servers);
  let now = 0;
  let lost = 0;
  const warmUp = Math.ceil(arrivals / 10);
  for (let i = -warmUp; i < arrivals; i++) {
    now += stream.exponential() / load;
    let free = 0;
    while (free < servers && busyUntil[free] > now) free++;
    if (free < servers) busyUntil[free] = now + service.sample(stream);
    else if (i >= 0) lost++;
  }
  return lost / arrivals;
}

export const queueErlangBCapacity: Reproduction = {
  table: "queue_erlang_b_capacity",
  tried:
    "all 28 offered loads, computed by inverting the Erlang B formula; the cases with 5% blocking are also simulated, with three service time distributions",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1e-3");
    for (const { servers, blocking, offered_erlang } of cases.table.rows) {
      const given = { servers: Number(servers), blocking: Number(blocking), serviceTime: 1 };
      const name = `c ${servers}, loss ${blocking}`;
      cases.formula(
        name,
        "offered load, formula [Erlang]",
        Number(offered_erlang),
        erlangBCapacity(given).load,
        tolerance,
      );
    }
    const chosen = cases.table.rows.filter(
      (row) => row.blocking === 0.05 && SIMULATED.includes(Number(row.servers)),
    );
    let done = 0;
    for (const { servers, blocking, offered_erlang } of chosen) {
      for (const [distributionName, service] of Object.entries(SERVICE)) {
        const shares: number[] = [];
        for (let i = 0; i < REPLICATIONS; i++) {
          await yieldOrAbort(signal);
          const streams = randomStreams(seedOfRun(seed, `erlang b ${servers} ${distributionName}`, i));
          const load = Number(offered_erlang);
          const arrivals = Math.ceil(5e5 * effort);
          shares.push(lostShare(Number(servers), load, service, arrivals, streams.stream("queue")));
        }
        progress(++done / (chosen.length * Object.keys(SERVICE).length));
        cases.simulated(
          `c ${servers}, loss ${blocking}, ${distributionName} service`,
          "share lost, simulated",
          Number(blocking),
          replicationInterval(shares),
          tolerance,
        );
      }
    }
    return cases.list;
  },
};
