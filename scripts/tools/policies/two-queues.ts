/**
 * Numerically solves the Markov chain of two FCFS exponential servers, as a reference for shortest-queue and
 * join-idle-queue. With two servers, shortest-queue is also the power of two choices (Kingman, "Two similar
 * queues in parallel", Ann. Math. Statist. 32, 1961).
 *
 * The state is (longer queue, shorter queue), truncated where the longer queue's geometric tail falls below
 * 1e-12. The solver uses Gauss-Seidel sweeps. Near saturation, the total queue length converges (1 − ρ)^−2
 * times more slowly than the rest, so after each sweep, the states of each total are rescaled to balance the
 * flow between adjacent totals (Koury, McAllister, and Stewart, SIAM J. Alg. Disc. Meth. 5(2), 1984).
 */
import { DomainError } from "../../../lib/core/errors.ts";

/**
 * `shortest` joins the shorter queue. `idle` joins an idle server if there is one, and otherwise picks at
 * random.
 */
export type TwoQueuePolicy = "shortest" | "idle";

const TAIL = 1e-12;
const SWEEPS = 20_000;
const ACCURACY = 1e-11;
/**
 * Under shortest-queue, states whose lengths differ by more than this have probability below 3^-40 and are
 * omitted.
 */
const BAND = 40;

/** Returns the probability that an arrival joins the shorter of two unequal queues. */
function joinsShorter(policy: TwoQueuePolicy, shorter: number): number {
  return policy === "shortest" || shorter === 0 ? 1 : 0.5;
}

/**
 * Returns the queue length at which to truncate the chain. Join-idle-queue has a heavier tail, because it
 * sends half of the arrivals to a queue that is already long.
 */
function truncationLength(policy: TwoQueuePolicy, rho: number): number {
  const decay = policy === "shortest" ? 2 * Math.log(rho) : Math.log(rho);
  return Math.max(8, Math.ceil(Math.log(TAIL) / decay));
}

/**
 * Returns the mean response time of join-idle-queue with two servers and one dispatcher: (1 + ρ)/((1 − ρ)(1 +
 * 2ρ)) mean service times.
 *
 * Let x and y be the queue lengths, N = x + y, and N₁ the part of E[N] from states with one idle server. The
 * balance equations for E[x² + y²] and E[xy] give (1 − ρ)E[N] = 2ρ − ρN₁ and (1 − ρ)(E[N] − N₁) = 2ρN₁.
 * Little's law then gives the response time.
 */
export function idleQueueTime(rho: number): number {
  return (1 + rho) / ((1 - rho) * (1 + 2 * rho));
}

/**
 * Returns the mean response time, in mean service times, at a utilization of `rho` per server.
 *
 * @throws DomainError if `rho` is not in (0, 1)
 */
export function twoQueueTime(policy: TwoQueuePolicy, rho: number): number {
  if (!(rho > 0 && rho < 1)) throw new DomainError(`twoQueueTime: rho must be > 0 and < 1, got ${rho}`);
  const maxLength = truncationLength(policy, rho);
  const width = maxLength + 2;
  const p = new Float64Array(width * width);
  for (let total = 0; total <= 2 * maxLength; total++)
    for (let a = maxLongerQueue(policy, total, maxLength); 2 * a >= total; a--)
      p[a * width + total - a] = rho ** total;
  const arrivals = 2 * rho;
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    const change = gaussSeidelSweep(p, policy, arrivals, maxLength);
    balance(p, policy, arrivals, maxLength);
    if (change < ACCURACY) break;
  }
  let mass = 0;
  let present = 0;
  for (let a = 0; a <= maxLength; a++)
    for (let b = 0; b <= a; b++) {
      mass += p[a * width + b];
      present += (a + b) * p[a * width + b];
    }
  return present / mass / arrivals;
}

/**
 * Returns the maximum length of the longer queue, among the states in which the two queue lengths add up to
 * `total`.
 */
function maxLongerQueue(policy: TwoQueuePolicy, total: number, maxLength: number): number {
  return Math.min(total, maxLength, policy === "shortest" ? Math.ceil(total / 2) + BAND / 2 : total);
}

/**
 * Performs one Gauss-Seidel sweep. Returns the largest relative change among states with non-negligible mass.
 */
function gaussSeidelSweep(
  p: Float64Array,
  policy: TwoQueuePolicy,
  arrivals: number,
  maxLength: number,
): number {
  const width = maxLength + 2;
  let change = 0;
  for (let total = 0; total <= 2 * maxLength; total++)
    for (let a = maxLongerQueue(policy, total, maxLength); 2 * a >= total; a--) {
      const b = total - a;
      const before = p[a * width + b];
      const value =
        flowInto(p, policy, arrivals, maxLength, a, b) / flowOut(arrivals, maxLength, policy, a, b);
      p[a * width + b] = value;
      if (value > TAIL) change = Math.max(change, Math.abs(value - before) / value);
    }
  return change;
}

/**
 * Groups the states by total queue length, and rescales each group's probabilities so that the flows between
 * adjacent totals balance. Works upward from a total of 0.
 */
function balance(p: Float64Array, policy: TwoQueuePolicy, arrivals: number, maxLength: number): void {
  const width = maxLength + 2;
  let scale = 1;
  let up = 0;
  for (let total = 0; total <= 2 * maxLength; total++) {
    const from = Math.ceil(total / 2);
    const to = maxLongerQueue(policy, total, maxLength);
    let down = 0;
    for (let a = from; a <= to; a++) down += p[a * width + total - a] * (total === a ? 1 : 2);
    if (total > 0) scale = down > 0 ? up / down : 0;
    up = 0;
    for (let a = from; a <= to; a++) {
      const at = a * width + total - a;
      p[at] *= scale;
      up +=
        p[at] * (flowOut(arrivals, maxLength, policy, a, total - a) - (a > 0 ? 1 : 0) - (total > a ? 1 : 0));
    }
  }
}

/**
 * Returns the total rate out of state (a, b). Arrivals that would exceed the truncation length are dropped.
 */
function flowOut(arrivals: number, maxLength: number, policy: TwoQueuePolicy, a: number, b: number): number {
  const lost = a === maxLength ? (b === maxLength ? 1 : 1 - joinsShorter(policy, b)) : 0;
  return arrivals * (1 - lost) + (a > 0 ? 1 : 0) + (b > 0 ? 1 : 0);
}

function flowInto(
  p: Float64Array,
  policy: TwoQueuePolicy,
  arrivals: number,
  maxLength: number,
  a: number,
  b: number,
): number {
  const width = maxLength + 2;
  const at = (longer: number, shorter: number): number => p[longer * width + shorter];
  let flow = 0;
  // An arrival joins the shorter queue: (a, b − 1) → (a, b).
  if (b > 0) flow += arrivals * joinsShorter(policy, b - 1) * at(a, b - 1);
  // An arrival joins the longer queue: (a − 1, b) → (a, b). If the queues had equal lengths, every arrival
  // causes this transition.
  if (a > b) flow += arrivals * (a - 1 === b ? 1 : 1 - joinsShorter(policy, b)) * at(a - 1, b);
  // A departure leads to (a, b) from the longer queue of (a + 1, b) or from the shorter queue of (a, b + 1).
  // If the two queues were equally long before the departure, either server can cause the transition, so the
  // flow counts twice.
  if (a < maxLength) flow += at(a + 1, b);
  if (b < a) flow += (b + 1 === a ? 2 : 1) * at(a, b + 1);
  return flow;
}
