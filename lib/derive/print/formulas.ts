/** Writes a derivation's results for readers, as plain text and as LaTeX. */

import { formatTyped } from "../../core/units.ts";
import type { SymbolInfo, Symbols } from "../../formula/field-symbols.ts";
import type { ItemRow, Written } from "../../formula/item-list.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { typeset } from "../algebra/notation.ts";
import { inlined, neededFor } from "../algebra/shorten.ts";
import { FACTORS, RESOURCE_TITLES, WAITS } from "../algebra/symbols.ts";
import { call, isMarked, isZero, product, type Term, type Values, valueAt, ZERO } from "../algebra/terms.ts";
import { type Form, formAt, isCovered, undominated } from "../laws/forms.ts";
import { FormTerms } from "../terms/form-terms.ts";
import { inBatch } from "../terms/idle.ts";
import { highest, type Limit, type LoadOf, limitsOf, SATURATED } from "../terms/limits.ts";
import type { Load } from "../terms/load.ts";
import type { Packets } from "../terms/packets.ts";
import type { RequestKind, Structure } from "../terms/structure.ts";
import { BANDWIDTHS } from "../trace/costs.ts";
import { UNLIMITED } from "../trace/inputs.ts";
import { paperName } from "../trace/roles.ts";
import { type GeneralForms, ownValues } from "../waits/general-forms.ts";

/** An expression, and whether all of its counts were identified exactly rather than approximated. */
export interface Formula extends Written {
  readonly exact: boolean;
}

/** The idle latency of one kind of request. `text` and `latex` hold the maximum over all paths. */
export interface PathFormula extends Formula {
  /** The path that is critical at the operating point. */
  readonly critical: Formula;
  /** The most one-way delays on any path. */
  readonly messageDelays: Formula;
  /** Number of fsyncs on the critical path. */
  readonly syncs: Formula;
}

export interface LoadFormulas {
  /** Messages between nodes per request. */
  readonly messages: Formula;
  /** Each kind of work at the busiest node of each role. */
  readonly work: readonly (ItemRow & Formula)[];
  /** Bytes that the busiest node sends per request. */
  readonly busiestBytes: Formula;
}

/** Returns the index of the path that is critical at the operating point. */
export function criticalIndex({ screened, finder }: Structure, paths: readonly Form[]): number {
  const { subject } = screened;
  const lengthAt = (form: Form, shape: Shape): number =>
    formAt(subject, finder, form, { ...subject.at, shape });
  const lengths = paths.map((form) => lengthAt(form, subject.at.shape));
  // At one cluster size, several paths can coincide. Choose the one that is also the longest at the others.
  const overall = paths.map((form, i) =>
    lengths[i] < 0.98 * Math.max(...lengths)
      ? -1
      : finder.shapes.reduce((all, shape) => all + lengthAt(form, shape), 0),
  );
  return overall.indexOf(Math.max(...overall));
}

export const formulaOf = (term: Term, symbols: Symbols): Formula => ({
  ...typeset(term, symbols),
  exact: !isMarked(term),
});

/** Returns the highest rate that each resource allows. */
export const ratesOf = (structure: Structure, packets: Packets): Term[] =>
  limitsOf(structure, SATURATED).map(({ demand }) => product([], [packets.busy(demand)]));

/** Returns the resource that is busiest at the operating point, if any takes time. */
export function bottleneckOf(
  structure: Structure,
  loadOf: LoadOf,
  timeOf: (demand: Term) => number,
): Limit | undefined {
  return limitsOf(structure, loadOf).sort((a, b) => timeOf(b.demand) - timeOf(a.demand))[0];
}

export class FormulaWriter {
  private readonly forms: GeneralForms;
  private readonly structure: Structure;
  private readonly terms: FormTerms;

  constructor(forms: GeneralForms) {
    this.forms = forms;
    this.structure = forms.basis.structure;
    this.terms = new FormTerms(this.structure.finder);
  }

  formula(term: Term = ZERO): Formula {
    return formulaOf(term, this.forms.symbols);
  }

  /** Returns the longest of some paths as the model has it. */
  private latency(kind: RequestKind, paths: readonly Form[]): Formula {
    const { batching, packets } = this.forms.basis;
    return this.formula(packets.alone(inBatch(this.structure, batching, kind, this.terms.maximum(paths))));
  }

