/** Settings for the clients and their requests. */
import { COUNT, DURATION, FRACTION, PERIOD, type Rows } from "./row.ts";

/** The locations of clients that reach a node without delay, but receive values through its link. */
export const NEAR_LEADER = "near leader";
export const NEAR_EVERY_NODE = "near every node";

export const LOAD_SETTINGS = {
  arrivals: {
    replaces: ["users", "replay", "schedule"],
    default: "poisson",
    meaning:
      "arrival process: poisson, deterministic, on-off, closed:N (N closed-loop users), or closed (one user per client location)",
  },
  rate: {
    dimension: "rate",
    above: 0,
    replaces: ["load", "users", "replay"],
    decisive: true,
    default: "1000 1/s",
    meaning: "requests per second; not for closed arrivals",
  },
  load: {
    dimension: "one",
    above: 0,
    replaces: ["rate", "users", "replay", "schedule"],
    shadowable: true,
    meaning:
      "instead of rate: a fraction of the system's own capacity, such as 70%; the capacity is measured first",
  },
  users: {
    ...COUNT,
    max: 1e6,
    replaces: ["arrivals", "rate", "load", "replay", "schedule"],
    shadowable: true,
    meaning: "instead of arrivals and rate: number of closed-loop users, each with one request at a time",
  },
  on: { ...PERIOD, default: "1 s", meaning: "with on-off arrivals: mean duration of a burst" },
  off: { ...PERIOD, default: "1 s", meaning: "with on-off arrivals: mean time between bursts" },
  replay: {
    readsFile: true,
    replaces: ["arrivals", "rate", "load", "users", "schedule"],
    meaning: "instead of the arrivals setting: a file of request times, one per line",
  },
  speed: {
    dimension: "one",
    above: 0,
    default: "1",
    meaning: "factor by which a replayed trace (the replay setting) is sped up",
  },
  schedule: {
    readsFile: true,
    replaces: ["arrivals", "rate", "load", "users", "replay"],
    meaning:
      'instead of the arrivals setting: a time-varying rate, such as "0 h=100/s,8 h=2000/s,20 h=100/s", or a file of requests per minute; the rate ramps between the listed times, and a time that is listed twice makes a step; if the rate setting is given, the schedule is scaled to have that mean rate',
  },
  every: {
    ...PERIOD,
    shadowable: true,
    meaning:
      "period after which the schedule setting repeats, such as 24 h; by default, the last rate continues, and a day ends at the last listed time",
  },
  think: {
    ...DURATION,
    default: "0 s",
    meaning: "with closed arrivals: think time before each request, including the first",
  },
  payload: {
    dimension: "size",
    min: 0,
    varies: true,
    decisive: true,
    default: "1 KiB",
    meaning: "size of each value: a size or a distribution",
  },
  semantics: {
    meaning:
      "data type that clients use instead of reads and writes: counter, cas-register, lock, lease, log, queue, set, or transaction",
  },
  transactionSize: {
    ...COUNT,
    meaning:
      "makes each operation a transaction on this many keys; readShare is then the fraction of keys that are read but not written",
  },
  ycsb: {
    shadowable: true,
    meaning:
      "defaults of a YCSB workload: a (50% reads), b (95%), c (100%), d (reads of the latest keys), e (scans), or f (read-modify-writes)",
  },
  scanLength: {
    ...COUNT,
    shadowable: true,
    meaning: "makes each read a scan of 1 to this many keys, and each write an insert",
  },
  readShare: {
    ...FRACTION,
    decisive: true,
    default: "0",
    meaning: "fraction of operations that are reads, from 0 to 1",
  },
  keys: { ...COUNT, max: 1e6, decisive: true, default: "1", meaning: "number of keys" },
  popularity: {
    replaces: ["conflictRate", "zipfExponent"],
    default: "uniform",
    meaning:
      "key distribution: uniform, zipf, zipf:0.99, scrambled (YCSB's Zipf distribution), latest (writes insert keys, and reads prefer the newest), hot:0.9 (90% of requests to key 0), or hot:0.9:10 (90% to 10 keys)",
  },
  conflictRate: {
    ...FRACTION,
    replaces: ["popularity", "zipfExponent"],
    shadowable: true,
    meaning:
      "instead of popularity: fraction of requests on one shared key; the others use the remaining keys, and keys defaults to a million",
  },
  zipfExponent: {
    dimension: "one",
    min: 0,
    max: 20,
    replaces: ["popularity", "conflictRate"],
    shadowable: true,
    meaning: "instead of popularity: exponent of a Zipf distribution of keys; keys defaults to a million",
  },
  clients: {
    listOf: "one",
    byName: true,
    decisive: true,
    default: NEAR_LEADER,
    meaning:
      'client locations, which share the load equally or by weight (Tokyo=3,Dallas=1): a site, "every site", or on a node (leader, "node 2", "every node"); "near leader" and "near every node" add no delay either, but the values that they write or read cross the link; none means no clients',
  },
  timeout: {
    ...PERIOD,
    default: "none",
    meaning: "client timeout; the outcome of an operation that times out is unknown",
  },
  retry: {
    ...PERIOD,
    default: "none",
    meaning: "time after which a client retries an operation on the next node",
  },
} as const satisfies Rows;
