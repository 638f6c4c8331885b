/** Writes the latency of a request that meets no other, and the time between the client and the servers. */

import { hasJitter } from "../../core/spec/one-way-delay.ts";
import { SETTING_VALUES } from "../../core/spec/setting-values.ts";
import { termOf } from "../algebra/read-term.ts";
import type { System } from "../algebra/shorten.ts";
import { QUEUE_TITLES } from "../algebra/symbols.ts";
import {
  isNumber,
  number,
  substituted,
  sum,
  symbol,
  type Term,
  termsIn,
  textOf,
  ZERO,
} from "../algebra/terms.ts";
import type { CountFinder } from "../laws/fitted-counts.ts";
import type { Form } from "../laws/forms.ts";
import type { Point } from "../trace/subject.ts";
import type { Batching } from "./batching.ts";
import { FormTerms } from "./form-terms.ts";
import { mixed, mixesReads, QUEUES } from "./limits.ts";
import { RESOURCES } from "./load.ts";
import type { Covered, Situation } from "./situation.ts";
import type { RequestKind, Structure } from "./structure.ts";

/** Random delays get their own symbol once they move the path by this fraction of its counted delays. */
const NOTABLE_JITTER = 0.02;

const hasOneDelay = ({ subject: { system, workload } }: Covered): boolean =>
  SETTING_VALUES["rtt"][1](system, workload) !== undefined;

/** Whether counting the delays may not give the network's part of the latency. */
export const mayNeedDelays = (one: Covered): boolean =>
  !hasOneDelay(one) || hasJitter(one.subject.system) || one.subject.system.network.sites.length > 1;

const withoutAtom = (form: Form, atom: string | undefined): Form =>
  Object.fromEntries(Object.entries(form).filter(([name]) => name !== atom));

const delaysOn = (form: Form | null): Term => form?.["delay"] ?? ZERO;

const mostDelays = (finder: CountFinder, paths: readonly Form[]): Term =>
  paths.map(delaysOn).reduce((most, count) => (finder.isAtMost(count, most) ? most : count));

/** Whether no other path has more delays. Only such paths remain if the network's delay is a symbol. */
export const isDeepest = (finder: CountFinder, path: Form, paths: readonly Form[]): boolean =>
  finder.isAtMost(mostDelays(finder, paths), delaysOn(path));

/** Whether a count of equal delays misses the network's delay at some point, on the path or to the clients. */
function missesDelay(
  situations: readonly Situation[],
  input: string,
  counted: (point: Point) => number,
  least: number,
): boolean {
  return situations.some((one) => {
    const { inputs, point } = one;
    const error = Math.abs(inputs[input] - counted(point) * point.costs["delay"]);
    return (
      input in inputs && (error > least * inputs[input] || (!hasOneDelay(one) && inputs[input] + error > 0))
    );
  });
}

/** Names the times that the path spends on each kind of queue, which some waits read. */
function timesOnPath(structure: Structure, terms: FormTerms): System {
  const { roles } = structure.write.saturated;
  const entries = Object.keys(QUEUE_TITLES).map((queue): [string, Term] => {
    const resources = RESOURCES.filter((resource) => QUEUES[resource] === queue);
    const isOwn = (atom: string): boolean =>
      roles.some(({ busy }) => resources.some((one) => atom in busy[one]));
    const own = ({ paths }: RequestKind): Form =>
      Object.fromEntries(Object.entries(paths[0]).filter(([atom]) => isOwn(atom)));
    return [`${queue}OnPath`, mixed(structure, (kind) => terms.time(own(kind)))];
  });
  return Object.fromEntries(entries.filter(([, term]) => !isNumber(term)));
}

/** Writes each of some sums by its name, if a term contains all of its summands. */
function withNames(term: Term, named: System): Term {
  return Object.entries(named).reduce((whole, [name, part]) => {
    const own = termsIn(part).map(textOf);
    const others = termsIn(whole).filter((one) => !own.includes(textOf(one)));
    return others.length + own.length === termsIn(whole).length ? sum([...others, symbol(name)]) : whole;
  }, term);
}

/** Lets a lone request's path carry a whole batch, and wait only as long as that batch does. */
export function inBatch(
  { write }: Structure,
  batching: Batching | null,
  kind: RequestKind,
  alone: Term,
): Term {
  if (batching === null || (kind !== write && !batching.hasReads)) return alone;
  const payload = termOf("batchRequests * payload");
  return substituted(alone, { payload, ...(batching.timer && { [batching.timer]: symbol("batchWait") }) });
}

/** The symbols that a formula has for the network's delay on the path and to the clients, unless it counts hops. */
export interface DelaySymbols {
  readonly path?: string;
  readonly client?: string;
}

export interface Idle {
  /** The equations, up to `idleLatency` and `clientTrip`. They read `batchRequests` and `batchWait` if there are batches. */
  readonly system: System;
  /** False if the network's delay is a symbol, because delays differ. */
  readonly countsDelays: boolean;
}

export function idleOf(
  structure: Structure,
  batching: Batching | null,
  situations: readonly Situation[],
): Idle {
  const { screened, finder, write, read, slow } = structure;
  const terms = new FormTerms(finder);
  const deepest = ({ paths }: RequestKind): Term => mostDelays(finder, paths);
  const meanCount =
    (countOf: (kind: RequestKind) => Term) =>
    ({ shape, reads }: Point): number => {
      const ofWrites = finder.at(countOf(write), shape);
      const ofReads = mixesReads(structure) ? finder.at(countOf(read as RequestKind), shape) : ofWrites;
      return (1 - reads) * ofWrites + reads * ofReads;
    };
  const hasPath = missesDelay(situations, "setupPath", meanCount(deepest), NOTABLE_JITTER);
  const hasClient = missesDelay(
    situations,
    "setupClient",
    meanCount(({ toClient }) => delaysOn(toClient)),
    NOTABLE_JITTER,
  );
  const latencyOf = (kind: RequestKind): Term => {
    const paths = hasPath
      ? kind.paths
          .filter((path) => isDeepest(finder, path, kind.paths))
          .map((path) => withoutAtom(path, "delay"))
      : kind.paths;
    return inBatch(structure, batching, kind, terms.maximum(paths));
  };
  const network = hasPath ? symbol("setupPath") : number(0);
  const onPath = batching === null ? timesOnPath(structure, terms) : {};
  const ofKinds: System = mixesReads(structure)
    ? {
        writeLatency: latencyOf(write),
        readLatency: latencyOf(read as RequestKind),
        idleLatency: sum([network, termOf("(1 - readShare) * writeLatency + readShare * readLatency")]),
      }
    : {
        writeLatency: withNames(sum([network, latencyOf(write)]), onPath),
        idleLatency: symbol("writeLatency"),
      };
  const toClient = mixed(structure, (kind) =>
    terms.time(withoutAtom(kind.toClient ?? {}, hasClient ? "delay" : undefined)),
  );
  const { requestDelay, readDelay } = screened.subject.system.cpu;
  const software = mixed(structure, (kind) => {
    if (kind !== write && readDelay !== undefined) return symbol("readDelay");
    return requestDelay === undefined ? ZERO : symbol("requestDelay");
  });
  return {
    system: {
      ...onPath,
      ...ofKinds,
      ...(slow !== null && !hasPath && { slowPathLatency: terms.time(slow) }),
      clientTrip: sum([hasClient ? symbol("setupClient") : number(0), toClient, software]),
    },
    countsDelays: !hasPath,
  };
}
