/**
 * Models the extra latency under load.
 *
 * Queueing has no exact formula in general. The wait is a sum of a few terms from queueing theory, whose
 * factors are fitted to simulations. A factor of 1 means that the textbook term is right as it stands.
 */

import { SubsetFits } from "../algebra/least-squares.ts";
import { call, countText, FormWriter, product, sum } from "../terms/form-terms.ts";
import { demandOf, type Equations, limitsOf, mixed, QUEUES, queueLoad } from "../terms/limits.ts";
import type { Load, Resource } from "../terms/load.ts";
import type { RequestKind, Structure } from "../terms/structure.ts";

/** The mean wait of M/D/1 or, with several cores, Sakasegawa's approximation for M/D/c. */
export function queueWait(demand: string, cores: number): string {
  const busy = `rate * ${demand}`;
  const exponent = Number((Math.sqrt(2 * (cores + 1)) - 1).toPrecision(3));
  return `${cores === 1 ? `rate * ${demand} ^ 2` : `(${busy}) ^ ${exponent} * ${demand}`} / (2 * (1 - ${busy}))`;
}

/** Writes the time that the busiest CPU spends on some of its costs. */
function cpuPart(structure: Structure, costs: RegExp): string {
  const writer = new FormWriter(structure.finder);
  const loadOf = queueLoad(structure);
  const busiest = limitsOf(structure, loadOf).filter(({ resource }) => resource === "cpu");
  const parts = busiest.map(({ role }) =>
    mixed(structure, (kind) => {
      const form = loadOf(kind).roles.find((one) => one.role === role)?.busy.cpu ?? {};
      return writer.time(Object.fromEntries(Object.entries(form).filter(([atom]) => costs.test(atom))));
    }),
  );
  return call("max", [...new Set(parts)]);
}

/**
 * The wait for nodes that take turns at a duty. A request that meets a burst waits for half of it, and for the queue
 * ahead. It needs several such nodes, and the longest of their waits grows with the logarithm of the busy ones.
 */
const dutyWait = (burst: string, demand: string): string =>
  `${burst} * log(1 + rate * ${burst}) / (2 * (1 - rate * ${demand}))`;

/**
 * Returns the equations of the bursts at the CPUs or the outgoing links of a role that takes turns. They are empty
 * unless another role can be busier, because the queue of the busiest role has its own terms.
 */
function dutyEquations(structure: Structure, resource: Resource): Equations {
  const loadOf = queueLoad(structure);
  const queue = QUEUES[resource];
  const roles = loadOf(structure.write).roles.flatMap(({ role, onDuty }) =>
    Object.keys(onDuty?.[resource] ?? {}).length > 0 ? role : [],
  );
  const busiest = limitsOf(structure, loadOf).filter((limit) => QUEUES[limit.resource] === queue);
  if (roles.length === 0 || busiest.every(({ role }) => roles.includes(role))) return {};
  const onDuty = (kind: RequestKind): Load => {
    const load = loadOf(kind);
    return { ...load, roles: load.roles.map((role) => ({ ...role, busy: role.onDuty ?? role.busy })) };
  };
  const longest = (of: typeof loadOf): string =>
    call("max", [...new Set(roles.map((role) => demandOf(structure, of, role, resource).demand))]);
  return {
    [`${queue}Burst`]: longest(onDuty),
    [`${queue}TurnDemand`]: longest(loadOf),
    [`${queue}BurstWait`]: dutyWait(`${queue}Burst`, `${queue}TurnDemand`),
  };
}

