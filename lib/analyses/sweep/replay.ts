/** Replays one run of a study with the same seed, and records every message in a time window. */

import { inspect } from "../../charts/display-symbols.ts";
import type { SpaceTimeOptions } from "../../charts/space-time/input.ts";
import { type SpaceTimeDiagram, spaceTime } from "../../charts/space-time/space-time.ts";
import { checkNames, DomainError, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { SpaceTime } from "../../core/trace.ts";
import { parseQuantity, type TimeInput } from "../../core/units.ts";
import { MIN_RUNS } from "../../measure/planning/options.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { unsafeNotes } from "../../results/fault-text.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { pointText } from "../../results/row-warnings.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { Replayer } from "../../views/replay/replayer.ts";
import {
  chooseRequest,
  Explanation,
  explainRequest,
  type RequestChoice,
  type Rerun,
  readRequestChoice,
} from "./explanation.ts";

/** Options of `PointResult.replay`, which select a run and a time window. */
export interface ReplayOptions {
  /** Index of the run to replay. Defaults to 0. */
  readonly replication?: number;
  /**
   * Start of the window, in simulated time. Defaults to 0. By default, the window covers about 30 operations.
   */
  readonly from?: TimeInput;
  readonly to?: TimeInput;
}

/** Options of `PointResult.explain`. */
export interface ExplainOptions extends Pick<ReplayOptions, "replication"> {
  /** Defaults to the first unanswered request or, if there is none, the slowest. */
  readonly request?: RequestChoice;
}

/** Number of operations that the default window covers. */
const DEFAULT_WINDOW_OPERATIONS = 30;

/** Length of the default window for a run without clients, in seconds. */
const IDLE_WINDOW_SECONDS = 1;

/** The result of a single point, whose runs can be replayed. */
export class PointResult<P extends PointShape = PointShape> {
  readonly row: StudyRow<P>;
  private readonly result: ResultData;

  constructor(result: ResultData, row: StudyRow<P>) {
    this.result = result;
    this.row = row;
  }

  [inspect.custom](): string {
    const at = pointText(this.result, this.row.point) || "the only one";
    return `Point of ${this.result.study.title}: ${at}\nIts numbers are in .row. Draw a run with .replay().diagram(), or one request with await ….explain()`;
  }

  /**
   * Replays one of this point's runs with its original seed, and records the messages in a time window.
   *
   * @throws DomainError if the run does not exist, or if the window is empty or starts after the run ends
   */
  replay(options: ReplayOptions = {}): Replay {
    const { row, result } = this;
    checkNames("replay", "option", Object.keys(options), ["replication", "from", "to"]);
    const replication = this.runIndex("replay", options);
    const from = parseQuantity("replay: from", options.from ?? 0, "time");
    const to =
      options.to === undefined
        ? from + this.defaultWindow()
        : parseQuantity("replay: to", options.to, "time");
    if (!(from >= 0 && to > from))
      throw new DomainError(`replay: "from" must be earlier than "to", got ${from} s and ${to} s`);
    const replayer = new Replayer("replay", { result, row });
    replayer.confirm([replication]);
    const run = simulateRun(replayer.protocol, row.system, hasClients(row.workload) ? row.workload : null, {
      ...replayer.options(replication),
      moments: [],
      maxSeconds: to,
      record: { from, to },
    });
    const end = run.trace?.to ?? 0;
    if (!(end > from))
      throw new DomainError(`replay: "from" must be < ${end} s, when the run ends, got ${from} s`);
    const { protocol } = row.system;
    const title = Object.keys(row.point).length === 0 ? protocol : `${protocol}, ${row.key}`;
    return new Replay(run, title, [...unsafeNotes([row]), ...replayer.doubts]);
  }

  /**
   * Repeats one of this point's runs, and returns the events of one request.
   *
   * @throws DomainError if the run has no such request
   */
  explain(options: ExplainOptions = {}): Explanation {
    const { row, result } = this;
    checkNames("explain", "option", Object.keys(options), ["replication", "request"]);
    const index = this.runIndex("explain", options);
    const choice = readRequestChoice("explain", options.request);
    if (!hasClients(row.workload)) throw new UsageError("explain: the system must have clients, got none");
    const replayer = new Replayer("explain", { result, row });
    const request = chooseRequest(replayer.run(index, { history: "keep" }).history, choice);
    replayer.confirm([index]);
    const rerun: Rerun = (logged, more) =>
      simulateRun(logged, row.system, row.workload, { ...replayer.options(index), ...more });
    const { summary, events, trace } = explainRequest(replayer.protocol, rerun, request);
    const { doubts: warning } = replayer;
    return new Explanation(
      [summary, ...warning].join(". "),
      events,
      warning.length > 0 ? { ...trace, warning } : trace,
    );
  }

  private runIndex(where: string, { replication = 0 }: ReplayOptions): number {
    // A study may choose one long run by itself, and then the further seeds are as good as its own.
    const max = Math.max(this.row.replications, this.row.batches ? MIN_RUNS : 0) - 1;
    return checkNumber(where, "replication", replication, { dimension: "one", integer: true, min: 0, max });
  }

  private defaultWindow(): number {
    const { measures, transient, workload } = this.row;
    if (!hasClients(workload)) return IDLE_WINDOW_SECONDS;
    const rate = measures.throughput?.mean ?? 0;
    const latency = (measures.clientLatency ?? transient?.clientLatency)?.mean ?? 0;
    return Math.max(DEFAULT_WINDOW_OPERATIONS / Math.max(rate, 1e-3), 3 * latency);
  }
}

/** A replayed run with a trace of its messages. */
export class Replay {
  readonly run: RunResult;
  readonly trace: SpaceTime;

  /** @param warning warnings to show on the diagram */
  constructor(run: RunResult, title: string, warning: readonly string[] = []) {
    if (run.trace === null) throw new UsageError("replay: run must have a recorded trace, got none");
    this.run = run;
    this.trace = { ...run.trace, title, ...(warning.length === 0 ? {} : { warning }) };
  }

  /** Draws the space-time diagram of the recorded window. */
  diagram(options: SpaceTimeOptions = {}): SpaceTimeDiagram {
    return spaceTime(this.trace, options);
  }
}
