/** Replaces the equal-link latency of a derived model with that of the causal graphs. */
import { meanOf } from "../../core/distributions.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import { type DerivedDefinition, definitionOf } from "../definition.ts";
import type { Equations } from "../equations.ts";
import { ifAllowed } from "../screening.ts";
import type { Structure } from "../structure.ts";
import { type Subject, systemAt } from "../subject.ts";
import { PATH_INPUTS } from "../symbols.ts";
import { type CausalFormula, formulaOf } from "./formula.ts";
import { type Graphs, graphsOf } from "./graph.ts";
import { lastingTargets } from "./machines.ts";
import type { Trial } from "./replay.ts";
import { hasRandomDelays } from "./sampling.ts";

/** Whether one delay and one fsync time fail to describe a system. */
export function isUneven(system: SystemSpec): boolean {
  const {
    network: { oneWay, placement },
    faults = [],
    machines,
  } = system;
  const isUsed = (a: number, b: number): boolean =>
    a !== b || placement.indexOf(a) !== placement.lastIndexOf(a);
  const delays = oneWay.flatMap((row, from) => row.filter((_, to) => isUsed(from, to)).map(meanOf));
  return (
    new Set(delays).size > 1 ||
    hasRandomDelays(system) ||
    machines !== undefined ||
    faults.some((fault) => lastingTargets(system, fault).length > 0)
  );
}

/** The graphs include group commit, so the fitted wait loses its fsync terms. */
export const withoutSyncWait = (equations: Equations): Equations =>
  "syncLoad" in equations ? { ...equations, syncLoad: "0" } : equations;

/** Like `definitionOf`, but every latency is an input that the graphs supply, plus the wait. */
export function causalDefinition(
  structure: Structure,
  equations: Equations,
  evidence: string,
  formulas: readonly GeographyFormula[],
): DerivedDefinition {
  const latencies = Object.fromEntries(PATH_INPUTS.map(({ input, output }) => [output, `${input} + wait`]));
  const definition = definitionOf(
    structure,
    { ...withoutSyncWait(equations), ...latencies },
    `On equal links: ${evidence}`,
  );
  const [origin, , ...others] = definition.assumes;
  return {
    ...definition,
    assumes: [
      origin,
      "Poisson arrivals, no conflicts, and no timeouts. Only the commit and client latencies allow for unequal links and machines.",
      ...formulas.map(
        (one) =>
          `The path of a ${one.kind} from site c through node L takes ${[one, ...one.parts].map(({ text }) => text).join(", ")}.`,
      ),
      ...others,
    ],
    ignores: [
      ...definition.ignores.filter((feature) => feature !== "jitter" && feature !== "unequal links"),
      "interfering commands",
      "concurrent proposers",
    ],
  };
}

const OTHER_SIZES = [5, 6, 7, 8, 9];
/** The most handler calls for learning each of the other sizes. */
const CALLS_PER_SIZE = 60_000;

/** The formula of the most frequent path of one kind of request. */
export interface GeographyFormula extends CausalFormula {
  readonly kind: Trial["kind"];
  /** Fraction of such requests, over all clients, to which the formula applies. */
  readonly share: number;
}

export function geographyFormula(subject: Subject, graphs: Graphs, kind: Trial["kind"]): GeographyFormula {
  const { system, workload, protocol, at } = subject;
  const { nodes } = at.shape;
  const entries = workload.clients.map((client) => placeOf(system, client.at, protocol.entry).target);
  const paths = entries.flatMap((entry, i) =>
    graphs(entry, kind).map((graph) => ({
      graph,
      text: JSON.stringify(formulaOf([[nodes, graph]])),
      share: graph.share * workload.clients[i].share,
    })),
  );
  const [{ graph, text }] = paths;
  const share = 1 - paths.reduce((sum, path) => sum + (path.text === text ? 0 : path.share), 0);
  const sized = [[nodes, graph] as const];
  for (const size of share === 1 ? OTHER_SIZES.filter((other) => other !== nodes) : []) {
    const other = ifAllowed(() => systemAt(subject, { ...at, shape: { nodes: size } }));
    const found = other && ifAllowed(() => graphsOf(other, workload, CALLS_PER_SIZE)(entries[0], kind));
    if (found) sized.push([size, found[0]]);
  }
  return { kind, share, ...formulaOf(sized) };
}