  paths(kind: RequestKind, paths = kind.paths): PathFormula {
    const { finder } = this.structure;
    const critical = paths[criticalIndex(this.structure, paths)];
    const delays = (form: Form): number =>
      finder.shapes.reduce((all, shape) => all + finder.at(form["delay"] ?? ZERO, shape), 0);
    const [deepest] = [critical, ...paths].sort((a, b) => delays(b) - delays(a));
    return {
      ...this.latency(kind, paths),
      critical: this.latency(kind, [critical]),
      messageDelays: this.formula(deepest["delay"]),
      syncs: this.formula(critical["fsync"]),
    };
  }

  load({ messages, roles }: Load): LoadFormulas {
    const sent = undominated(roles, (a, b) => isCovered(this.structure.finder, a.busy.egress, b.busy.egress));
    const work = roles.flatMap(({ role, isUniform, busy, syncs }) => {
      const amounts = {
        "bytes sent": this.terms.bytes(busy.egress),
        "bytes received": this.terms.bytes(busy.ingress),
        "CPU time": this.terms.time(busy.cpu),
        "worker time": this.terms.time(busy.worker),
        fsyncs: syncs,
      };
      const who = `${isUniform ? "" : "busiest "}${paperName(this.structure.screened.subject.protocol, role)}`;
      return Object.entries(amounts).flatMap(([name, term]) =>
        isZero(term) ? [] : { label: `${who}, ${name}`, ...this.formula(term) },
      );
    });
    return {
      messages: this.formula(messages),
      work,
      busiestBytes: this.formula(highest(sent.map(({ busy }) => this.terms.bytes(busy.egress)))),
    };
  }

  /** Returns the capacity with each demand written out, and the resource that limits it at the operating point. */
  capacity(): Formula & { readonly bottleneck: string } {
    const { basis, system } = this.forms;
    const values = ownValues(this.forms);
    const demands = inlined(system, (name) => !/(?:Demand|OfWrite|OfRead|PerRequest|PerBatch)$/.test(name));
    const limits = demands["capacity"].kind === "call" ? demands["capacity"].args : [demands["capacity"]];
    const rates = limits.flatMap((rate) => {
      const demand = product([], [rate]);
      return demand.kind === "call" && demand.name === "max"
        ? demand.args.map((one) => product([], [one]))
        : rate;
    });
    const timeOf = (demand: Term): number => valueAt(basis.packets.busy(demand), values);
    const tightest = bottleneckOf(this.structure, SATURATED, timeOf);
    const isInFlight = limits.length > 1 && valueAt(limits[1], values) < valueAt(limits[0], values);
    const { text, latex, exact } = this.formula(call("min", rates));
    return {
      text,
      latex,
      exact: exact && limits.length === 1,
      bottleneck:
        isInFlight || !tightest
          ? "the number of requests that can be in flight"
          : resourceName(this.structure, tightest),
    };
  }

  /** Returns the equation of the wait, followed by those of the symbols that it and the other formulas use. */
  wait(): Written[] {
    const { system, symbols, basis } = this.forms;
    const shown = [
      "writeLatency",
      "readLatency",
      "slowPathLatency",
      "capacity",
      ...Object.keys(basis.packets.system),
    ];
    const unnamed = [...FACTORS, ...(WAITS[1] in system ? [] : WAITS)];
    const isTrivial = (name: string, term: Term): boolean =>
      name !== "wait" && (term.kind === "symbol" || isZero(term));
    const short = inlined(system, (name, term) => !unnamed.includes(name) && !isTrivial(name, term));
    const hidden = Object.fromEntries(Object.entries(short).filter(([name]) => !shown.includes(name)));
    const needed = neededFor(hidden, ["wait", "slots", "batchRequests", "batchWait"]);
    const names = [...new Set(["wait", ...WAITS, ...Object.keys(needed)])].filter((name) => name in needed);
    return names.map((name) => {
      const { text, latex } = typeset(needed[name], symbols);
      return { text: `${symbols[name].text} = ${text}`, latex: `${symbols[name].tex} = ${latex}` };
    });
  }
}

function resourceName({ screened }: Structure, { role, resource }: Limit): string {
  const name = paperName(screened.subject.protocol, role);
  const title = resource === "egress" ? "link" : RESOURCE_TITLES[resource][1];
  if (role.includes(" that ")) return `the ${title} of the ${name}`;
  return `the ${role === "node" ? "busiest " : ""}${name}'s ${title}`;
}

/** Returns a symbol's meaning, with its value at the user's settings. */
export function meaningAt(name: string, { meaning, dimension }: SymbolInfo, values: Values): string {
  const value =
    name === "delay" ? 2 * values[name] : BANDWIDTHS.includes(name) ? 8 * values[name] : values[name];
  return value < UNLIMITED
    ? `${meaning} (${formatTyped(Number(value.toPrecision(4)), dimension, 4)})`
    : meaning;
}
