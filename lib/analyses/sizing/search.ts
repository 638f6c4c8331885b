/**
 * Finds the first passing candidate in an ordered list, with as few tests as possible.
 *
 * The passing candidates must form one contiguous range. The search gallops outward from an initial guess and
 * then bisects. A correct guess takes two tests. Otherwise, the number of tests is logarithmic in the guess's
 * error.
 */

/**
 * Returns the index of the first passing candidate, or null if none was found.
 * @param count number of candidates
 * @param guess index at which to start
 * @param isGood tests a candidate; called at most once per index
 */
export async function lowestGood(
  count: number,
  guess: number,
  isGood: (candidate: number) => Promise<boolean>,
): Promise<number | null> {
  const known = new Map<number, boolean>();
  const passes = async (candidate: number): Promise<boolean> => {
    const verdict = known.get(candidate) ?? (await isGood(candidate));
    known.set(candidate, verdict);
    return verdict;
  };
  const start = Math.min(Math.max(0, guess), count - 1);
  const good = (await gallop(start, count - 1, passes)) ?? (await gallop(start, 0, passes));
  if (good === null) return null;
  return findRangeStart(good, known, passes);
}

/** Searches from `from` toward `to` in doubling steps. Returns the first passing index found, or null. */
async function gallop(
  from: number,
  to: number,
  passes: (candidate: number) => Promise<boolean>,
): Promise<number | null> {
  const direction = Math.sign(to - from);
  for (let step = 1, at = from; ; step *= 2) {
    if (await passes(at)) return at;
    if (at === to) return null;
    at = direction > 0 ? Math.min(at + step, to) : Math.max(at - step, to);
  }
}

/** Returns the start of the range of passing candidates that contains `good`. */
async function findRangeStart(
  good: number,
  known: ReadonlyMap<number, boolean>,
  passes: (candidate: number) => Promise<boolean>,
): Promise<number> {
  let low = Math.max(-1, ...[...known].filter(([at, isGood]) => !isGood && at < good).map(([at]) => at));
  let high = good;
  for (let step = 1; low < 0; step *= 2) {
    if (high === 0) return 0;
    const at = Math.max(0, high - step);
    if (await passes(at)) high = at;
    else low = at;
  }
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (await passes(middle)) high = middle;
    else low = middle;
  }
  return high;
}

/** Tests unordered candidates one by one. Returns the index of the first that passes, or null. */
export async function firstGood(
  count: number,
  isGood: (candidate: number) => Promise<boolean>,
): Promise<number | null> {
  for (let candidate = 0; candidate < count; candidate++) if (await isGood(candidate)) return candidate;
  return null;
}
