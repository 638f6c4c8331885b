/**
 * The plan of a run: every point with its system, its load and the length of its replications; and the refusal of
 * parameters that cannot have an effect.
 */
import { meanOf } from "../core/distributions.ts";
import { DomainError, show, UsageError } from "../core/errors.ts";
import { LoadSchedule } from "../core/load-schedule.ts";
import { longestRtt } from "../core/longest-rtt.ts";
import { hasClients } from "../core/no-clients.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../core/system.ts";
import { formatQuantity } from "../core/units.ts";
import { protocolNamed } from "../protocols/index.ts";
import { requireCalls } from "../protocols/require-calls.ts";
import { checkMoment } from "../simulation/moment-names.ts";
import { momentsOf } from "./estimation/measures.ts";
import { coveringFaults } from "./fault-cycles.ts";
import { IdleError } from "./idle-machines.ts";
import { LEAST_STEADY, MOST_OPERATIONS, type RunSettings, type WarmUp } from "./options.ts";
import { pointText } from "./own-function.ts";
import { type PointShape, type PointValue, pointKey, valuesOfParameter } from "./points.ts";
import { isPermanent } from "./requests.ts";

/** One point, ready to run. */
export interface PointPlan {
  readonly index: number;
  readonly point: PointShape;
  readonly key: string;
  /** Made anew each time: those of a million points would fill the memory. */
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  readonly protocol: string;
  readonly nodes: number;
  /** Moments after a fault that are measured here. */
  readonly moments: readonly string[];
  /** Without clients: virtual seconds after which one that has not come counts as never come; null where there is none. */
  readonly horizon: number | null;
  /** Operations measured in each replication; without clients as many as there are nodes, for what depends on its length. */
  readonly operations: number;
  /** Operations issued before; null until pilots have told. */
  readonly warmUp: number | null;
  /** Virtual seconds before which nothing is measured, however many operations were issued. */
  readonly warmUpUntil?: number;
}

/** How a study makes a system and a load from a point. */
export interface PointBuilder {
  system(point: PointShape): SystemSpec;
  workload(point: PointShape): WorkloadSpec;
}

export const LEAST_OPERATIONS = 5000;
const LEAST_WARM_UP = 1000;
/** Of several queues side by side each is to have forgotten that it was empty; where that takes longer, runs are lengthened. */
const WARM_UP_A_QUEUE = 50;
/** The longest default warm-up for an autoscaler, in requests. */
const MOST_FOR_SCALING = 200_000;

/** Plans all points, one step each; every system and load is built and checked here, before anything runs. */
export function* planPoints(
  points: readonly PointShape[],
  builder: PointBuilder,
  settings: RunSettings,
  quantiles: readonly number[],
  asked: readonly string[] = [],
): Generator<void, PointPlan[]> {
  const plans: PointPlan[] = [];
  for (const [index, point] of points.entries()) {
    yield;
    const system = builder.system(point);
    const workload = builder.workload(point);
    const protocol = protocolNamed(system.protocol);
    const { name } = protocol;
    requireCalls("study", protocol, system.settings, workload);
    const moments = asked.filter((moment) => momentRefusal(moment, system, workload) === null);
    if (!hasClients(workload) && moments.length === 0 && settings.horizon === undefined)
      refuseEndlessWait(name, asked, system, workload);
    refuseIdleLengths(settings, workload);
    if (protocol.answers === "decision") rejectLaterRequests(name, settings, workload);
    if (protocol.readsPayload !== true) refuseIdlePayload(system, workload);
    const lengths = defaultLengths(system, workload, quantiles);
    const operations = settings.operations ?? lengths.operations;
    const warmUp = warmUpOf(settings.warmUp, lengths.warmUp);
    refuseEndless(operations + (warmUp ?? 0), system, workload, point);
    plans.push({
      index,
      point,
      key: pointKey(point),
      get system() {
        return builder.system(point);
      },
      get workload() {
        return builder.workload(point);
      },
      protocol: name,
      nodes: system.network.placement.length,
      moments,
      horizon: horizonOf(system, moments, settings.horizon),
      operations,
      warmUp,
    });
  }
  return plans;
}

