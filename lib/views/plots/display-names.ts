/** The names under which charts show settings and their values. */

/** The settings whose names do not read as words. */
export const PLAIN_TITLES: ReadonlyMap<string, string> = new Map([
  ["answerWhen", "stage at the reply"],
  ["antiEntropy", "anti-entropy interval"],
  ["batchMax", "maximum batch size"],
  ["cpuExecute", "CPU time to execute"],
  ["cpuPerByte", "CPU time per byte"],
  ["cpuReceive", "CPU time to receive"],
  ["cpuSend", "CPU time to send"],
  ["electionTimeoutMin", "shortest election timeout"],
  ["electionTimeoutMax", "longest election timeout"],
  ["fanOut", "fan-out"],
  ["gossip", "gossip interval"],
  ["heartbeat", "heartbeat interval"],
  ["kind", "kind of request"],
  ["leaderIn", "leader's site"],
  ["minInSync", "minimum in-sync replicas"],
  ["noVotes", "probability of a no vote"],
  ["oneWay", "one-way delay"],
  ["pipeline", "pipeline depth"],
  ["read", "read quorum"],
  ["readShare", "read fraction"],
  ["snapshotAfter", "entries per snapshot"],
  ["think", "think time"],
  ["write", "write quorum"],
  ["serviceScv", "service SCV"],
  ["ycsb", "YCSB workload"],
  ["zipfExponent", "Zipf exponent"],
]);

/** The values of settings that papers spell with capitals or without hyphens. */
export const PROPER_NAMES: ReadonlyMap<string, string> = new Map(
  [
    ...[
      "Poisson",
      "Zipf",
      "Lamport",
      "Ricart–Agrawala",
      "Maekawa",
      "Suzuki–Kasami",
      "Raymond",
      "NFD-S",
      "NFD-E",
      "LAN",
      "TCP",
    ],
    ...["round robin", "d choices", "least connections", "least requests", "fixed timeout", "phi accrual"],
    ...["presumed abort", "presumed commit", "in order", "out of order", "read committed", "repeatable read"],
  ].map((name) => [name.toLowerCase().replace(/[– ]/g, "-"), name]),
).set("readIndex", "ReadIndex");
