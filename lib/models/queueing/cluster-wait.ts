/**
 * Waiting times at a server whose jobs arrive in clusters: each operation brings one job, followed later by
 * others.
 *
 * Operations arrive as a Poisson process, but the jobs of one operation are correlated. An earlier job keeps
 * delaying a later job until the server would have been idle long enough to absorb the earlier job. The
 * backlog is modeled as regulated Brownian motion whose mean is the mean wait, V (Abate and Whitt 1987,
 * "Transient behavior of regulated Brownian motion"). Let g be the fraction of a job of length S that still
 * delays a job arriving a time d later. The fraction g has a closed form, with two limiting cases:
 *
 * - g = 1 for a batch (d = 0), and for any gap in heavy traffic, where only the cluster's total work matters.
 * - g = (1 − d/S)⁺ in light traffic, where only direct overlap matters.
 *
 * V follows from the Pollaczek–Khinchine formula for batches. Each pair of jobs in a cluster adds a term,
 * weighted by g, to the second moment of the work. V and g are found by fixed-point iteration.
 *
 * If one job causes another, the two are treated as independent. For example, a request that waits long also
 * delays its own votes. Such a shift removes the correlation, as in networks with feedback (Jackson 1957).
 *
 * Between the two limiting cases, the model is an approximation. Tests show that it is within 5% of
 * simulation up to ρ = 0.9.
 */
import { millsRatio, normalCdf, normalDensity } from "../../core/math/special.ts";
import { erlangC, stationWait, type Waiting } from "./station-wait.ts";

/** A wait below this fraction of the gap between two jobs is treated as zero, to avoid underflow. */
const NO_WAIT = 1e-12;
/** Relative rounding error allowed in a sum of loads. */
const ROUNDING = 1e-12;

/** One job of a cluster. */
export interface ClusterJob {
  /** Arrival time, in seconds after the cluster's first job. */
  readonly time: number;
  /**
   * The visit to the server that this job belongs to. Jobs with the same visit number arrive at fixed times
   * relative to each other. The jobs of a later visit are triggered by the completion of the previous visit.
   */
  readonly visit: number;
  readonly mean: number;
  readonly variance: number;
}

/** Mean waits of the jobs in a cluster. */
export interface ClusterWaits {
  /** Mean wait V of a job that arrives independently of this cluster's jobs. */
  readonly others: number;
  /** Additional mean wait of each job behind earlier jobs of its own cluster. */
  readonly own: readonly number[];
  /**
   * Typical length of the job that an arrival waits behind. It is the size-biased mean E[S²]/E[S], where S is
   * the amount of work that arrives together.
   */
  readonly typicalJob: number;
}

/** Five-point Gauss–Legendre rule on [0, 1]. */
const NODES = [0.04691007703066802, 0.23076534494715845, 0.5, 0.7692346550528415, 0.9530899229693319];
const WEIGHTS = [
  0.11846344252809454, 0.2393143352496832, 0.28444444444444444, 0.2393143352496832, 0.11846344252809454,
];

/**
 * Returns the fraction of a job of length `size` that still delays an arrival `gap` seconds later, at
 * utilization `rho` and mean wait `wait`.
 *
 * The remaining work is the backlog plus a uniformly distributed part u of the job. This work drains as a
 * Brownian motion with drift −c = −(1 − ρ) and variance σ² = 2cV. Averaged over backlogs with mean V, the
 * probability that the work has not drained by time t is Φ(w) + φ(w)·[M(z)(1 + θσ√t·z) − θσ√t]. Here w = (u −
 * ct)/σ√t, z = (u + ct)/σ√t, θ = 1/V, and M is Mills' ratio.
 */
export function residualFraction(gap: number, size: number, rho: number, wait: number): number {
  if (size === 0) return 0;
  if (gap <= 0) return 1;
  if (rho === 0 || wait <= NO_WAIT * gap) return Math.max(0, 1 - gap / size);
  const drift = (1 - rho) * gap;
  const spread = Math.sqrt(2 * drift * wait);
  const scale = spread / wait;
  const left = (part: number): number => {
    const w = (part - drift) / spread;
    const z = (part + drift) / spread;
    return normalCdf(w) + normalDensity(w) * (millsRatio(z) * (1 + scale * z) - scale);
  };
  // If the backlog is small, the integrand is nearly a step function, with the step at `drift`. Split the
  // integral around the step, or the quadrature points would miss it.
  const low = drift - STEP_HALF_WIDTH * spread;
  const high = drift + STEP_HALF_WIDTH * spread;
  let share = 0;
  if (low <= 0 && high >= size) share = integral(left, 0, size);
  else if (low >= size) return 0;
  else {
    const from = Math.max(0, low);
    const middle = Math.min(size, drift);
    const to = Math.min(size, high);
    share = integral(left, from, middle) + integral(left, middle, to) + size - to;
  }
  return Math.min(1, Math.max(0, share / size));
}

/** Half-width of the integrand's step, in standard deviations. */
const STEP_HALF_WIDTH = 5;

function integral(of: (x: number) => number, from: number, to: number): number {
  let sum = 0;
  for (let i = 0; i < NODES.length; i++) sum += WEIGHTS[i] * of(from + NODES[i] * (to - from));
  return sum * (to - from);
}

