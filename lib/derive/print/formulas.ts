/** Writes a derivation's results for readers, as plain text and as LaTeX. */

import type { Symbols } from "../../formula/field-symbols.ts";
import { type Count, ZERO } from "../laws/fitted-counts.ts";
import { type Form, formAt, isExact } from "../laws/forms.ts";
import { evaluated } from "../laws/old-terms.ts";
import { valuesAt } from "../terms/evaluation.ts";
import { call, countText, FormWriter } from "../terms/form-terms.ts";
import { withOwnFraming } from "../terms/framing.ts";
import { type Equations, type Limit, limitsOf } from "../terms/limits.ts";
import { type Load, RESOURCES } from "../terms/load.ts";
import type { RequestKind, Structure } from "../terms/structure.ts";
import { neededFor, symbolsFor } from "./definition.ts";
import { ROUND_TRIP_SYMBOL, type Typeset, typeset } from "./notation.ts";

/** An expression, and whether all of its counts were identified exactly rather than approximated. */
export interface Formula extends Typeset {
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

/** The work per request at the busiest node of a role. */
export interface RoleFormulas {
  readonly role: string;
  /** False if some nodes of the role do less work. */
  readonly uniform: boolean;
  readonly bytesSent: Formula;
  readonly bytesReceived: Formula;
  readonly cpuTime: Formula;
  readonly workerTime: Formula;
  readonly syncs: Formula;
}

export interface LoadFormulas {
  /** Messages between nodes per request. */
  readonly messages: Formula;
  readonly roles: readonly RoleFormulas[];
  /** Bytes that the busiest node sends per request. */
  readonly busiestBytes: Formula;
}

/** The term of the capacity that comes from a limit on requests in flight. */
const WINDOW = /([\d.e+-]+ \/ \w+Latency)/;

export class FormulaWriter {
  readonly symbols: Symbols;
  private readonly structure: Structure;
  private readonly forms: FormWriter;

  constructor(structure: Structure) {
    this.structure = structure;
    this.symbols = { ...symbolsFor(structure.screened.subject), delay: ROUND_TRIP_SYMBOL };
    this.forms = new FormWriter(structure.finder);
  }

  formula(text: string, exact = true): Formula {
    return { ...typeset(text, this.symbols), exact };
  }

  private count(count: Count = ZERO): Formula {
    return this.formula(countText(count), count.isExact);
  }

  private time(form: Form): Formula {
    return this.formula(this.forms.time(form), isExact(form));
  }

  paths(paths: readonly Form[]): PathFormula {
    const { screened, finder } = this.structure;
    const { subject } = screened;
    const length = (form: Form): number => formAt(subject, finder, form, subject.at);
    const longest = Math.max(...paths.map(length));
    // At one cluster size, several paths can coincide. Choose the one that is also the longest at the others.
    const overall = (form: Form): number =>
      finder.shapes.reduce((sum, shape) => sum + formAt(subject, finder, form, { ...subject.at, shape }), 0);
    const [critical] = paths
      .filter((form) => length(form) >= 0.98 * longest)
      .sort((a, b) => overall(b) - overall(a));
    const delays = (form: Form): number =>
      finder.shapes.reduce((sum, shape) => sum + finder.at(form["delay"] ?? ZERO, shape), 0);
    const [deepest] = [critical, ...paths].sort((a, b) => delays(b) - delays(a));
    return {
      ...this.formula(this.forms.maximum(paths), paths.every(isExact)),
      critical: this.time(critical),
      messageDelays: this.count(deepest["delay"]),
      syncs: this.count(critical["fsync"]),
    };
  }

  load({ messages, roles }: Load): LoadFormulas {
    const { finder } = this.structure;
    const bytes = (form: Form): Formula => this.formula(this.forms.bytes(form), isExact(form));
    const isCovered = (a: Form, b: Form): boolean =>
      Object.entries(a).every(([atom, count]) => finder.isAtMost(count, b[atom] ?? ZERO));
    const all = roles.map(({ busy }) => busy.egress);
    const sent = all.filter(
      (form, i) =>
        !all.some((other, j) => j !== i && isCovered(form, other) && (j < i || !isCovered(other, form))),
    );
    return {
      messages: this.count(messages),
      roles: roles.map(({ role, isUniform, busy, syncs }) => ({
        role,
        uniform: isUniform,
        bytesSent: bytes(busy.egress),
        bytesReceived: bytes(busy.ingress),
        cpuTime: this.time(busy.cpu),
        workerTime: this.time(busy.worker),
        syncs: this.count(syncs),
      })),
      busiestBytes: this.formula(
        sent.length === 0
          ? "0"
          : call(
              "max",
              sent.map((form) => this.forms.bytes(form)),
            ),
        sent.every(isExact),
      ),
    };
  }

  /** Returns the capacity, and the resource that limits it at the operating point. */
  capacity(equations: Equations): Formula & { readonly bottleneck: string } {
    const { structure } = this;
    const { system, at } = structure.screened.subject;
    const values = valuesAt(structure, withOwnFraming(system, equations), at, 0);
    const valueOfRate = (capacity: string): number =>
      evaluated(withOwnFraming(system, { capacity })["capacity"], values);
    const limits = limitsOf(structure, ({ saturated }) => saturated);
    const window = WINDOW.exec(equations["capacity"])?.slice(1) ?? [];
    const rates = [...limits.map(({ rate }) => rate), ...window];
    const lowest = Math.min(...rates.map(valueOfRate));
    const tightest = limits.find(({ rate }) => valueOfRate(rate) <= lowest * (1 + 1e-9));
    const isExactLoad = ({ saturated }: RequestKind): boolean =>
      saturated.roles.every(({ busy }) => RESOURCES.every((name) => isExact(busy[name])));
    return {
      ...this.formula(call("min", rates), window.length === 0 && isExactLoad(structure.write)),
      bottleneck:
        tightest === undefined ? "the number of requests that can be in flight" : resourceName(tightest),
    };
  }

  /** Returns the wait, followed by the equations of the symbols that it uses. */
  wait(equations: Equations): Typeset[] {
    const shown = ["writeLatency", "readLatency", "slowPathLatency", "capacity"];
    const needed = neededFor({ ...equations, ...Object.fromEntries(shown.map((name) => [name, "0"])) }, [
      "wait",
    ]);
    return [...needed].flatMap((name) => {
      if (!(name in equations) || shown.includes(name)) return [];
      const { text, latex } = typeset(equations[name], this.symbols);
      return [
        { text: `${this.symbols[name].text} = ${text}`, latex: `${this.symbols[name].tex} = ${latex}` },
      ];
    });
  }
}

const RESOURCE_NAMES = {
  cpu: "CPU",
  worker: "worker",
  egress: "link",
  ingress: "incoming link",
  disk: "disk",
} as const;

const resourceName = ({ role, resource }: Limit): string =>
  `${role === "node" ? "the busiest node" : `the ${role}`}'s ${RESOURCE_NAMES[resource]}`;
