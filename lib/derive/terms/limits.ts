/** Turns the exact parts of a derivation into equations for the idle latency and the capacity. */
import { CONSTANTS } from "../../formula/expression.ts";
import { definitionText } from "../algebra/named-counts.ts";
import { ZERO } from "../laws/fitted-counts.ts";
import type { Form } from "../laws/forms.ts";
import { evaluated } from "../laws/old-terms.ts";
import { inputsAt } from "../trace/inputs.ts";
import { call, countText, FormWriter, grouped, product, sum } from "./form-terms.ts";
import { type Load, RESOURCES, type Resource } from "./load.ts";
import type { RequestKind, Structure } from "./structure.ts";

/** Right-hand sides by symbol, in the order of evaluation. */
export type Equations = Readonly<Record<string, string>>;

/** Capacities above this many requests per second mean that nothing limits the system. */
export const UNLIMITED_RATE = 1e11;

/** A resource that limits the throughput for some costs. */
export interface Limit {
  readonly role: string;
  readonly resource: Resource;
  /** Expression for the busy seconds per request. */
  readonly demand: string;
  /** Expression for the highest rate. */
  readonly rate: string;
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

/** Writes the mean of a quantity over writes and, if the model has them, reads. */
export function mixed(structure: Structure, text: (kind: RequestKind) => string): string {
  const write = text(structure.write);
  const read = mixesReads(structure) ? text(structure.read as RequestKind) : write;
  if (read === write) return write;
  return sum([
    write === "0" ? "0" : product("1 - readShare", write),
    read === "0" ? "0" : product("readShare", read),
  ]);
}

const formIn = ({ roles }: Load, role: string, resource: Resource): Form =>
  roles.find((one) => one.role === role)?.busy[resource] ?? {};

/** Writes the time per request at one resource of a role. */
export function demandOf(
  structure: Structure,
  loadOf: (kind: RequestKind) => Load,
  role: string,
  resource: Resource,
): Limit {
  const { subject } = structure.screened;
  const writer = new FormWriter(structure.finder);
  const countsSyncs = resource === "disk" && subject.system.disk?.groupCommit === false;
  if (resource === "cpu" || resource === "worker" || countsSyncs) {
    const time = mixed(structure, (kind) => writer.time(formIn(loadOf(kind), role, resource)));
    const units = resource === "cpu" ? subject.system.cpu.cores : 1;
    return {
      role,
      resource,
      demand: units === 1 ? time : `(${time}) / ${units}`,
      rate: `${units} / (${time})`,
    };
  }
  const speed = resource === "disk" ? "diskBandwidth" : "bandwidth";
  const bytes = mixed(structure, (kind) => writer.bytes(formIn(loadOf(kind), role, resource), speed));
  const bits = `${grouped(bytes)} * bitsPerByte`;
  return { role, resource, demand: `${bits} / ${speed}`, rate: `${speed} / (${bits})` };
}

/** Lists the resources that can be the bottleneck. A resource that is never busier than another is omitted. */
export function limitsOf(structure: Structure, loadOf: (kind: RequestKind) => Load): Limit[] {
  const { finder, write, read } = structure;
  const kinds = mixesReads(structure) ? [write, read as RequestKind] : [write];
  const all = loadOf(write).roles.flatMap(({ role }) =>
    RESOURCES.map((resource) => ({
      role,
      resource,
      forms: kinds.map((kind) => formIn(loadOf(kind), role, resource)),
    })),
  );
  const isCovered = (a: (typeof all)[number], b: (typeof all)[number]): boolean =>
    QUEUES[a.resource] === QUEUES[b.resource] &&
    a.forms.every((form, i) =>
      Object.entries(form).every(([atom, count]) => finder.isAtMost(count, b.forms[i][atom] ?? ZERO)),
    );
  const kept = all.filter(
    (one, i) =>
      one.forms.some((form) => Object.keys(form).length > 0) &&
      !all.some((other, j) => j !== i && isCovered(one, other) && (j < i || !isCovered(other, one))),
  );
  return kept.map(({ role, resource }) => demandOf(structure, loadOf, role, resource));
}

/**
 * Whether the protocol batches, but hardly does so at the user's rate. Its resources are then busy long before
 * the rate reaches the capacity, and the latency formula covers only the rates at which they are not.
 */
export function staysUnbatched(structure: Structure): boolean {
  const { write, screened } = structure;
  const { at, workload } = screened.subject;
  if (write.alone === null || write.alone === write.saturated) return false;
  const values = { ...CONSTANTS, ...inputsAt(screened.subject, at, 0) };
  const demands = limitsOf(structure, ({ alone }) => alone as Load).map(({ demand }) =>
    evaluated(demand, values),
  );
  return ("rate" in workload.arrivals ? workload.arrivals.rate : 0) * Math.max(...demands) < 0.85;
}

/** Returns the load that determines the queues in the range that the latency formula covers. */
export function queueLoad(structure: Structure): (kind: RequestKind) => Load {
  const isAlone = staysUnbatched(structure);
  return ({ alone, saturated }) => (isAlone ? (alone as Load) : saturated);
}

/**
 * Returns the equations up to the utilization.
 *
 * @param inFlight the most requests that the protocol serves per idle latency, or null if there is no such limit
 */
export function exactEquations(structure: Structure, inFlight: number | null): Equations {
  const { screened, finder, write, read, slow } = structure;
  const writer = new FormWriter(finder);
  const limits = limitsOf(structure, ({ saturated }) => saturated);
  const queues = limitsOf(structure, queueLoad(structure));
  const demands = [...new Set(queues.map(({ resource }) => QUEUES[resource]))].map((queue) => [
    `${queue}Demand`,
    call(
      "max",
      queues.filter(({ resource }) => QUEUES[resource] === queue).map(({ demand }) => demand),
    ),
  ]);
  const isAlone = staysUnbatched(structure);
  const hasBatches = write.alone !== null && write.alone !== write.saturated && !isAlone;
  const unbatched = hasBatches ? limitsOf(structure, ({ alone }) => alone as Load) : [];
  const idle = mixesReads(structure) ? "idleLatency" : "writeLatency";
  const syncs = mixed(structure, ({ alone, saturated }) => {
    const counts = (alone ?? saturated).roles.map((role) => role.syncs);
    return countText(
      counts.find((count) => counts.every((other) => finder.isAtMost(other, count))) ?? counts[0],
    );
  });
  const counts = [...screened.subject.counts.all.values()].map((one) => [one.name, definitionText(one)]);
  return {
    ...Object.fromEntries(counts),
    writeLatency: writer.maximum(write.paths),
    ...(read === null ? {} : { readLatency: writer.maximum(read.paths) }),
    ...(slow === null ? {} : { slowPathLatency: writer.time(slow) }),
    ...(idle === "writeLatency"
      ? {}
      : { idleLatency: "(1 - readShare) * writeLatency + readShare * readLatency" }),
    ...Object.fromEntries(demands),
    ...(unbatched.length === 0
      ? {}
      : {
          unbatchedDemand: call(
            "max",
            unbatched.map(({ demand }) => demand),
          ),
        }),
    ...(syncs === "0" || screened.subject.system.disk?.groupCommit === false
      ? {}
      : { syncLoad: product(product("rate", syncs), "fsync") }),
    capacity: call("min", [
      ...limits.map(({ rate }) => rate),
      ...(inFlight === null ? [] : [`${inFlight} / ${idle}`]),
    ]),
    utilization: isAlone
      ? `rate * ${call(
          "max",
          demands.map(([name]) => name),
        )}`
      : "rate / capacity",
  };
}
