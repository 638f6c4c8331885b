/** Measures the latency and the demands of a few requests that never meet, in a system as it is. */
import { largest } from "../../core/general-metrics.ts";
import { average } from "../../core/math/sum.ts";
import { factsOf } from "../../simulation/timed/layout-facts.ts";
import { nodeRoles } from "../../simulation/timed/node-roles.ts";
import { type Booked, ON_CPU, type Use } from "./ledger.ts";
import { evenGaps, probe, succeeded } from "./probe.ts";
import { type Subject, turnsAt } from "./subject.ts";

export interface TracedCosts {
  readonly commitLatency: number;
  readonly clientLatency: number;
  readonly roles: readonly string[];
  /** The time per request at each node's busiest resource. */
  readonly demands: readonly number[];
}

const WARM_UP = 2;
const REQUESTS = 6;
/** The gap between requests, as a multiple of their latency. */
const ROOM = 4;
const SHORTEST_WAIT = 1e-3;

/** Returns the seconds for which a use keeps its node's CPU, links, worker, and disk busy. */
function busyIn({ system: { cpu, disk } }: Subject, { activity, seconds, bytes }: Use): number[] {
  const written =
    disk?.groupCommit === false ? seconds : (8 * bytes) / (disk?.bandwidth ?? Number.POSITIVE_INFINITY);
  const during = (wanted: Use["activity"], time = seconds): number => (activity === wanted ? time : 0);
  return [
    ON_CPU.includes(activity) ? seconds / cpu.cores : 0,
    during("out"),
    during("in"),
    during("work"),
    during("disk", written),
  ];
}

const RESOURCES = 5;

/**
 * Returns each node's time per request on one resource. Work that moves between the nodes of a role is spread evenly,
 * because a few requests cannot show whose turn comes how often.
 *
 * @param work the time of each request at each node
 */
export function steadyDemands(work: readonly (readonly number[])[], roles: readonly string[]): number[] {
  const nodesOf = Map.groupBy([...roles.keys()], (node) => roles[node]);
  const means = new Map(
    [...nodesOf].map(([role, nodes]) => [
      role,
      average(work.flatMap((one) => nodes.map((node) => one[node]))),
    ]),
  );
  return roles.map((role, node) =>
    Math.max(Number(means.get(role)), Math.min(...work.map((one) => one[node]))),
  );
}

function demandsIn(subject: Subject, booked: readonly Booked[], roles: readonly string[]): number[][] {
  const work = Array.from({ length: RESOURCES }, () => booked.map(() => roles.map(() => 0)));
  for (const [i, { uses }] of booked.entries())
    for (const use of uses.filter(({ node }) => node < roles.length))
      for (const [resource, seconds] of busyIn(subject, use).entries())
        work[resource][i][use.node] += seconds;
  return work.map((one) => steadyDemands(one, roles));
}

/** @throws DomainError if no request succeeds; LimitError if the system does not come to rest */
export function tracedCosts(subject: Subject): TracedCosts {
  const { protocol, system, workload, at } = subject;
  const roles = nodeRoles(protocol, system, workload);
  const isMix = at.reads > 0 && at.reads < 1 && workload.semantics === undefined;
  const kinds = (isMix ? [0, 1] : [at.reads]).map((reads) => {
    const point = { ...at, reads, real: { system, workload } };
    const wait = Math.max(SHORTEST_WAIT, factsOf(system).longestRtt);
    const [latency] = succeeded(
      subject,
      probe(subject, point, { gaps: [wait], latency: wait }).clientLatencies,
    );
    const turns = turnsAt(subject, point);
    const count = turns <= REQUESTS ? turns * Math.floor(REQUESTS / turns) : REQUESTS;
    const gap = ROOM * Math.max(latency, SHORTEST_WAIT);
    const { booked, latencies, clientLatencies } = probe(subject, point, {
      gaps: evenGaps(WARM_UP + count, gap),
      places: Array.from({ length: WARM_UP + count }, (_, i) => Math.floor(((i % count) * turns) / count)),
      readAt: [(WARM_UP + count + 63 / 64) * gap],
      latency: gap,
      book: { longestTimer: latency },
    });
    const [commit, client] = [latencies, clientLatencies].map((all) =>
      average(succeeded(subject, all.slice(WARM_UP))),
    );
    const weight = isMix ? (reads === 1 ? at.reads : 1 - at.reads) : 1;
    return { weight, commit, client, demands: demandsIn(subject, booked.slice(-count), roles) };
  });
  const mean = (of: (kind: (typeof kinds)[number]) => number): number =>
    kinds.reduce((all, kind) => all + kind.weight * of(kind), 0);
  return {
    commitLatency: mean(({ commit }) => commit),
    clientLatency: mean(({ client }) => client),
    roles,
    demands: roles.map((_, node) =>
      largest(
        Array.from({ length: RESOURCES }, (__, resource) => mean(({ demands }) => demands[resource][node])),
      ),
    ),
  };
}
