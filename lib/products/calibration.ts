/** Calibrates a product's software overhead from benchmarks run on the user's own hardware. */
import { DomainError } from "../core/errors.ts";

/**
 * A benchmark to run. Request and disk write latencies are in seconds, and throughput is in requests per
 * second.
 */
interface Measurement {
  readonly what: "latency" | "write" | "throughput";
  readonly of: string;
  /** The shell command that runs the benchmark. `protolab fit` reads its output. Absent if there is no tool. */
  readonly command?: string;
  /** Whether the user may skip this benchmark. */
  readonly isOptional?: boolean;
}

/**
 * A product's benchmarks, and a function that converts the benchmark results to simulation settings. The
 * function takes the results in the order in which the benchmarks are listed.
 */
export interface Calibration {
  readonly measurements: readonly Measurement[];
  /** Returns doubts about results that do not agree with each other. */
  readonly warnings?: (...measured: readonly number[]) => readonly string[];
  /** A repeat of the first benchmark with a large value. `sizes` are the bytes of the small and large values. */
  readonly large?: { readonly sizes: readonly [small: number, large: number]; readonly command?: string };
  /** A command that prints the latency of each request, in which `fit` finds stalls. */
  readonly trace?: string;
  /** Commands to run before and after the benchmarks. */
  readonly before?: string;
  readonly after?: string;
  /** Advice to print with the commands. */
  readonly note?: string;
  readonly settings: (...measured: readonly number[]) => Readonly<Record<string, string>>;
}

/** A benchmark of synchronous 8 KiB writes, like those of a write-ahead log. */
const DISK_WRITES: Measurement = {
  what: "write",
  of: "disk writes",
  command: "fio --name=log --rw=write --bs=8k --size=20M --fdatasync=1 --unlink=1",
  isOptional: true,
};

/** A shell expression for an environment variable with a default. */
const withDefault = (name: string, value: string): string => `\${${name}:-${value}}`;
/** The user's request rate in a command. Software is slower at low rates, because it sleeps between requests. */
const RATE = withDefault("RATE", "100");
/** The sizes of the small and the large value in the commands, in bytes. */
const SIZES = [100, 100_000] as const;
/** A shell expression for an incompressible text of this many bytes. */
const randomText = (bytes: number): string =>
  `$(head -c ${(3 * bytes) / 4} /dev/urandom | base64 | tr -d '\\n')`;

export const inMicroseconds = (seconds: number): string => `${Number((1e6 * seconds).toPrecision(4))} us`;
export const inSecondsPerByte = (seconds: number): string => `${Number(seconds.toPrecision(3))} s/B`;

/**
 * Subtracts the known components from a measured latency and returns the remainder. If the remainder is
 * negative by at most 5% of the latency, it is treated as rounding error and becomes 0.
 */
function residualLatency(latency: number, parts: number, what: string): string {
  if (latency - parts < -0.05 * latency)
    throw new DomainError(
      `single-client latency must be >= ${inMicroseconds(parts)} (${what}), got ${inMicroseconds(latency)}`,
    );
  return inMicroseconds(Math.max(0, latency - parts));
}

/** Without a benchmark of the disk, its time is part of the fitted delay, so the default disk must not add to it. */
const measuredDisk = (fsync: number): { readonly fsync: string } => ({
  fsync: fsync > 0 ? inMicroseconds(fsync) : "none",
});

/**
 * Returns the calibration for a server that handles requests itself.
 *
 * Many concurrent clients saturate the CPU, so the CPU time per request is 1/throughput. The rest of a single
 * client's latency, after subtracting CPU time and the disk write, is modeled as a delay that uses no
 * resources.
 */
export const serverCalibration = (one: string, many: string, hasDisk = false): Calibration => ({
  measurements: [
    { what: "latency", of: "one client, no replicas", command: one },
    { what: "throughput", of: "many clients, without waiting for the disk", command: many },
    ...(hasDisk ? [DISK_WRITES] : []),
  ],
  settings(latency, throughput, fsync = 0) {
    const cpu = Math.max(0, Math.min(1 / throughput, latency - fsync));
    return {
      cpuRequest: inMicroseconds(cpu),
      cpuReply: "0 s",
      requestDelay: residualLatency(latency, cpu + fsync, "the disk write"),
      ...(hasDisk ? measuredDisk(fsync) : {}),
    };
  },
  warnings(latency, throughput, fsync = 0) {
    if (1 / throughput + fsync <= 1.05 * latency) return [];
    const factor = 1 / throughput / (latency - fsync);
    const capacity =
      latency > fsync ? `${Number(factor.toPrecision(2))} times the measured throughput` : "unlimited";
    return [
      `the throughput implies ${inMicroseconds(1 / throughput)} of CPU time, which does not fit into one client's latency, so less is used and the simulated capacity is ${capacity}; repeat both runs on an idle machine, or set cpuRequest="${inMicroseconds(1 / throughput)}" to plan capacity`,
    ];
  },
});

