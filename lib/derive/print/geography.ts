/** Replaces the equal-link latency of a derived model with that of the causal graphs. */

import { mapValues } from "../../core/collections/records.ts";
import { meanOf } from "../../core/distributions.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { listed } from "../../core/words.ts";
import { placeOf } from "../../simulation/timed/clients/clients.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { inputName, PATH_INPUTS, WAITS } from "../algebra/symbols.ts";
import { substituted, sum, symbol, ZERO } from "../algebra/terms.ts";
import { type CausalFormula, formulaOf } from "../causal/formula.ts";
import { type Graph, type Graphs, graphsOf } from "../causal/graph.ts";
import { lastingTargets } from "../causal/machines.ts";
import { quickStream, type Trial } from "../causal/replay.ts";
import { hasRandomDelays } from "../causal/sampling.ts";
import { symbolsFor } from "../trace/inputs.ts";
import { numberSettings } from "../trace/screening.ts";
import { ifAllowed, type Subject, systemAt } from "../trace/subject.ts";
import type { GeneralForms } from "../waits/general-forms.ts";
import { type DerivedDefinition, definitionOf } from "./definition.ts";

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

/** Removes the fsyncs from the wait, because the graphs include group commit. */
export function withoutSyncWait(forms: GeneralForms): GeneralForms {
  const system = mapValues(forms.system, (term, name) =>
    WAITS.includes(name) ? substituted(term, { fsync: ZERO }) : term,
  );
  return { ...forms, system };
}

