/**
 * Splits the wait at a CPU between messages and commands, which take turns.
 *
 * A message waits for no command but the running one, as under non-preemptive priority (Cobham 1954). `fifo` is the
 * mean wait if all jobs shared one FIFO queue.
 */
import type { NodeLoad } from "./flow-load.ts";

/** Sampling a Brownian motion at intervals lowers its maximum by this many standard deviations of one step. */
const SAMPLING_LOSS = 0.5826;

export const messageWait = ({ cpu, commands }: NodeLoad, cores: number, fifo: number): number =>
  commands === 0 ? fifo : (fifo * (cores - cpu)) / (cores - cpu + commands);

/**
 * Returns the wait of a command that takes `seconds`. It waits for half of its burst. But the queue also drains
 * between bursts, so a burst finds less work than a random arrival does.
 *
 * @param burst CPU time per core of the other commands in its burst
 */
export function commandWait(
  load: NodeLoad,
  cores: number,
  fifo: number,
  burst: number,
  seconds: number,
): number {
  const busy = load.cpu / cores;
  const left = Math.exp((-2 * SAMPLING_LOSS * (1 - busy) * Math.sqrt((burst * cores) / seconds)) / busy);
  return Math.max(fifo, fifo * left + burst / 2) / (1 - busy + load.commands / cores);
}
