/** Finds the resources that can limit the throughput, and the time that a request takes at each. */

import { negated } from "../algebra/count-sums.ts";
import {
  call,
  isZero,
  number,
  ONE,
  product,
  sum,
  symbol,
  type Term,
  textOf,
  ZERO,
} from "../algebra/terms.ts";
import type { Form } from "../laws/forms.ts";
import { isCovered, undominated } from "../laws/forms.ts";
import { FormTerms } from "./form-terms.ts";
import { type Load, RESOURCES, type Resource } from "./load.ts";
import type { RequestKind, Structure } from "./structure.ts";

/** Capacities above this many requests per second mean that nothing limits the system. */
export const UNLIMITED_RATE = 1e11;

/** A resource that limits the throughput for some costs. */
export interface Limit {
  readonly role: string;
  readonly resource: Resource;
  /** The busy seconds per request. */
  readonly demand: Term;
}

/** The prefix of each resource's symbols, as in `linkDemand` and `linkWait`. */
export const QUEUES: Readonly<Record<Resource, string>> = {
  cpu: "cpu",
  worker: "worker",
  egress: "link",
  ingress: "link",
  disk: "disk",
};

/** Whether the model mixes reads and writes. It does if the operating point has reads. */
export const mixesReads = ({ read, screened }: Structure): boolean =>
  read !== null && screened.subject.at.reads > 0;

/** Returns the mean of a quantity over writes and, if the model has them, reads. */
export function mixed(structure: Structure, termOf: (kind: RequestKind) => Term): Term {
  const write = termOf(structure.write);
  const read = mixesReads(structure) ? termOf(structure.read as RequestKind) : write;
  if (textOf(read) === textOf(write)) return write;
  const reads = symbol("readShare");
  return sum([product([sum([ONE, negated(reads)]), write]), product([reads, read])]);
}

/** Chooses one of the loads of a kind of request. */
export type LoadOf = (kind: RequestKind) => Load;
export const ALONE: LoadOf = ({ alone, saturated }) => alone ?? saturated;
export const SATURATED: LoadOf = ({ saturated }) => saturated;

const formIn = ({ roles }: Load, role: string, resource: Resource): Form =>
  roles.find((one) => one.role === role)?.busy[resource] ?? {};

/** Returns the time per request at one resource of a role. */
export function demandOf(structure: Structure, loadOf: LoadOf, role: string, resource: Resource): Term {
  const { cpu, disk } = structure.screened.subject.system;
  const terms = new FormTerms(structure.finder);
  const formOf = (kind: RequestKind): Form => formIn(loadOf(kind), role, resource);
  const countsSyncs = resource === "disk" && disk?.groupCommit === false;
  if (resource === "cpu" || resource === "worker" || countsSyncs) {
    const time = mixed(structure, (kind) => terms.time(formOf(kind)));
    return product([time], [number(resource === "cpu" ? cpu.cores : 1)]);
  }
  const speed = resource === "disk" ? "diskBandwidth" : "bandwidth";
  return product([mixed(structure, (kind) => terms.bytes(formOf(kind), speed))], [symbol(speed)]);
}

/** Lists the resources that can be the bottleneck. A resource that is never busier than another is omitted. */
export function limitsOf(structure: Structure, loadOf: LoadOf): Limit[] {
  const { finder, write, read } = structure;
  const kinds = mixesReads(structure) ? [write, read as RequestKind] : [write];
  const all = loadOf(write).roles.flatMap(({ role }) =>
    RESOURCES.map((resource) => ({
      role,
      resource,
      forms: kinds.map((kind) => formIn(loadOf(kind), role, resource)),
    })),
  );
  const used = all.filter(({ forms }) => forms.some((form) => Object.keys(form).length > 0));
  const kept = undominated(
    used,
    (a, b) =>
      QUEUES[a.resource] === QUEUES[b.resource] &&
      a.forms.every((form, i) => isCovered(finder, form, b.forms[i])),
  );
  return kept.map(({ role, resource }) => ({
    role,
    resource,
    demand: demandOf(structure, loadOf, role, resource),
  }));
}

export const highest = (terms: readonly Term[]): Term => {
  const used = terms.filter((term) => !isZero(term));
  return used.length === 0 ? ZERO : call("max", used);
};