/** Like `definitionOf`, but every latency is an input that the graphs supply, plus the wait. */
export function causalDefinition(
  forms: GeneralForms,
  evidence: string,
  formulas: readonly GeographyFormula[],
): DerivedDefinition {
  const { structure } = forms.basis;
  const latencies = PATH_INPUTS.map(({ input, output }) => [output, sum([symbol(input), symbol("wait")])]);
  const system = { ...withoutSyncWait(forms).system, ...Object.fromEntries(latencies) };
  const definition = definitionOf({ ...forms, system }, `On equal links: ${evidence}`);
  const [origin, , ...others] = definition.assumes;
  return {
    ...definition,
    assumes: [
      origin,
      "Poisson arrivals, no conflicts, and no timeouts. Only the commit and client latencies allow for unequal links and machines.",
      ...formulas.map(
        (one) =>
          `${coveredRequests(one.kind, one.share, structure.slow !== null)} from site c through node L takes ${[one, ...one.parts].map(({ text }) => text).join(", ")}${restrictionOf(one)}.`,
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
  /** The settings whose other values give another formula, such as `extra = 1`. Absent if there are none. */
  readonly onlyFor?: readonly string[];
}

/** Names the requests that a formula covers, such as `A write without conflicts` or `Each of 20% of the reads`. */
export function coveredRequests(kind: Trial["kind"], share: number, hasSlowPath: boolean): string {
  const some = `Each of ${Math.min(99, Math.max(1, Math.round(100 * share)))}% of the ${kind}s`;
  return `${share < 1 ? some : `A ${kind}`}${hasSlowPath ? " without conflicts" : ""}`;
}

/** Returns delays that all differ. The two directions order the peers of every node in opposite ways. */
const scattered =
  (direction: 1 | -1) =>
  (from: number, to: number): number =>
    from === to ? 0 : 0.05 + direction * 0.04 * quickStream(from + to, from * to).uniform();

/** @param shapes the cluster sizes and settings at which to look for the same formula */
export function geographyFormula(
  subject: Subject,
  graphs: Graphs,
  kind: Trial["kind"],
  shapes: readonly Shape[] = OTHER_SIZES.map((nodes) => ({ nodes })),
): GeographyFormula {
  const { system, workload, protocol, at } = subject;
  const symbols = symbolsFor(subject);
  const textOf = (graph: Graph, isRanked: boolean): string =>
    JSON.stringify(formulaOf([[at.shape, graph]], symbols, isRanked));
  const paths = workload.clients.flatMap((client) =>
    graphs(placeOf(system, client.at, protocol.entry).target, kind).map((graph) => ({
      graph,
      share: graph.share * client.share,
    })),
  );
  const [entry] = paths[0].graph.nearest;
  const graphIn = (other: SystemSpec, delays?: ReturnType<typeof scattered>): Graph[] =>
    ifAllowed(() => graphsOf(other, workload, CALLS_PER_SIZE, delays)(entry, kind).slice(0, 1)) ?? [];
  // A protocol chooses its peers by distance if other delays change their numbers, but not their ranks.
  const moved = [paths[0].graph, ...graphIn(system, scattered(1)), ...graphIn(system, scattered(-1))];
  const [byNumber, byRank] = [false, true].map(
    (ranked) => new Set(moved.map((one) => textOf(one, ranked))).size,
  );
  const isRanked = byNumber > 1 && byRank === 1;
  const texts = paths.map(({ graph }) => textOf(graph, isRanked));
  const shares = texts.map(
    (text) => 1 - paths.reduce((sum, path, i) => sum + (texts[i] === text ? 0 : path.share), 0),
  );
  const share = Math.max(...shares);
  const others = shapes.filter(
    ({ nodes }) => share === 1 && nodes !== at.shape.nodes && OTHER_SIZES.includes(nodes),
  );
  const sized = others.flatMap((shape) => {
    const other = ifAllowed(() => systemAt(subject, { ...at, shape }));
    return (other ? graphIn(other, isRanked ? scattered(1) : undefined) : []).map(
      (graph) => [shape, graph] as const,
    );
  });
  const formula = formulaOf([[at.shape, paths[shares.indexOf(share)].graph], ...sized], symbols, isRanked);
  const used = [at.shape, ...sized.map(([shape]) => shape)].filter(({ nodes }) =>
    formula.nodes.includes(nodes),
  );
  const onlyFor = hiddenSettings(
    subject,
    used,
    (other) => graphIn(other, scattered(1)).map((graph) => textOf(graph, isRanked))[0],
  );
  return { kind, share, ...formula, ...(onlyFor.length > 0 && { onlyFor }) };
}

/**
 * Lists the numeric settings that change a formula, but had one value wherever it was found.
 *
 * @param textAt returns a system's formula, or undefined if its requests have no path
 */
function hiddenSettings(
  subject: Subject,
  shapes: readonly Shape[],
  textAt: (system: SystemSpec) => string | undefined,
): string[] {
  const textWith = (changed: Subject["given"]): string | undefined => {
    const variables = subject.variables.filter((name) => !(name in changed));
    const given = { ...subject.given, ...changed };
    const system = ifAllowed(() => systemAt({ ...subject, given, variables }, subject.at));
    return system ? textAt(system) : undefined;
  };
  const own = textWith({});
  return numberSettings(subject).flatMap(([name, value, { dimension, integer, min = 0, max = Infinity }]) => {
    if (dimension !== "one" || new Set(shapes.map((shape) => shape[inputName(name)])).size > 1) return [];
    // A default that equals the cluster size is the n of the formula.
    if (subject.given[name] !== value && value === subject.at.shape.nodes) return [];
    const others = integer ? [value - 1, value + 1, value + 2] : [value / 2, 1.5 * value || 0.5];
    const matters = others.some(
      (other) => other >= min && other <= max && (textWith({ [name]: other }) ?? own) !== own,
    );
    if (!matters) return [];
    // A default that follows the cluster size has another value at each size.
    return subject.given[name] === value || shapes.length === 1
      ? `${name} = ${value}`
      : `the default ${name}`;
  });
}

/** Says for which settings a formula holds, as in `, and only for extra = 1`. */
export const restrictionOf = ({ onlyFor }: Pick<GeographyFormula, "onlyFor">): string =>
  onlyFor === undefined ? "" : `, and only for ${listed(onlyFor)}`;