/** Returns the equations of the basic waits. */
export function waitEquations(structure: Structure, exact: Equations): Equations {
  const queues = ["cpu", "link", "worker", "disk"].filter((queue) => `${queue}Demand` in exact);
  const { cores } = structure.screened.subject.system.cpu;
  // A request visits the CPU in bursts, first to send and later to receive. By the Pollaczek-Khinchine formula,
  // each burst contributes the square of its length.
  const bursts = Object.entries(
    queues.includes("cpu") && cores === 1 ? { send: /Send|Reply/, receive: /Receive|Request/ } : {},
  )
    .map(([name, costs]) => [name, cpuPart(structure, costs)])
    .filter(([, demand]) => demand !== "0");
  const pace = [
    ...bursts.filter(([name]) => name === "send").map(([name]) => name),
    ...queues.filter((name) => name === "link"),
  ];
  const duties = {
    ...(queues.includes("cpu") && cores === 1 && dutyEquations(structure, "cpu")),
    ...(queues.includes("link") && dutyEquations(structure, "egress")),
  };
  const waitAt = (queue: string): string =>
    sum([
      queueWait(`${queue}Demand`, queue === "cpu" ? cores : 1),
      ...[`${queue}BurstWait`].filter((name) => name in duties),
    ]);
  return {
    ...duties,
    ...Object.fromEntries(queues.map((queue) => [`${queue}Wait`, waitAt(queue)])),
    ...Object.fromEntries(bursts.map(([name, demand]) => [`${name}Demand`, demand])),
    ...Object.fromEntries(
      bursts.map(([name]) => [`${name}Wait`, `rate * ${name}Demand ^ 2 / (2 * (1 - rate * cpuDemand))`]),
    ),
    ...(queues.includes("cpu") ? { closeness: "cpuDemand / (cpuDemand + delay)" } : {}),
    // With group commit, a record waits half an fsync if the disk is busy. An idle period follows an fsync
    // during which no record arrived, so the disk is busy with probability x/(x + exp(-x)).
    ...("syncLoad" in exact ? { syncWait: "fsync / 2 * syncLoad / (syncLoad + exp(-syncLoad))" } : {}),
    ...("syncLoad" in exact && pace.length > 0
      ? {
          pacedSyncWait: `syncWait * (1 - (${call(
            "max",
            pace.map((name) => `${name}Demand`),
          )} / max(fsync, ${pace.map((name) => `${name}Demand`).join(", ")})) ^ 2)`,
        }
      : {}),
  };
}

/** Lists terms for the wait in queues. */
function queueTerms(has: (name: string) => boolean): string[] {
  const waits = ["cpuWait", "linkWait", "workerWait", "diskWait"].filter(has);
  const beyond = (a: string, b: string): string[] => (has(a) && has(b) ? [`max(0, ${a} - ${b})`] : []);
  const basic = [
    // Queues in series smooth each other's arrivals, so often only the longest wait counts.
    ...(waits.length > 1 ? [call("max", waits)] : []),
    ...waits,
    ...["sendWait", "receiveWait"].filter(has),
    ...beyond("receiveWait", "linkWait"),
    ...beyond("cpuWait", "linkWait"),
    ...beyond("linkWait", "cpuWait"),
    ...(has("cpuWait") && has("linkWait") ? ["min(cpuWait, linkWait)"] : []),
  ];
  // The factor of a wait can depend on the load, on the time between visits, or on the cluster size.
  const factors = ["utilization", "nodes", ...(has("closeness") ? ["closeness", "1 - closeness"] : [])];
  return [
    ...basic,
    ...basic.flatMap((wait) => [...factors.map((factor) => product(factor, wait)), `${wait} / nodes`]),
  ];
}

/** Lists terms for the wait at disks. */
function diskTerms({ write }: Structure, has: (name: string) => boolean): string[] {
  if (!has("syncWait")) return [];
  const onPath = write.paths[0]["fsync"];
  const visits = onPath?.parts.some(({ term }) => term !== "1") ? countText(onPath) : "1";
  const once = [
    ...["syncWait", "pacedSyncWait"].filter(has),
    ...[1, 4].map((half) => `fsync * syncLoad / (syncLoad + ${half})`),
  ];
  // The first disk of a chain spaces the records out. At the others, only the records of one group collide.
  const later = visits === "1" ? [] : [...once, "fsync * (syncLoad / (syncLoad + 1)) ^ 2"];
  const waits = [...once, ...later.map((wait) => product(visits, wait))];
  // One fsync releases many messages at once, and they then queue.
  const loads = ["cpuDemand", "linkDemand", "receiveDemand"].filter(has).map((demand) => `rate * ${demand}`);
  return [
    ...waits,
    ...waits.flatMap((wait) => [...loads, "1 - utilization"].map((load) => product(load, wait))),
  ];
}