/**
 * Returns the calibration for a product without a benchmark tool whose output `fit` reads. The user records
 * latencies with any client. `cpu` is the preset's CPU time for a request and its reply, which is kept.
 */
export const ownClientCalibration = (cpu: number): Calibration => ({
  measurements: [{ what: "latency", of: "one client at your own rate, no replicas" }, DISK_WRITES],
  large: { sizes: SIZES },
  settings: (latency, fsync = 0) => ({
    requestDelay: residualLatency(latency, cpu + fsync, "the CPU time plus the disk write"),
    ...measuredDisk(fsync),
  }),
});

const pgbench = (bytes: number, options: string, variables = ""): string =>
  `echo 'INSERT INTO protolab_fit VALUES (:v)' | ${variables}pgbench -n -M prepared -f - -D v=${randomText(bytes)} ${options}`;

export const postgresCalibration: Calibration = {
  ...serverCalibration(
    pgbench(SIZES[0], `-c 1 -R ${RATE} -T 10`),
    pgbench(SIZES[0], "-c 16 -T 10", "PGOPTIONS='-c synchronous_commit=off' "),
    true,
  ),
  before: "psql -c 'CREATE TABLE protolab_fit (v text)'",
  large: { sizes: SIZES, command: pgbench(SIZES[1], `-c 1 -R ${RATE} -t 500`) },
  trace: `${pgbench(SIZES[0], "-c 1 -T 30 -l --log-prefix=protolab_fit")} && cat protolab_fit.*`,
  after: "psql -c 'DROP TABLE protolab_fit' && rm protolab_fit.*",
};

const redisBenchmark = (bytes: number, options: string): string =>
  `redis-benchmark -t set -d ${bytes} ${options}`;

export const redisCalibration: Calibration = {
  ...serverCalibration(
    redisBenchmark(SIZES[0], "-c 1 -n 20000"),
    redisBenchmark(SIZES[0], "-c 50 -n 200000"),
  ),
  large: { sizes: SIZES, command: redisBenchmark(SIZES[1], "-c 1 -n 5000") },
};

/** A put through etcd's JSON gateway. The value is in base64, so it has 3/4 of the text's bytes. */
const etcdPut = (characters: number, options: string): string =>
  `hey ${options} -m POST -d "{\\"key\\":\\"cHJvdG9sYWI=\\",\\"value\\":\\"${randomText(characters)}\\"}" http://localhost:2379/v3/kv/put`;

export const etcdCalibration: Calibration = {
  ...serverCalibration(etcdPut(SIZES[0], `-c 1 -q ${RATE} -z 10s`), etcdPut(SIZES[0], "-c 64 -z 10s"), true),
  large: { sizes: [75, 75_000], command: etcdPut(SIZES[1], `-c 1 -q ${RATE} -n 500`) },
  trace: etcdPut(SIZES[0], "-c 1 -z 30s -o csv"),
  note: "These commands use etcd's JSON gateway, which costs more than gRPC. fit also reads the output of etcd's own benchmark tool.",
};

const BALANCER = withDefault("BALANCER", "http://localhost/");
const SERVER = withDefault("SERVER", "http://localhost:8080/");

/** Calibrates a load balancer's added latency, and the concurrency of a backend server (by Little's law). */
export const balancerCalibration: Calibration = {
  measurements: [
    {
      what: "latency",
      of: "one client, through the balancer",
      command: `hey -c 1 -q ${RATE} -z 10s ${BALANCER}`,
    },
    {
      what: "latency",
      of: "one client, directly to a server",
      command: `hey -c 1 -q ${RATE} -z 10s ${SERVER}`,
    },
    {
      what: "throughput",
      of: "many clients, directly to that server",
      command: `hey -c 200 -z 10s ${SERVER}`,
    },
  ],
  note: "Set BALANCER and SERVER to the URLs of the load balancer and of one server.",
  settings: (through, direct, throughput) => ({
    serviceTime: inMicroseconds(direct),
    requestDelay: residualLatency(through, direct, "the latency without the balancer"),
    workers: String(Math.max(1, Math.round(direct * throughput))),
  }),
};
