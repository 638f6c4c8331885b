/**
 * Lookup tables for the hints in unknown-name errors. One table lists common synonyms of Protolab's names,
 * and the other lists the function that accepts each option. All such errors use these tables, so a given
 * mistake gets the same hint everywhere.
 */

/** Maps common terms, in lowercase, to the Protolab names that they may mean, most likely first. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  latency: ["rtt", "responseTime", "commitLatency"],
  delay: ["rtt"],
  memory: ["kvCacheTokens"],
  ping: ["rtt"],
  roundtrip: ["rtt"],
  size: ["nodes", "payload"],
  n: ["nodes"],
  replicas: ["nodes"],
  servers: ["nodes"],
  members: ["nodes"],
  cluster: ["nodes"],
  qps: ["rate"],
  rps: ["rate"],
  tps: ["rate"],
  load: ["rate"],
  throughput: ["rate"],
  maxthroughput: ["capacity"],
  peakthroughput: ["capacity"],
  maxrate: ["capacity"],
  maxload: ["capacity"],
  saturation: ["capacity"],
  requests: ["rate"],
  lambda: ["rate", "arrivalRate"],
  mu: ["serviceRate"],
  valuesize: ["payload"],
  messagesize: ["payload"],
  bytes: ["payload"],
  users: ["clients"],
  threads: ["workers", "cores"],
  cpus: ["cores"],
  disk: ["fsync"],
  reads: ["readShare"],
  readquorum: ["read"],
  writequorum: ["write"],
  poweroftwo: ["d-choices"],
  poweroftwochoices: ["d-choices"],
  p2c: ["d-choices"],
  metric: ["measure", "y", "metrics"],
  metrics: ["measure", "measures"],
  seeds: ["minRuns", "runs"],
  runs: ["minRuns"],
  type: ["bars"],
  kind: ["bars"],
  duration: ["operations"],
  loss: ["packetLoss"],
  followers: ["nodes"],
  writes: ["readShare"],
  batch: ["batchMax"],
  region: ["sites"],
  dropout: ["loss"],
  drop: ["loss"],
  kill: ["crash"],
  stop: ["pause"],
  uniform: ["lan"],
  local: ["lan"],
  mesh: ["lan"],
  wan: ["fromRttMatrix", "fromMatrix"],
  regions: ["fromRttMatrix"],
  constant: ["deterministic"],
  fixed: ["deterministic"],
  open: ["poisson"],
  exponential: ["poisson"],
  bursty: ["onOff", "on-off"],
  minimum: ["min"],
  maximum: ["max"],
  hue: ["series"],
  group: ["series"],
  groupby: ["series"],
  stroke: ["series"],
  facet: ["panels"],
  xlabel: ["xLabel"],
  ylabel: ["yLabel"],
  fontsize: ["fontSize"],
};

const LAN = "network.lan({ nodes, rtt })";
const CPU = "cpu({ receive, send, perByte, cores })";
const LOAD = "workload.poisson(rate, { payload })";
const RUN = "the run: study(…).run({ seed, precision })";
const GROUP = "the system: raft({ network, disk })";

/** The call that accepts each option. */
const OPTION_OWNERS: Readonly<Record<string, string>> = {
  nodes: LAN,
  rtt: LAN,
  oneWay: LAN,
  jitter: LAN,
  bandwidth: LAN,
  egress: LAN,
  ingress: LAN,
  place: "network.fromRttMatrix(file, { place })",
  receive: CPU,
  send: CPU,
  perByte: CPU,
  cores: CPU,
  fsync: "disk.fsync(time)",
  rate: LOAD,
  payload: LOAD,
  reads: LOAD,
  keys: LOAD,
  popularity: LOAD,
  clients: LOAD,
  timeout: LOAD,
  retry: LOAD,
  think: "workload.closed(clients, { think })",
  seed: RUN,
  precision: RUN,
  operations: RUN,
  warmUp: RUN,
  workers: RUN,
  journal: RUN,
  network: GROUP,
  disk: GROUP,
  cpu: GROUP,
  faults: GROUP,
  quorum: "the system: raft({ network, quorum })",
  tolerance: "compareWith(model, { tolerance })",
};

/** Returns the member of `known` that `name` is a synonym for, or undefined if there is none. */
export function synonym(name: string, known: readonly string[]): string | undefined {
  const key = name.toLowerCase().replace(/[-_ ]/g, "");
  const meant = Object.hasOwn(SYNONYMS, key) ? SYNONYMS[key] : [];
  return meant.find((candidate) => known.includes(candidate));
}

/**
 * Returns a hint such as `nodes belongs to network.lan({ nodes, rtt })`, or undefined if there is none.
 *
 * @param name an option name or a synonym for one
 */
export function belongsTo(name: string): string | undefined {
  const own = Object.hasOwn(OPTION_OWNERS, name) ? name : synonym(name, Object.keys(OPTION_OWNERS));
  return own === undefined ? undefined : `${own} belongs to ${OPTION_OWNERS[own]}`;
}
