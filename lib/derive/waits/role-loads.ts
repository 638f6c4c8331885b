/** Writes the utilization and the traffic of a role or of one node, from the work that was counted for each role. */

import { isSpellable } from "../../core/label-text.ts";
import { type SymbolCells, type Symbols, sub, symbolsFrom } from "../../formula/field-symbols.ts";
import { sumOfCounts } from "../algebra/count-sums.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { ONE, product, sum, symbol, type Term, valueAt } from "../algebra/terms.ts";
import type { Basis } from "../terms/basis.ts";
import { perBatchOf } from "../terms/demands.ts";
import { demandOf, highest, type LoadOf, mixed, SATURATED } from "../terms/limits.ts";
import { RESOURCES, type Resource } from "../terms/load.ts";
import { bytesOnWire } from "../terms/packets.ts";
import type { Structure } from "../terms/structure.ts";
import { rolesAt } from "../trace/roles.ts";

/** A metric of the busiest node of a role, or of one node. */
export interface NodeMetric {
  readonly name: string;
  readonly title: string;
  readonly role?: string;
  readonly node?: number;
  /** Absent for a utilization. */
  readonly traffic?: { readonly scope: string; readonly unit: string; readonly per: string };
}

/** Lists the kinds of nodes, as the load names them, that a metric is about in any swept cluster. */
function partsFor({ screened, swept, parts }: Structure, { role, node }: NodeMetric): string[] {
  const names = swept.flatMap((shape) => {
    const point = { ...screened.typical, shape };
    const roles = rolesAt(screened.subject, point);
    const all = parts?.(point) ?? Map.groupBy([...roles.keys()], (one) => roles[one]);
    return [...all].flatMap(([name, nodes]) =>
      nodes.some((one) => one === node || roles[one] === role) ? name : [],
    );
  });
  return [...new Set(names)];
}

/** Whether a node does the work that was counted for its kind, which is that of the busiest one, in every swept cluster. */
function isCounted({ screened, swept, write, read }: Structure, part: string, node: number): boolean {
  const kinds = read !== null && screened.subject.at.reads > 0 ? [write, read] : [write];
  return kinds.every(({ items, saturated }) => {
    const listed = items?.roles.find(({ role }) => role === part);
    if (listed === undefined)
      return saturated.roles.every(({ role, isUniform }) => role !== part || isUniform);
    return swept.every((shape) => node >= shape.nodes || listed.busiest.get(shape)?.includes(node));
  });
}

/** Returns the reason why the work of some kinds of nodes does not give a metric, if there is one. */
function obstacleOf(
  structure: Structure,
  { name, node }: NodeMetric,
  parts: readonly string[],
): string | undefined {
  if (!isSpellable(name)) return "the parentheses in the role's name do not pair up";
  if (node === undefined) return undefined;
  if (parts.length > 1) return "the node's work changes in kind within the sweep";
  return isCounted(structure, parts[0], node)
    ? undefined
    : "other nodes of its role do more work, and only the busiest is counted";
}

class RoleWriter {
  private readonly basis: Basis;
  private readonly whole: System;

  constructor(basis: Basis, whole: System) {
    this.basis = basis;
    this.whole = whole;
  }

  /** Returns a quantity per request, given its value for the time that some work takes on a resource. */
  private perRequest(part: string, resource: Resource, convert: (time: Term) => Term): Term {
    const { structure } = this.basis;
    const of = (loadOf: LoadOf): Term => convert(demandOf(structure, loadOf, part, resource));
    const each = of(SATURATED);
    if (!("batchRequests" in this.whole)) return each;
    return sum([each, product([of((kind) => perBatchOf(structure, kind))], [symbol("batchRequests")])]);
  }

