/** Calibrates a product's software overhead from up to three benchmarks run on the user's own hardware. */
import { DomainError } from "../core/errors.ts";

/**
 * A benchmark to run. Request and disk write latencies are in seconds, and throughput is in requests per
 * second.
 */
interface Measurement {
  readonly what: "latency" | "write" | "throughput";
  readonly of: string;
  /** The shell command that runs the benchmark. `protolab fit` reads its output. */
  readonly command: string;
  /** Whether the user may skip this benchmark. */
  readonly isOptional?: boolean;
}

/**
 * A product's benchmarks, and a function that converts the benchmark results to simulation settings. The
 * function takes the results in the order in which the benchmarks are listed.
 */
export interface Calibration {
  readonly measurements: readonly Measurement[];
  readonly settings: (...measured: readonly number[]) => Readonly<Record<string, string>>;
}

/** A benchmark of synchronous 8 KiB writes, like those of a write-ahead log. */
export const FSYNC = "fio --name=log --rw=write --bs=8k --size=100M --fdatasync=1";

const inUs = (seconds: number): string => `${Number((1e6 * seconds).toPrecision(4))} us`;

/**
 * Subtracts the known components from a measured latency and returns the remainder. If the remainder is
 * negative by at most 5% of the latency, it is treated as rounding error and becomes 0.
 */
function residualLatency(latency: number, parts: number, what: string): string {
  if (latency - parts < -0.05 * latency)
    throw new DomainError(`single-client latency must be >= ${inUs(parts)} (${what}), got ${inUs(latency)}`);
  return inUs(Math.max(0, latency - parts));
}

/**
 * Returns the calibration for a server that handles requests itself.
 *
 * Many concurrent clients saturate the CPU, so the CPU time per request is 1/throughput. The rest of a single
 * client's latency, after subtracting CPU time and the disk write, is modeled as a delay that uses no
 * resources.
 */
export const serverCalibration = (one: string, many: string, write?: string): Calibration => ({
  measurements: [
    { what: "latency", of: "one client, no replicas", command: one },
    { what: "throughput", of: "many clients, without waiting for the disk", command: many },
    ...(write === undefined
      ? []
      : [{ what: "write" as const, of: "disk writes", command: write, isOptional: true }]),
  ],
  settings: (latency, throughput, fsync = 0) => ({
    cpuRequest: inUs(1 / throughput),
    cpuReply: "0 s",
    requestDelay: residualLatency(latency, 1 / throughput + fsync, "the CPU time plus the disk write"),
    ...(fsync > 0 ? { fsync: inUs(fsync) } : {}),
  }),
});

/** Calibrates a load balancer's added latency, and the concurrency of a backend server (by Little's law). */
export const balancerCalibration: Calibration = {
  measurements: [
    { what: "latency", of: "one client, through the balancer", command: "hey -c 1 -n 1000 http://BALANCER/" },
    { what: "latency", of: "one client, directly to a server", command: "hey -c 1 -n 1000 http://SERVER/" },
    {
      what: "throughput",
      of: "many clients, directly to that server",
      command: "hey -c 200 -z 20s http://SERVER/",
    },
  ],
  settings: (through, direct, throughput) => ({
    serviceTime: inUs(direct),
    requestDelay: residualLatency(through, direct, "the latency without the balancer"),
    workers: String(Math.max(1, Math.round(direct * throughput))),
  }),
};