/** Only the first request of each client takes part in a decision. Later ones return at once, and would dilute the mean. */
function rejectLaterRequests(
  protocol: string,
  { operations }: RunSettings,
  { arrivals }: WorkloadSpec,
): void {
  if (arrivals.process !== "closed" || (operations ?? 0) > arrivals.clients)
    throw new UsageError(
      `study: ${protocol} decides one value per run, so its workload must be closed, with one operation per client; scenario("${protocol}") has such a workload`,
    );
}

/** A replication longer than this would never end, nor would its length be a number to count to. */
function refuseEndless(
  operations: number,
  system: SystemSpec,
  { arrivals }: WorkloadSpec,
  point: PointShape,
): void {
  if (operations <= 2 * MOST_OPERATIONS) return;
  const load =
    arrivals.process === "closed" ? `${arrivals.clients} clients` : formatQuantity(arrivals.rate, "rate");
  const over = formatQuantity(longestRtt(system.network, "sites"), "time");
  const length = `${operations.toPrecision(3)} for ${load} over round trips of ${over}`;
  throw new DomainError(
    `study: a replication must be <= ${2 * MOST_OPERATIONS} operations with its warm-up, got ${length}${pointText(point)}; operations and warmUp state its length`,
  );
}

/** Why a moment after a fault cannot be measured somewhere; null where it can. */
function momentRefusal(moment: string, system: SystemSpec, workload: WorkloadSpec): Error | null {
  try {
    checkMoment("study", moment, protocolNamed(system.protocol), system, hasClients(workload));
    return null;
  } catch (error) {
    return error as Error;
  }
}

/** Refuses a moment that can be measured at no point. @throws UsageError with what is missing at the first */
export function refuseStrangeMoments(asked: readonly string[], plans: readonly PointPlan[]): void {
  for (const moment of asked) {
    if (plans.length === 0 || plans.some(({ moments }) => moments.includes(moment))) continue;
    throw momentRefusal(moment, plans[0].system, plans[0].workload);
  }
}

/** Without clients a run lasts until its moments have come, or as long as is stated: there must be one or the other. */
function refuseEndlessWait(
  protocol: string,
  asked: readonly string[],
  system: SystemSpec,
  workload: WorkloadSpec,
): void {
  if (momentsOf(protocol).length > 0) return;
  for (const moment of asked) throw momentRefusal(moment, system, workload);
  throw new UsageError(
    `study: workload or horizon must be given for ${protocol}, which measures no moment to wait for`,
  );
}

/** Without clients there are no operations to count; with them their number says how long a run is. */
function refuseIdleLengths({ operations, warmUp, horizon }: RunSettings, workload: WorkloadSpec): void {
  const asked = hasClients(workload);
  const idle = Object.entries(asked ? { horizon } : { operations, warmUp }).find(
    ([, given]) => given != null,
  );
  if (idle !== undefined)
    throw new UsageError(
      `study: ${idle[0]} must have ${asked ? "no workload" : "a workload"} to have an effect, got ${asked ? "one" : "none"}`,
    );
}

/** Seconds that a moment is waited for after the last fault that has a time. */
const PATIENCE = 600;

/** Virtual seconds after which a run without clients ends though some moment has not come; null: it goes on. */
export function horizonOf(
  { faults = [] }: SystemSpec,
  moments: readonly string[],
  stated: number | null = null,
): number | null {
  if (moments.length === 0 || stated !== null) return stated;
  const last = faults.map(({ when }) =>
    when.times === "random" ? meanOf(when.mttf) + meanOf(when.mttr) : when.at + (when.lasts ?? 0),
  );
  return PATIENCE + Math.max(0, ...last);
}

function warmUpOf(rule: WarmUp | null, fallback: number): number | null {
  if (rule === null) return fallback;
  return rule.rule === "fixed" ? rule.operations : null;
}

/** The rule of the warm-up in words, for tables and reports. */
export function warmUpText(rule: WarmUp | null): string {
  if (rule === null)
    return `fixed: ${LEAST_WARM_UP} operations, or those of 3 longest round trips, 4 closed rounds or 5 bursts if more; up to 16 times as many where runs prove too short`;
  return rule.rule === "fixed" ? `fixed: ${rule.operations} operations` : "MSER-5 on 5 pilots of each point";
}

