/**
 * Simulated costs of seven mutual exclusion algorithms, compared with their papers and Singhal's survey (JPDC
 * 18(1), 1993).
 *
 * The table does not fix the number of nodes. 31 is used because it gives projective-plane quorums of exactly
 * six. A message takes T = 1 ms. The critical section lasts one token circulation, so a ring's token keeps
 * its phase.
 *
 * Low load is a single request from a node that is neither the coordinator nor the token holder, averaged
 * over all nodes where that matters. At heavy load, each node requests again as soon as it exits, as in the
 * papers. Counts are rounded to one decimal, because the measurement window may end in the middle of an
 * entry.
 */
import { exponential } from "../../core/distributions.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mutex } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { asPrinted, Cases, type ReproduceContext, type Reproduction, yieldOrAbort } from "./case.ts";

const NODES = 31;
const QUORUM = 6;
const ONE_WAY = 1e-3;
const HOLD = NODES * ONE_WAY;
/** A node that is neither the coordinator nor the initial token holder. */
const ONE_REQUESTER = ["node 17"];
const ALL_NODES = Array.from({ length: NODES }, (_, node) => `node ${node}`);
const VISITS = 1000;
/** Number of runs for randomized experiments. */
const RUNS = 10;

/** Maps the table's row names to the protocol's algorithm names. */
const ROWS = {
  "centralised coordinator": "central",
  Lamport: "lamport",
  "Ricart-Agrawala": "ricart-agrawala",
  "Maekawa (K=sqrt N)": "maekawa",
  "Suzuki-Kasami (token elsewhere)": "suzuki-kasami",
  "Raymond tree": "raymond",
  "token ring": "token-ring",
} as const;
type Row = keyof typeof ROWS;

/**
 * The value of each formula in the published table. Cells that give a range are omitted. Times are in units
 * of the message delay T, and they exclude the critical section.
 */
const FORMULAS: Readonly<Record<string, number>> = {
  "3(N-1)": 3 * (NODES - 1),
  "2(N-1)": 2 * (NODES - 1),
  N: NODES,
  "N (0 if holder)": NODES,
  "3(K-1)": 3 * (QUORUM - 1),
  "5(K-1)": 5 * (QUORUM - 1),
  T: 1,
  "2T": 2,
  "T*log(N)/2": Math.log2(NODES) / 2,
  "2T+E": 2,
  "T*log N + E": Math.log2(NODES),
  "avg N*T/2 + E": NODES / 2,
};

const NOTES: Readonly<Record<string, string>> = {
  "maekawa messages, heavy":
    "5(K-1) messages is the worst case, in which every grant is revoked. When nodes take turns, each quorum member only tells the requester to wait (4 messages per member), and no grant is revoked",
  "maekawa delay":
    "when nodes take turns, the member that two consecutive quorums share is itself the node that exits or enters the critical section, so one message suffices. If nodes enter in random order, the delay is longer, as the separate case for random order shows",
  "maekawa messages, random":
    "5(K-1) messages is the worst case; a grant is revoked only when a request with an earlier timestamp arrives after a request with a later timestamp",
  "maekawa delay, random":
    "the delay is two message delays (2T), except when the node that belongs to both quorums is itself one of the two requesters",
  "raymond messages, heavy":
    "the exact count is 4(N-1)/N messages per entry, because the token crosses each link of the tree twice while all N nodes enter the critical section",
  "raymond delay":
    "the token moves to a neighbor, crossing 2(N-1)/N links per entry; the published value assumes that the token comes from an arbitrary node",
  "raymond response":
    "the request travels to the token and the token travels back, which is twice the mean distance in a binary tree (4.8 links)",
};

function simulated(row: Row, load: WorkloadSpec, operations: number, warmUp = 0, seed = 1): RunResult {
  const network = networks.lan({ nodes: NODES, oneWay: ONE_WAY });
  const system: SystemSpec = mutex({ network, hold: HOLD, algorithm: ROWS[row] });
  return simulateRun(protocolNamed("mutex"), system, load, { seed, operations, warmUp });
}

