/** Draws the space-time diagram of a few operations. */
import { spaceTime } from "../../charts/space-time/space-time.ts";
import { DomainError } from "../../core/errors.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { Explored } from "./study.ts";
import type { ExploreState } from "./table.ts";

/** The number of warm-up operations before the diagram starts. */
const WARM_UP_OPERATIONS = 100;

/** Draws a space-time diagram of one request at the given rate, and of whatever else is sent in 1.5 times its latency. */
export function messagesAt(state: ExploreState, rate: number, width: number): string {
  const explored = new Explored(state);
  const run = (more: object): RunResult =>
    simulateRun(protocolNamed(explored.system.protocol), explored.system, explored.load(rate), {
      seed: state.seed,
      operations: 3 * WARM_UP_OPERATIONS,
      ...more,
    });
  // At a low rate, an arbitrary moment has no request in flight.
  const served = run({ history: "keep" })
    .history.filter(({ outcome, invoked, completed }) => outcome === "ok" && completed > invoked)
    .sort((a, b) => a.invoked - b.invoked);
  const chosen = served.at(WARM_UP_OPERATIONS) ?? served.at(-1);
  if (chosen === undefined) throw new DomainError("no request takes any time or succeeds at this rate");
  const { invoked, completed } = chosen;
  const latency = completed - invoked;
  const record = { from: Math.max(0, invoked - 0.05 * latency), to: completed + 0.45 * latency };
  const operations = 3 * WARM_UP_OPERATIONS + Math.ceil(rate * latency);
  const { trace } = run({ record, operations });
  return trace === null ? "" : spaceTime(trace, { width: Math.max(500, width) }).svg();
}