/** The rule that `warmUpText` has put into words; null for the usual one. */
export function readWarmUpText(text: string): WarmUp | null {
  const [, operations] = /^fixed: (\d+) operations$/.exec(text) ?? [];
  if (operations !== undefined) return { rule: "fixed", operations: Number(operations) };
  return text.startsWith("MSER-5") ? { rule: "mser-5" } : null;
}

/**
 * How long a replication is unless stated. Long enough that the empty start is forgotten: answers come back only
 * after a round trip, so at 20,000/s over 200 ms the first 4,000 operations meet a system without replies.
 */
export function defaultLengths(
  system: SystemSpec,
  workload: WorkloadSpec,
  quantiles: readonly number[] = [],
): { readonly warmUp: number; readonly operations: number } {
  const { arrivals } = workload;
  let [warmUp, operations] = [LEAST_WARM_UP, LEAST_OPERATIONS];
  if (!hasClients(workload)) return { warmUp: 0, operations: system.network.placement.length };
  // What was recorded, or a day, is what is asked: all of it, and once.
  if (arrivals.process === "replay") return { warmUp: 0, operations: arrivals.instants.length };
  if (arrivals.process === "schedule")
    return { warmUp: 0, operations: Math.ceil(new LoadSchedule(arrivals).whole) };
  const { stay, answers } = protocolNamed(system.protocol);
  if (answers === "decision" && arrivals.process === "closed")
    return { warmUp: 0, operations: arrivals.clients };
  if (arrivals.process === "closed") {
    warmUp = Math.max(warmUp, 4 * arrivals.clients);
    operations = Math.max(operations, 20 * arrivals.clients);
  } else {
    const inFlight = arrivals.rate * (longestRtt(system.network, "sites") + (stay?.(system.settings) ?? 0));
    const burst = arrivals.process === "on-off" ? arrivals.rate * (arrivals.onMean + arrivals.offMean) : 0;
    const users = arrivals.process === "mixed" ? arrivals.clients : 0;
    warmUp = Math.max(warmUp, 3 * inFlight, 5 * burst, 4 * users);
    operations = Math.max(operations, 5 * inFlight, 20 * burst, 20 * users);
  }
  const { caches, autoscaler } = startUpOf(system, workload);
  // A longer warm-up would swallow scheduled faults. The diagnosis warns if the autoscaler needs too long.
  const scaling = (system.faults ?? []).every(isPermanent) && autoscaler <= MOST_FOR_SCALING ? autoscaler : 0;
  warmUp = Math.max(warmUp, caches.warmUp, scaling);
  operations = Math.max(operations, caches.cycle, scaling);
  for (const p of quantiles) operations = Math.max(operations, 5 / Math.min(p, 1 - p) - 1e-9);
  warmUp = Math.max(warmUp, Math.min(operations, WARM_UP_A_QUEUE * queuesOf(system)));
  if (arrivals.process !== "closed")
    ({ warmUp, operations } = coveringFaults({ warmUp, operations }, system, arrivals.rate));
  return { warmUp: Math.ceil(warmUp), operations: Math.ceil(operations) };
}

/** Requests that a system needs to leave its initial state. */
interface StartUp {
  /** To fill the caches, and for one cycle in which their entries expire. */
  readonly caches: { readonly warmUp: number; readonly cycle: number };
  /** For the autoscaler to follow the load. It is 0 for a closed load, whose rate is not known. */
  readonly autoscaler: number;
}

export function startUpOf(
  { protocol, settings }: SystemSpec,
  { arrivals, keys, popularity }: WorkloadSpec,
): StartUp {
  const { fills, adapts } = protocolNamed(protocol);
  const rate = arrivals.process === "closed" ? Number.POSITIVE_INFINITY : arrivals.rate;
  const caches = fills?.(settings, { rate, keys, popularity }) ?? [];
  const longest = (part: "warmUp" | "cycle"): number => Math.max(0, ...caches.map((cache) => cache[part]));
  return {
    caches: { warmUp: longest("warmUp"), cycle: longest("cycle") },
    autoscaler: Number.isFinite(rate) ? rate * (adapts?.seconds(settings) ?? 0) : 0,
  };
}

/**
 * Virtual seconds that a replication may take: twice as long as its operations take to arrive, and five longest
 * round trips and service times. What has not ended by then waits in a queue that grows: under overload a run would otherwise go on,
 * with ever more arrivals, until the last measured operation has been served. A closed load cannot overload.
 */
