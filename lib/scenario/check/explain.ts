/** Explains the fault schedules of `protolab check`. */

import {
  chooseRequest,
  Explanation,
  explainRequest,
  MIN_WINDOW,
  type RequestChoice,
  type Rerun,
} from "../../analyses/sweep/explanation.ts";
import type { SpaceTime } from "../../core/trace.ts";
import { formatQuantity } from "../../core/units.ts";
import { campaignSystem, rowsJudge } from "../../fuzzing/campaign.ts";
import type { CampaignTask } from "../../fuzzing/run-campaigns.ts";
import { EventLog } from "../../simulation/inspection/event-log.ts";
import { MESSAGES_UNCHANGED, MessageGuard } from "../../simulation/inspection/message-guard.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import {
  ALL_ANSWERED,
  HEALED,
  type RowJudge,
  runSchedule,
} from "../../simulation/timed/faults/fault-schedule.ts";
import type { HistoryRow } from "../../simulation/timed/history.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { systemUnderTest } from "./replay.ts";

/** Number of events shown before a violation that belongs to no request. */
const LAST_EVENTS = 20;

/** Returns the request whose reply first makes a history invalid. */
function firstInvalid(history: readonly HistoryRow[], judge: RowJudge): HistoryRow | undefined {
  const open = { outcome: "unknown", completed: Number.POSITIVE_INFINITY } as const;
  const asOf = (time: number): HistoryRow[] =>
    history
      .filter(({ invoked }) => invoked <= time)
      .map((row) => (row.completed <= time ? row : { ...row, ...open }));
  return history.find(({ completed }) => judge(asOf(completed)) !== null);
}

function explainEnd(protocol: AnyProtocol, rerun: Rerun, findsChange: boolean): Explanation {
  const log = new EventLog(findsChange ? { guard: new MessageGuard("all") } : {});
  let trace = null as SpaceTime | null;
  const onFailure = (recorded: SpaceTime | null): void => {
    trace = recorded;
  };
  try {
    ({ trace } = rerun(log.attach(protocol), {
      record: { from: 0, to: Number.POSITIVE_INFINITY },
      onFailure,
    }));
  } catch (error) {
    if (trace === null) throw error;
  }
  const events = log.events.slice(-LAST_EVENTS);
  const from = events[0].time;
  const to = events[events.length - 1].time + MIN_WINDOW;
  const summary = `the last ${events.length} events, from ${formatQuantity(from, "time", 6)}`;
  return new Explanation(summary, events, { ...(trace as SpaceTime), from, to });
}

/** Explains a request of a fault schedule. The default is the request or the events that show its failure. */
export function explainSchedule(task: CampaignTask, seed: number, choice?: RequestChoice): Explanation {
  const {
    protocol,
    system: { nodes, settings, semantics },
  } = systemUnderTest(task);
  const plain = campaignSystem(protocol, nodes, settings);
  const judge = rowsJudge(protocol, plain.settings, semantics);
  const { system, workload, options, run, violation, progressed } = runSchedule(
    protocol,
    plain,
    seed,
    judge,
    semantics,
  );
  const rerun: Rerun = (logged, more) => simulateRun(logged, system, workload, { ...options, ...more });
  if (run === null) return explainEnd(protocol, rerun, false);
  const { history } = run;
  const isServed = (client: number): boolean =>
    history.some((row) => row.client === client && row.invoked >= HEALED && row.outcome === "ok");
  let row: HistoryRow | undefined;
  if (choice !== undefined || (progressed && violation === null)) row = chooseRequest(history, choice);
  else if (violation === null)
    row = history.find(({ invoked, client }) => invoked >= HEALED && !isServed(client));
  else if (violation.name === ALL_ANSWERED && history.length > 0) row = chooseRequest(history);
  else if (violation.kind === "history" && judge !== null) row = firstInvalid(history, judge);
  return row
    ? explainRequest(protocol, rerun, row)
    : explainEnd(protocol, rerun, violation?.name === MESSAGES_UNCHANGED);
}