  demand(part: string): Term {
    const { structure, situations, packets } = this.basis;
    const onWire = packets.busy;
    const values = solved(this.whole, situations[0].inputs);
    const sent = (one: string): number => valueAt(this.perRequest(one, "egress", onWire), values);
    // The fullest window is that of the node that sends the most.
    const hasWindow =
      "windowDemand" in this.whole &&
      structure.write.saturated.roles.every(({ role }) => sent(role) <= sent(part));
    const own = RESOURCES.map((resource) => this.perRequest(part, resource, onWire));
    return highest([...own, ...(hasWindow ? [symbol("windowDemand")] : [])]);
  }

  bytes(part: string, resource: Resource): Term {
    const hasPackets = this.basis.situations.every(({ inputs }) => inputs["packetHeaders"] > 0);
    return this.perRequest(part, resource, (time) => {
      const bytes = product([time, symbol("bandwidth")]);
      return hasPackets ? bytesOnWire(bytes) : bytes;
    });
  }

  /** Returns nothing if requests share messages, or if their steps were not listed. */
  messages(part: string, activity: "out" | "in"): Term | undefined {
    const { structure, batching } = this.basis;
    if (batching !== null || structure.write.items === undefined) return undefined;
    return mixed(structure, ({ items }) => {
      const { items: all = [], gate = ONE } = items?.roles.find(({ role }) => role === part) ?? {};
      return product([gate, sumOfCounts(all.flatMap((one) => (one.activity === activity ? one.count : [])))]);
    });
  }

  traffic(part: string, { scope, unit }: NonNullable<NodeMetric["traffic"]>): Term | undefined {
    if (unit === "bytes") return this.bytes(part, scope === "sent" ? "egress" : "ingress");
    return this.messages(part, scope === "sent" ? "out" : "in");
  }
}

/** Returns the subscript of a role's demand: its Latin letters and digits, with a number if those do not identify it. */
function freeIndex(word: string, taken: readonly string[]): string {
  let index = word || "role1";
  for (let count = 2; taken.includes(`D_${index}`); count++) index = `${word || "role"}${count}`;
  return index;
}

export interface RoleLoads {
  readonly system: System;
  readonly symbols: Symbols;
  /** Sentences about the metrics that have no formula, although the cluster has their nodes. */
  readonly missing: readonly string[];
}

/**
 * @param whole the equations of the whole system
 * @param known their symbols
 */
export function roleLoadsOf(
  basis: Basis,
  whole: System,
  known: Symbols,
  metrics: readonly NodeMetric[],
): RoleLoads {
  const writer = new RoleWriter(basis, whole);
  const rate = symbol("throughput" in whole ? "throughput" : "rate");
  const system: Record<string, Term> = {};
  const cells: Record<string, SymbolCells> = {};
  const missing: string[] = [];
  for (const [i, metric] of metrics.entries()) {
    const { name, title, role, node, traffic } = metric;
    const parts = partsFor(basis.structure, metric);
    const terms = parts.flatMap(
      (part) => (traffic ? writer.traffic(part, traffic) : writer.demand(part)) ?? [],
    );
    if (parts.length === 0) continue;
    const cause =
      terms.length === 0 ? "requests share their messages" : obstacleOf(basis.structure, metric, parts);
    if (cause !== undefined) {
      missing.push(`No short formula gives ${name}, because ${cause}.`);
      continue;
    }
    if (traffic === undefined) {
      const word = (role ?? `node${node}`).replace(/[^A-Za-z0-9]/g, "");
      const taken = [
        ...Object.values(known).map(({ text }) => text),
        ...Object.values(cells).map(([text]) => text),
      ];
      const index = freeIndex(word, taken);
      const whose = role === undefined ? `node ${node}` : role === "leader" ? "the leader" : `any ${role}`;
      cells[`part${i}Demand`] = [
        ...sub("D", index),
        "time",
        `time per request on the busiest resource of ${whose}`,
      ];
      system[`part${i}Demand`] = highest(terms);
    }
    const each = traffic ? highest(terms) : symbol(`part${i}Demand`);
    system[name] = traffic?.per === "requests" ? each : product([rate, each]);
    cells[name] = [name, name, "one", title];
  }
  return { system, symbols: symbolsFrom(cells), missing };
}
