/**
 * Mean time at which the last task of a stage ends. All times are in units of a normal task's length.
 *
 * Each slot runs one task after another, so its start times form a renewal process. The queue of tasks runs
 * empty when the expected number of starts reaches the number of tasks. The stage ends when all tasks that
 * are running at that time have finished, and their end times are treated as independent.
 *
 * By Wald's identity, a slot finishes on average after exactly tasks × mean length / slots. The result is
 * therefore never below the total work divided by the number of slots. The result is exact if there is only
 * one slot, or if each slot runs only one task.
 */

/** Probabilities below this are dropped. */
const NEGLIGIBLE = 1e-13;
/**
 * Number of waves (rounds of one task per slot) after which the slots are assumed to be in steady state. The
 * duration of three slow tasks is added to this threshold. Each wave beyond the threshold just lengthens the
 * stage by the mean task length.
 */
const SETTLED_WAVES = 50;

/** A time, and the probability that a slot starts a task then. */
type Start = readonly [time: number, probability: number];
/** A time, and the probability that a slot's last task ends then. */
type End = Start;

/**
 * Returns the times at which a slot may start a task, each with its probability, in ascending order up to
 * `until`. Assumes that the queue of tasks never runs empty.
 */
function startTimes(slow: number, factor: number, until: number): Start[] {
  const starts = new Map<number, number>();
  // Maps k to the probability that k of the slot's first `done` tasks were slow.
  let row = new Map([[0, 1]]);
  for (let done = 0; row.size > 0; done++) {
    const next = new Map<number, number>();
    for (const [slowOnes, probability] of row) {
      const time = done + slowOnes * (factor - 1);
      if (time > until || probability < NEGLIGIBLE) continue;
      starts.set(time, (starts.get(time) ?? 0) + probability);
      next.set(slowOnes, (next.get(slowOnes) ?? 0) + probability * (1 - slow));
      next.set(slowOnes + 1, (next.get(slowOnes + 1) ?? 0) + probability * slow);
    }
    row = next;
  }
  return [...starts].sort(([a], [b]) => a - b);
}

/**
 * Returns the expected time at which the last slot finishes. Slots are independent, and those in a group
 * share one distribution of end times. The probabilities of each group are normalized to sum to 1.
 */
function meanLatest(groups: readonly { readonly ends: readonly End[]; readonly slots: number }[]): number {
  const totals = groups.map(({ ends }) => ends.reduce((sum, [, probability]) => sum + probability, 0));
  const steps = groups.flatMap(({ ends }, group) =>
    ends.map(([time, probability]) => ({ time, probability, group })),
  );
  const ended = groups.map(() => 0);
  let mean = 0;
  let before = 0;
  for (const { time, probability, group } of steps.sort((a, b) => a.time - b.time)) {
    ended[group] += probability;
    const all = groups.reduce(
      (product, { slots }, i) =>
        totals[i] > 0 ? product * Math.min(1, ended[i] / totals[i]) ** slots : product,
      1,
    );
    mean += time * (all - before);
    before = all;
  }
  return mean;
}

/**
 * Returns the mean completion time of a stage, in units of a normal task's length.
 *
 * @param slow fraction of attempts that take `factor` instead of 1
 * @param limit running time after which a task gets a speculative attempt, once a slot is free. Pass `factor`
 *   to disable speculation.
 */
export function stageEnd(tasks: number, slots: number, slow: number, factor: number, limit: number): number {
  const mean = 1 + slow * (factor - 1);
  const skipped = Math.max(0, Math.floor(tasks / slots - SETTLED_WAVES - (3 * factor) / mean));
  let waiting = tasks - skipped * slots;
  const starts = startTimes(slow, factor, (waiting / slots) * mean);
  let last = 0;
  while (last < starts.length - 1 && waiting > slots * starts[last][1] + 1e-9)
    waiting -= slots * starts[last++][1];
  const [emptyAt, startsThen] = starts[last];
  const idle = Math.max(0, startsThen - waiting / slots);
  const freeAt = slots === 1 ? Number.POSITIVE_INFINITY : idle * slots >= 0.5 ? emptyAt : emptyAt + 1;
  const endsOf = ([time, probability]: Start): End[] => {
    const ends: End[] = [[time + 1, probability * (1 - slow)]];
    ends.push([Math.min(time + factor, Math.max(time + limit, freeAt) + 1), probability * slow * (1 - slow)]);
    ends.push([time + factor, probability * slow * slow]);
    return ends.filter(([end]) => end > emptyAt + 1e-9);
  };
  const others: End[] = [[emptyAt, idle], ...starts.slice(0, last).flatMap(endsOf)];
  const withLast = (count: number): number =>
    meanLatest([
      { ends: endsOf([emptyAt, 1]), slots: count },
      { ends: others, slots: slots - count },
    ]);
  // Interpolate, because the expected number of tasks in the last wave (the last round of one task per slot)
  // may be fractional.
  const whole = Math.min(slots, Math.floor(waiting + 1e-9));
  const part = whole < slots ? Math.max(0, waiting - whole) : 0;
  return skipped * mean + (1 - part) * withLast(whole) + (part > 0 ? part * withLast(whole + 1) : 0);
}
