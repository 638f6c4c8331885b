/** Descriptions of the non-default settings that several workloads share. */

/** The run options of `ours/run-study.ts`. */
export const ONE_STUDY = "A study makes five runs of a fixed length on one thread, without a warm-up.";

const DATAGRAMS =
  "Five nodes exchange datagrams, which take 250 µs plus an exponential delay with a mean of 50 µs. " +
  "Receiving one takes 10 µs of CPU time. There is no disk.";

const W3_SYSTEM =
  `${DATAGRAMS} Clients send 10,000 requests per second. To match the baselines, Multi-Paxos has ` +
  "`answerWhen=chosen` and sends no heartbeats (`heartbeatInterval=1e6s`).";

/** The settings of the workloads that are based on W3. */
export const W3_SETTINGS = {
  study: `${W3_SYSTEM} ${ONE_STUDY}`,
  checks: `${W3_SYSTEM} One run is timed in CPU time, without a study.`,
  raft:
    `${W3_SYSTEM} Raft has the same \`heartbeatInterval\`, \`electionTimeoutMin=1e7s\`, and ` +
    "`electionTimeoutMax=2e7s`. One run is timed in CPU time, without a study.",
  linearizability: `${W3_SYSTEM} Half of the requests are reads. One run is timed in CPU time.`,
  workers:
    `${DATAGRAMS} The study sweeps Multi-Paxos over eight rates from 2,000 to 10,000 requests per ` +
    "second, with ten runs of a fixed length each and no warm-up.",
};

/** The machines and run options of the Raft studies in `ours/answers.ts`. */
export const RAFT_STUDY =
  "Each of the five nodes takes 20 µs of CPU time to receive a message and 5 µs to send one. An fsync takes " +
  "1 ms at the median and 6 ms at p99. The study runs on one thread with `histories: false`.";

/** The settings of the two workloads with the power of two choices. */
export const TWO_CHOICES =
  "The balancer has `policy=d-choices` and `serviceTime=1s`, at 80% load, without network delay or a warm-up.";

export const FUZZING = "Every protocol has its default settings for `protolab check`. The time is CPU time.";