/**
 * Simulates low load, in which requests never overlap. One request is enough for most algorithms. If the cost
 * depends on which node requests the lock or when, many requests are simulated.
 */
function atLowLoad(row: Row, context: ReproduceContext): readonly RunResult[] {
  if (row === "Raymond tree")
    return Array.from({ length: RUNS }, (_, run) =>
      simulated(row, workload.deterministic(1, { clients: ALL_NODES }), VISITS, 0, context.seed + run),
    );
  // In the token ring, the cost depends on where the token is when a request is made. Shift each request by a
  // thousandth of a circulation, so that all token positions are sampled evenly.
  const period = row === "token ring" ? HOLD * (33 + 1 / VISITS) : 1;
  const visits = row === "token ring" ? VISITS : 1;
  return [simulated(row, workload.deterministic(1 / period, { clients: ONE_REQUESTER }), visits)];
}

/** Simulates heavy load in which about half of the nodes are waiting and the order of entry is random. */
function inRandomOrder(row: Row, { seed }: ReproduceContext): readonly RunResult[] {
  const load = workload.closed(NODES, { clients: ALL_NODES, think: exponential((NODES / 2) * HOLD) });
  return Array.from({ length: RUNS }, (_, run) => simulated(row, load, VISITS, 10 * NODES, seed + run));
}

const inMessageDelays = ({ own }: RunResult, measure: string): number => own[measure] / ONE_WAY;

export const mutexCosts: Reproduction = {
  table: "mutex_costs",
  tried: `message counts and delays of all 7 algorithms, simulated on ${NODES} nodes; table cells that give a range, such as "1..inf", are skipped`,
  async run(context) {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact");
    const add = (
      row: string,
      measure: string,
      cell: unknown,
      ours: readonly number[],
      note: string,
    ): void => {
      const published = typeof cell === "number" ? cell : FORMULAS[String(cell)];
      if (published === undefined) return;
      const interval =
        ours.length > 1 ? replicationInterval(ours) : { mean: ours[0], low: ours[0], high: ours[0] };
      const [mean, low, high] = [interval.mean, interval.low, interval.high].map((x) => asPrinted(x, 1));
      const explained = NOTES[`${ROWS[row as Row]} ${note}`];
      cases.simulated(row, `${measure}`, asPrinted(published, 1), { mean, low, high }, exact, explained);
    };
    for (const [done, cells] of cases.table.rows.entries()) {
      const row = String(cells.algorithm) as Row;
      const low = atLowLoad(row, context);
      const clients = row === "centralised coordinator" ? ALL_NODES.slice(1) : ALL_NODES;
      const high = simulated(row, workload.closed(clients.length, { clients }), VISITS, 10 * NODES);
      const perEntry = ({ own }: RunResult): number => own.messagesPerEntry;
      add(
        row,
        "messages, low load, simulation",
        cells.messages_per_CS_low_load,
        low.map(perEntry),
        "messages",
      );
      add(
        row,
        "messages, heavy load, simulation",
        cells.messages_heavy_load,
        [perEntry(high)],
        "messages, heavy",
      );
      const between = [inMessageDelays(high, "synchronisationDelay")];
      add(row, "synchronisation delay, simulation [T]", cells.sync_delay_T, between, "delay");
      const toEnter = low.map((run) => inMessageDelays(run, "timeToEnter"));
      add(row, "time to enter, low load, simulation [T]", cells.response_low_load, toEnter, "response");
      if (row === "Maekawa (K=sqrt N)") {
        const runs = inRandomOrder(row, context);
        const messages = runs.map(perEntry);
        const delay = runs.map((run) => inMessageDelays(run, "synchronisationDelay"));
        add(
          row,
          "messages, heavy load in random order, simulation",
          cells.messages_heavy_load,
          messages,
          "messages, random",
        );
        add(
          row,
          "synchronisation delay in random order, simulation [T]",
          cells.sync_delay_T,
          delay,
          "delay, random",
        );
      }
      context.progress((done + 1) / cases.table.rows.length);
      await yieldOrAbort(context.signal);
    }
    return cases.list;
  },
};
