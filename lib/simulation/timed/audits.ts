/**
 * Exact checks at the end of every run. A run that fails any check is rejected, because its results would be
 * wrong.
 */
import type { SystemSpec } from "../../core/spec/system.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { Clients } from "./clients/clients.ts";
import type { TimedEngine } from "./engine.ts";
import { readingsOf } from "./readings.ts";

/** The result of checking one conservation law at the end of a run, with the values of both sides. */
export interface Audit {
  readonly law: string;
  readonly left: number;
  readonly right: number;
  readonly holds: boolean;
}

export function auditsOf(
  engine: TimedEngine,
  protocol: AnyProtocol,
  system: SystemSpec,
  clients: Clients | null,
): Audit[] {
  const end = engine.end;
  const audits: Audit[] = [
    equal(
      "sent + duplicated = delivered + dropped + in flight",
      engine.sent + engine.duplicated,
      engine.delivered + engine.dropped + engine.inFlight,
    ),
  ];
  if (clients !== null) {
    const [ok, failed, unknown] = clients.ended;
    const ended = ok + failed + unknown;
    audits.push(
      equal(
        "arrivals = completed + failed + unknown + in progress",
        clients.issued,
        ended + clients.inFlight,
      ),
    );
    const { area, timeInSystem } = clients.path.close(end, clients.openSince());
    // Allow for floating-point error, which grows with the timestamps in a long run.
    const slack = 1e-9 * Math.abs(area) + 4 * Number.EPSILON * end * clients.issued;
    audits.push({
      law: "Little: area under N(t) = times in system",
      left: area,
      right: timeInSystem,
      holds: Math.abs(area - timeInSystem) <= slack,
    });
  }
  const cpuBusiest = engine.cpuBusy.reduce(
    (most, busy, node) => Math.max(most, busy / engine.coresPerNode[node]),
    0,
  );
  const busiest = engine.workBusy.reduce((most, busy) => Math.max(most, busy), cpuBusiest);
  const elapsed = availableSeconds(engine);
  audits.push({
    law: "CPU busy time <= elapsed",
    left: busiest,
    right: elapsed,
    holds: busiest <= elapsed * (1 + 1e-9),
  });
  audits.push(capacityAudit(engine, protocol, system));
  return audits;
}

/** Returns the length of the run. With queued cores, it includes the boot and the jobs that have begun. */
const availableSeconds = ({ end, servedUntil, bootSeconds }: TimedEngine): number =>
  Math.max(end, servedUntil) + bootSeconds;

/** Checks that no link, disk, or protocol resource was busy for longer than the run lasted. */
function capacityAudit(engine: TimedEngine, protocol: AnyProtocol, { faults = [] }: SystemSpec): Audit {
  const { end } = engine;
  // A protocol measures the busy time of its own resources with the node's clock. A clock fault can make that
  // clock run fast, so skip those resources if the run has a clock fault.
  const readings = faults.some(({ fault }) => fault === "clock") ? [] : readingsOf(engine, protocol, end);
  const busiest = readings.reduce((most, { busy, extra = 0 }) => Math.max(most, busy - extra), 0);
  const right = availableSeconds(engine);
  return { law: "work done <= capacity", left: busiest, right, holds: busiest <= right * (1 + 1e-9) };
}

function equal(law: string, left: number, right: number): Audit {
  return { law, left, right, holds: left === right };
}
