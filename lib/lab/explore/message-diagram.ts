/** Draws the space-time diagram of a few operations. */
import { spaceTime } from "../../charts/space-time/space-time.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { lightLatency } from "./single-run.ts";
import { Explored } from "./study.ts";
import type { ExploreState } from "./table.ts";

/** The number of warm-up operations before the diagram starts. */
const WARM_UP_OPERATIONS = 100;

/** Draws a space-time diagram of the messages at the given rate. It spans 1.5 times the expected latency. */
export function messagesAt(state: ExploreState, rate: number, width: number): string {
  const explored = new Explored(state);
  const latency = explored.predict(rate).latency ?? lightLatency(explored, state.seed);
  const from = WARM_UP_OPERATIONS / rate;
  const to = from + 1.5 * latency;
  const protocol = protocolNamed(explored.system.protocol);
  const options = { seed: state.seed, operations: Math.ceil(1.5 * rate * to) + 10, record: { from, to } };
  const { trace } = simulateRun(protocol, explored.system, explored.load(rate), options);
  return trace === null ? "" : spaceTime(trace, { width: Math.max(500, width) }).svg();
}