export function longestRun(
  { system, workload, operations }: Pick<PointPlan, "system" | "workload" | "operations">,
  warmUp: number,
): number | null {
  const { arrivals } = workload;
  if (arrivals.process === "closed" || operations < LEAST_STEADY) return null;
  const count = warmUp + operations;
  const most = count + 6 * Math.sqrt(count) + 10;
  // At night fewer come than the mean says.
  const arrivalTime =
    arrivals.process === "schedule" ? new LoadSchedule(arrivals).timeOf(most) : most / arrivals.rate;
  const bursts = arrivals.process === "on-off" ? 10 * (arrivals.onMean + arrivals.offMean) : 0;
  const stay = protocolNamed(system.protocol).stay?.(system.settings) ?? 0;
  const slowest = 5 * (longestRtt(system.network, "sites") + stay);
  return 2 * arrivalTime + bursts + backlogOf(system, workload, count) + slowest;
}

/** Seconds in which a record's requests are worked off after the last arrival, with much to spare; 0 for other loads. */
function backlogOf(
  { settings, cpu, disk, network }: SystemSpec,
  { arrivals }: WorkloadSpec,
  count: number,
): number {
  if (arrivals.process !== "replay" || count > arrivals.instants.length) return 0;
  const messages = 4 * network.placement.length * (meanOf(cpu.receive) + meanOf(cpu.send));
  const each = Number(settings.serviceTime ?? 0) + messages + (disk === null ? 0 : meanOf(disk.fsync));
  return Number.isFinite(each) ? 4 * (count + 20) * each : 0;
}

/**
 * Queues side by side, each of which hears a part of the operations only: servers behind a balancer, those of a sharded
 * store. What a queue needs many operations for, so many queues need as many times over.
 */
export function queuesOf({ settings, network }: SystemSpec): number {
  return Math.max(1, Math.min(Number(settings.servers ?? 1), network.placement.length - 1));
}

/** Work of one replication, for running long points first: operations times nodes. */
export function costOf(plan: PointPlan): number {
  return (plan.operations + (plan.warmUp ?? plan.operations)) * plan.nodes;
}

/** A payload that nothing is charged for cannot matter. */
function refuseIdlePayload({ network, cpu, disk, prices }: SystemSpec, { payload }: WorkloadSpec): void {
  const mean = meanOf(payload);
  const charged =
    network.egress !== null ||
    network.ingress !== null ||
    cpu.perByte > 0 ||
    prices?.perByte !== undefined ||
    (disk !== null && disk.bandwidth !== null);
  if (mean === 0 || charged) return;
  throw new IdleError(
    ["payload"],
    `study: payload ${formatQuantity(mean, "size")} changes nothing: no bandwidth and no processor time per byte is set; set one, or leave payload out`,
  );
}

/** How many values and how many points of a parameter are tried. */
const TRIED = 24;

/**
 * Refuses a swept parameter that changes neither the system nor the load: at no point, put in the place of its own
 * value, does any other value of the parameter give anything else.
 */
export function refuseIdleParameters(points: readonly PointShape[], builder: PointBuilder): void {
  for (const name of Object.keys(points[0])) {
    const values = valuesOfParameter(points, name);
    if (values.length > 1 && !hasEffect(name, values, points, builder))
      throw new DomainError(
        `study: swept parameter ${name} must have an effect, got ${values.length} values that change neither system nor workload`,
      );
  }
}

function hasEffect(
  name: string,
  values: readonly PointValue[],
  points: readonly PointShape[],
  builder: PointBuilder,
): boolean {
  const stride = Math.ceil(points.length / TRIED);
  const step = Math.ceil(values.length / TRIED);
  for (let i = 0; i < points.length; i += stride) {
    const before = described(points[i], builder);
    for (let j = 0; j < values.length; j += step) {
      if (described({ ...points[i], [name]: values[j] }, builder) !== before) return true;
    }
  }
  return false;
}

/** Everything a point stands for, as text; a combination that is refused differs from any that is not. */
function described(point: PointShape, builder: PointBuilder): string {
  try {
    return canonicalJson([builder.system(point), builder.workload(point)]);
  } catch (error) {
    if (!(error instanceof DomainError || error instanceof UsageError)) throw error; // a slip in the user's own function
    return `refused: ${show(error.message)}`;
  }
}
