/** Finds how busy a system is without any request, as with heartbeats or empty rounds. */
import { Memo } from "../core/collections/memo.ts";
import { DomainError, LimitError, orElse } from "../core/errors.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../core/spec/system.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import type { NodeUsage, SteppedRun } from "../simulation/timed/stepped-run.ts";
import { oneAtATime } from "./idle-delays.ts";
import { protocolNamed } from "./index.ts";

/** The utilizations of the busiest CPU, and of the busiest link in either direction. */
export interface IdleLoads {
  readonly cpu: number;
  readonly link: number;
}

/** The first and the longest period that is watched, in seconds. Each period is as long as all before it. */
const FIRST_PERIOD = 2 ** -4;
const LAST_PERIOD = 2 ** 7;
/** A period is long enough if it has this many messages per node, and differs from the last by at most this fraction. */
const ENOUGH_MESSAGES = 50;
const AGREEMENT = 0.03;
const MAX_EVENTS = 3e5;

function loadsBetween(
  before: readonly NodeUsage[],
  after: readonly NodeUsage[],
  seconds: number,
  cores: number,
): IdleLoads {
  const busiest = (resource: keyof NodeUsage): number =>
    after.reduce((most, node, i) => Math.max(most, node[resource] - before[i][resource]), 0) / seconds;
  const rounded = (load: number): number => Number(load.toPrecision(3));
  return {
    cpu: rounded(busiest("cpu") / cores),
    link: rounded(Math.max(busiest("egress"), busiest("ingress"))),
  };
}

/** Watches longer and longer periods until two agree, which leaves out the start. A costly system keeps its last whole one. */
function watched(system: SystemSpec, workload: WorkloadSpec): IdleLoads {
  let found: IdleLoads = { cpu: 0, link: 0 };
  const drive = (run: SteppedRun): void => {
    for (let seconds = FIRST_PERIOD; seconds <= LAST_PERIOD; seconds *= 2) {
      const { sent } = run;
      const before = run.usage();
      run.advance(run.now + seconds);
      const earlier = found;
      found = loadsBetween(before, run.usage(), seconds, system.cpu.cores);
      const agrees = (["cpu", "link"] as const).every(
        (one) => Math.abs(found[one] - earlier[one]) <= AGREEMENT * found[one],
      );
      if (agrees && run.sent - sent >= ENOUGH_MESSAGES * before.length) return;
    }
  };
  const options = { seed: 1, operations: 1, history: "off", maxEvents: MAX_EVENTS, drive } as const;
  orElse([DomainError, LimitError], null, () =>
    simulateRun(protocolNamed(system.protocol), system, workload, options),
  );
  return found;
}

const known = new WeakMap<object, Memo<IdleLoads>>();

/** Returns undefined if the system has no clients, because all its work is then without requests. */
export function idleLoads({ faults: _, ...system }: SystemSpec, load: WorkloadSpec): IdleLoads | undefined {
  if (!hasClients(load) || load.roles !== undefined) return undefined;
  const protocol = protocolNamed(system.protocol);
  const memo = known.get(protocol) ?? new Memo(256);
  known.set(protocol, memo);
  const workload = oneAtATime(load, 1);
  return memo.get(canonicalJson([system, workload]), () => watched(system, workload));
}
