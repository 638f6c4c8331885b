/**
 * How lock waits and deadlocks scale (Gray, Helland, O'Neil, and Shasha 1996), and their rates on a single
 * node.
 */
import { models } from "../../models/index.ts";
import { asPrinted, Cases, type Reproduction } from "./case.ts";

/** Returns the exponent k for which f(x) grows like x^k, estimated from f(1) and f(2). */
const exponentOf = (f: (times: number) => number): number => Math.log2(f(2) / f(1));

/** Returns lock waits and deadlocks per second for transactions that access their keys sequentially. */
function conflictsOf(arrivalRate: number, transactionSize: number, actionTime: number, keys: number) {
  const { holdTime } = models.lockHoldTime({ transactionSize, roundTrip: actionTime });
  const { waits, deadlocks } = models.twoPhaseLocking({ arrivalRate, transactionSize, keys, holdTime });
  return { waits: arrivalRate * waits, deadlocks: arrivalRate * deadlocks };
}

const HOLD_TIME_NOTE =
  "a waiting transaction holds its locks longer, which makes other transactions wait more; the two-phase locking model includes this effect and matches all of the table's wait and deadlock rates";

const UNCONFIRMED_NOTE =
  "the published exponent is unconfirmed: according to secondary sources, the proceedings print 4 and a corrected copy prints 5";

/**
 * The replication scheme of each row, and the event to count for it. `copies` is 1 if each action runs on
 * every node while locks are held, and 0 if it runs only on the master.
 */
const SCHEMES = {
  "single node deadlock": { counted: "deadlocks", copies: 0 },
  "eager group deadlock": { counted: "deadlocks", copies: 1 },
  "lazy group reconciliation": { counted: "waits", copies: 1 },
  "lazy master deadlock": { counted: "deadlocks", copies: 0 },
} as const;

export const grayDangersScaling: Reproduction = {
  table: "gray_dangers_scaling",
  tried:
    "the scaling exponents of all rows are compared with those of the per-request two-phase locking model at low contention",
  async run() {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exponents exact");
    for (const row of cases.table.rows) {
      const name = String(row.scheme);
      const { counted, copies } = SCHEMES[name as keyof typeof SCHEMES];
      // Use long transactions, because the first and last actions would distort the exponent in short ones.
      const rate = (nodes: number, actions: number): number =>
        conflictsOf(nodes, 1000 * actions, 1e-3 * nodes ** copies, 1e14)[counted];
      const nodes = Number(row.nodes_exponent);
      const actions = Number(row.actions_exponent);
      if (nodes > 0)
        cases.formula(
          name,
          "power of the nodes, two-phase locking",
          nodes,
          asPrinted(
            exponentOf((times) => rate(times, 1)),
            2,
          ),
          exact,
        );
      cases.formula(
        name,
        "power of the actions, two-phase locking",
        actions,
        asPrinted(
          exponentOf((times) => rate(1, times)),
          2,
        ),
        exact,
        name === "lazy master deadlock" ? UNCONFIRMED_NOTE : undefined,
      );
    }
    return cases.list;
  },
};

export const graySingleNodeSim: Reproduction = {
  table: "gray_single_node_sim",
  tried:
    "the rates of lock waits and deadlocks are compared with the per-request two-phase locking model; the exponents with which these rates grow are compared with the paper's formula",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("sim 5%");
    const rows = cases.table.rows.map((row) => ({
      load: {
        arrivalRate: Number(row.tps),
        transactionSize: Number(row.actions),
        actionTime: Number(row.action_time_s),
        keys: Number(row.db_size),
      },
      waits: Number(row.wait_rate_sim),
      deadlocks: Number(row.deadlock_rate_sim),
    }));
    for (const { load, waits, deadlocks } of rows) {
      const { arrivalRate, transactionSize, actionTime, keys } = load;
      const name = `${arrivalRate}/s, ${transactionSize} actions of ${1000 * actionTime} ms, ${keys} keys`;
      const ours = conflictsOf(arrivalRate, transactionSize, actionTime, keys);
      cases.formula(name, "lock waits, formula [1/s]", waits, ours.waits, tolerance);
      cases.formula(name, "deadlocks, formula [1/s]", deadlocks, ours.deadlocks, tolerance);
    }
    const [first, slower, more] = rows;
    for (const [name, row] of [
      ["twice the time of an action", slower],
      ["twice the transactions", more],
    ] as const) {
      const [from, to] = [first, row].map(({ load }) => models.replicationConflicts({ nodes: 1, ...load }));
      const compare = (metric: string, measured: number, ours: number): void =>
        cases.formula(
          name,
          `growth exponent of ${metric}, Gray's formula`,
          Math.log2(measured),
          Math.log2(ours),
          tolerance,
          HOLD_TIME_NOTE,
        );
      compare("lock waits", row.waits / first.waits, to.conflictRate / from.conflictRate);
      compare("deadlocks", row.deadlocks / first.deadlocks, to.deadlockRate / from.deadlockRate);
    }
    return cases.list;
  },
};