/** Returns each job's wait if the cluster had the servers to itself. A job takes the server that is free first. */
function isolatedWaits(jobs: readonly ClusterJob[], servers: number): number[] {
  const free = new Array<number>(Math.min(servers, jobs.length)).fill(0);
  return jobs.map(({ time, mean }) => {
    const first = Math.min(...free);
    const start = Math.max(time, first);
    free[free.indexOf(first)] = start + mean;
    return start - time;
  });
}

/**
 * Returns the work that earlier jobs of the same visit have left when job `j` arrives, and the wait that it causes.
 *
 * The k-th latest of them delays the job only if other clusters occupy c − k of the c servers, which is taken to have
 * the probability ρ^(c − k). All servers then share its work.
 */
function behindOwnJobs(
  jobs: readonly ClusterJob[],
  j: number,
  servers: number,
  rho: number,
  others: number,
): { readonly work: number; readonly wait: number } {
  const { time, visit } = jobs[j];
  let work = 0;
  let wait = 0;
  let spare = servers;
  for (let i = j - 1; i >= 0; i--) {
    if (jobs[i].visit !== visit) continue;
    const left = jobs[i].mean * residualFraction(time - jobs[i].time, jobs[i].mean, rho, others);
    spare = Math.max(0, spare - 1);
    work += left;
    wait += (rho ** spare * left) / servers;
  }
  return { work, wait };
}

/**
 * Returns the factor by which jobs that arrive together raise the probability that all servers are busy. If `width`
 * jobs run side by side, c servers fill up like c / width servers for single jobs.
 */
function crowding(servers: number, rho: number, width: number): number {
  const allBusy = (count: number): number => erlangC(count, count * rho);
  if (servers === 1 || !(width > 1) || rho >= 1 || allBusy(servers) === 0) return 1;
  const groups = Math.max(1, servers / width);
  const whole = Math.floor(groups);
  const part = groups - whole;
  return (allBusy(whole) ** (1 - part) * allBusy(whole + 1) ** part) / allBusy(servers);
}

/** A stream of clusters that all have the same jobs. */
export interface Cluster {
  /** Clusters per second. */
  readonly rate: number;
  /** The jobs of one cluster, in order of arrival. */
  readonly jobs: readonly ClusterJob[];
}

/**
 * Computes the mean waits at a server that receives several streams of clusters.
 *
 * @param peak ratio of the peak to the mean arrival rate for on-off arrivals, as in `stationWait`
 * @returns the fields of `ClusterWaits`, with one `own` list per stream
 * @throws DomainError if the server is overloaded
 */
export function mixedClusterWaits(
  waiting: Waiting,
  clusters: readonly Cluster[],
  arrivalScv: number,
  servers: number,
  peak = 1,
): { readonly others: number; readonly own: readonly (readonly number[])[]; readonly typicalJob: number } {
  let work = 0;
  let count = 0;
  let apart = 0;
  for (const { rate, jobs } of clusters) {
    count += rate * jobs.length;
    for (const { mean, variance } of jobs) {
      work += rate * mean;
      apart += rate * (mean * mean + variance);
    }
  }
  const load = work / servers;
  // The caller has checked that the load is below 1, but rounding may push this sum to 1.
  const rho = load >= 1 && load < 1 + ROUNDING ? 1 - ROUNDING : load;
  const rounded = load > 0 ? rho / load : 1;
  const alone = clusters.map(({ jobs }) => isolatedWaits(jobs, servers));
  const inTurn = servers === 1 ? alone : clusters.map(({ jobs }) => isolatedWaits(jobs, 1));
  let others = 0;
  let own: number[][] = alone;
  let typicalJob = 0;
  let previous = { guess: 0, next: 0 };
  for (let round = 0; round < 100; round++) {
    let square = 0;
    own = clusters.map(({ rate, jobs }, c) =>
      jobs.map((job, j) => {
        const behind = behindOwnJobs(jobs, j, servers, rho, others);
        const ahead = Math.max(inTurn[c][j], behind.work);
        square += rate * (job.mean * job.mean + job.variance + 2 * job.mean * ahead);
        return Math.max(alone[c][j], behind.wait);
      }),
    );
    typicalJob = work > 0 ? square / work : 0;
    const next =
      count > 0
        ? stationWait(waiting, rounded * count, work / count, square / count, arrivalScv, servers, peak) *
          crowding(servers, rho, square / apart)
        : 0;
    const done = Math.abs(next - others) <= 1e-10 * next;
    // Where the iteration contracts, a secant step skips most of its geometric approach.
    const slope = (next - previous.next) / (others - previous.guess);
    previous = { guess: others, next };
    others = slope > 0 && slope < 0.8 ? Math.max(next / 2, others + (next - others) / (1 - slope)) : next;
    if (done) break;
  }
  return { others, own, typicalJob };
}

/** Computes the mean waits at a server that receives a single stream of clusters. */
export function clusterWaits(
  waiting: Waiting,
  rate: number,
  jobs: readonly ClusterJob[],
  arrivalScv: number,
  servers: number,
  peak = 1,
): ClusterWaits {
  const { others, own, typicalJob } = mixedClusterWaits(waiting, [{ rate, jobs }], arrivalScv, servers, peak);
  return { others, own: own[0], typicalJob };
}
