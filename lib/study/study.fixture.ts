/** Small systems and studies that several tests share. */

import { exponential } from "../core/distributions.ts";
import { cpu, disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { workload } from "../core/spec/workloads.ts";
import { Mbps, ms, us } from "../core/units.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { mm1 } from "../models/queueing/mm1.ts";
import { protocolNamed } from "../protocols/index.ts";
import { buildSystem } from "../protocols/system.ts";
import { type Study, study } from "./study.ts";

/** Returns an M/M/1 server with a mean service time of 1 ms. */
export function server(): SystemSpec {
  return buildSystem(protocolNamed("station"), {
    network: networks.lan({ nodes: 1, rtt: 0 }),
    cpu: cpu({ receive: exponential(ms(1)) }),
  });
}

/** Returns a study that sweeps M/M/1 over the given rates and compares it with the model. */
export function mm1Study(rates: readonly number[], tolerance = 0.05): Study {
  return study({ system: server(), workload: (p) => workload.poisson(p.rate), name: "mm1", title: "M/M/1" })
    .sweep({ rate: rates })
    .compareWith(mm1, {
      tolerance,
      map: { clientLatency: "responseTime", "clientLatency.p99": "responseTimeQuantile" },
      inputs: (p) => ({ arrivalRate: p.rate, serviceTime: ms(1) }),
    });
}

/** Returns Raft on a 10 Mbit/s LAN, with CPU and disk costs. */
export function raftSystem(nodes = 3): SystemSpec {
  return buildSystem(protocolNamed("raft"), {
    network: networks.lan({ nodes, rtt: ms(1), bandwidth: Mbps(10), jitter: 0.1 }),
    cpu: cpu({ receive: us(10), send: us(5) }),
    disk: disk.fsync(ms(1)),
  });
}

/** Displaces the default models. In a closed loop, they can take far longer than a short simulation. */
export const withoutModels = <P extends PointShape>(subject: Study<P>): Study<P> =>
  subject.compareWith({ throughput: () => 1 });