/** Lists the terms that the wait may contain. */
export function waitTerms(structure: Structure, known: Equations): string[] {
  const { clients, keys } = structure.screened.subject.workload;
  const has = (name: string): boolean => name in known;
  const idle = has("idleLatency") ? "idleLatency" : "writeLatency";
  const overlap = (time: string): string => `(1 - exp(-(rate * ${time})))`;
  const unbatched = has("unbatchedDemand") ? ["", " ^ 2", " ^ 4", " ^ 8"] : [];
  return [
    ...queueTerms(has),
    ...diskTerms(structure, has),
    // A request that finds a round in progress waits for it, and rounds grow with the load.
    `${idle} * ${overlap(idle)}`,
    `${idle} * utilization / (1 - utilization)`,
    ...["cpuDemand", "linkDemand"]
      .filter(has)
      .flatMap((demand) =>
        ["", ` / (1 - rate * ${demand})`].map((growth) => `${idle} * rate * ${demand}${growth}`),
      ),
    // If the first request of a batch starts a timer, the others wait only half as long on average.
    ...structure.screened.subject.costs.flatMap(({ name, setting }) =>
      setting !== undefined && structure.write.alone !== structure.write.saturated
        ? [`-rate * ${name} ^ 2 / (1 + rate * ${name})`]
        : [],
    ),
    ...unbatched.flatMap((power) =>
      ["", " / (1 - utilization)"].map(
        (growth) => `unbatchedDemand * ${overlap("unbatchedDemand")}${power}${growth}`,
      ),
    ),
    ...(has("slowPathLatency") && clients.length > 1
      ? [`(slowPathLatency - writeLatency) * ${overlap(keys > 1 ? `delay / ${keys}` : "delay")}`]
      : []),
  ];
}

/** A simulated point, with the values of the wait terms there. */
export interface WaitSample {
  readonly terms: readonly number[];
  readonly idleLatency: number;
  readonly latency: number;
  /** The factor on the sample's relative error. */
  readonly weight: number;
}

const MAX_TERMS = 8;
/** Another term must reduce the root-mean-square relative error by this factor, plus `MIN_GAIN`. */
const GAIN = 1.04;
const MIN_GAIN = 0.0004;

const scaled = (factor: number, term: string): string =>
  term.startsWith("-") ? `-${product(String(factor), term.slice(1))}` : product(String(factor), term);

/** Returns a short sum of terms with positive factors that fits the samples about as well as any. */
export function fittedWait(terms: readonly string[], samples: readonly WaitSample[]): string {
  const weights = samples.map(({ latency, weight }) => weight / latency);
  const extra = samples.map(({ latency, idleLatency }) => latency - idleLatency);
  const fits = new SubsetFits(
    terms.map((_, i) => samples.map((sample) => sample.terms[i])),
    extra,
    weights,
  );
  const total = samples.reduce((all, { weight }) => all + weight * weight, 0);
  const scoreOf = (chosen: readonly number[]): number => {
    const fit = fits.fit(chosen);
    if (fit === null || fit.factors.some((factor) => !(factor > 0))) return Number.POSITIVE_INFINITY;
    return Math.sqrt(fit.error / total) * GAIN ** chosen.length + MIN_GAIN * chosen.length;
  };
  const withBestTerm = (others: readonly number[]): number[] => {
    const scores = terms.map((_, term) => scoreOf([...others, term]));
    return [...others, scores.indexOf(Math.min(...scores))];
  };
  let chosen: number[] = [];
  let best: number[] = [];
  while (chosen.length < Math.min(MAX_TERMS, samples.length / 6)) {
    chosen = withBestTerm(chosen);
    // Reconsider each earlier choice, twice.
    for (let turn = 0; turn < 2 * chosen.length; turn++) chosen = withBestTerm(chosen.slice(1));
    if (scoreOf(chosen) < scoreOf(best)) best = chosen;
  }
  const ordered = [...best].sort((a, b) => a - b);
  const factors = fits.fit(ordered)?.factors ?? [];
  return sum(factors.map((factor, i) => scaled(Number(factor.toPrecision(3)), terms[ordered[i]])));
}
