/** The result of `derive`: formulas, a model, the validation, and a diagram that explains the latency. */

import type { Chart } from "../../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { comparisonFigure } from "../../charts/figures/comparison.ts";
import { type SpaceTimeDiagram, spaceTime } from "../../charts/space-time/space-time.ts";
import { checkNames, DomainError, show, UsageError } from "../../core/errors.ts";
import type { TraceMessage } from "../../core/trace.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { ROUND_TRIP_SYMBOL } from "../../derive/algebra/notation.ts";
import { isZero } from "../../derive/algebra/terms.ts";
import { criticalPath } from "../../derive/print/critical-path.ts";
import type { DerivedDefinition } from "../../derive/print/definition.ts";
import {
  type Formula,
  FormulaWriter,
  type LoadFormulas,
  meaningAt,
  type PathFormula,
} from "../../derive/print/formulas.ts";
import { itemListOf } from "../../derive/print/listing.ts";
import { modelFile } from "../../derive/print/model-file.ts";
import { ALONE, mixesReads } from "../../derive/terms/limits.ts";
import { REPLY } from "../../derive/trace/ledger.ts";
import { paperName } from "../../derive/trace/roles.ts";
import { type GeneralForms, ownValues } from "../../derive/waits/general-forms.ts";
import type { CheckedPoint } from "../../derive/waits/validation.ts";
import type { ItemList, Written } from "../../formula/item-list.ts";
import type { AnyModel } from "../../formula/model-types.ts";
import type { Interval } from "../../statistics/interval.ts";
import { verdict } from "../../statistics/verdict.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import { saveTable } from "../../views/export/save-table.ts";
import { type FigureWords, WORD_KEYS } from "../../views/plots/figure-text.ts";
import { quantityInterval, TextTable } from "../../views/tables/text-table.ts";
import { latencyFormula, markdownOf, summaryOf } from "./derivation-text.ts";
import type { Geography } from "./sites.ts";
import { percent, type Validation } from "./summary.ts";

/** The formula's values at the user's settings, in SI units. */
export interface OperatingPoint {
  /** Mean commit latency. Null if the rate reaches the capacity, or if the clients are closed-loop. */
  readonly commitLatency: number | null;
  /** Highest sustainable request rate. Null if nothing limits it, or with the warning `unknown-capacity`. */
  readonly capacity: number | null;
  readonly rate: number | null;
  readonly utilization: number | null;
  /** Mean commit latency in a simulation of the user's own system, with everything that the formula ignores. */
  readonly simulated: Interval | null;
  /** (simulated − formula)/formula. */
  readonly error: number | null;
}

/** The latency formulas. `text` and `latex` hold the mean commit latency, including the wait W. */
export interface DerivedLatency extends Formula {
  /** The idle latency of a write or, if the protocol does not distinguish them, of any request. */
  readonly write: PathFormula;
  readonly read: PathFormula | null;
  /** The idle latency of the slower of two simultaneous writes to one key at different nodes. */
  readonly slowPath: PathFormula | null;
  /** The equation of W, followed by those of its symbols. */
  readonly wait: readonly Written[];
}

/** The work per request. */
export interface DerivedLoad {
  readonly write: LoadFormulas;
  readonly read: LoadFormulas | null;
  /** The work per write at saturation, if batching makes it lower than that of a lone write. */
  readonly batched: LoadFormulas | null;
  /** The smallest cluster for which the formulas hold, if a smaller one lacks a role or a step. */
  readonly fromNodes: number | null;
}

export interface DerivationParts {
  readonly forms: GeneralForms;
  readonly definition: DerivedDefinition;
  readonly model: AnyModel;
  readonly validation: Validation;
  readonly at: OperatingPoint;
  readonly geography?: Geography;
  readonly warnings: readonly Warning[];
  readonly seed: number;
}

/** Options of a derivation's `diagram`. */
export interface PathDiagramOptions {
  /** The kind of request to follow. Defaults to a write. */
  readonly of?: "write" | "read";
  readonly width?: number;
}

/** Whether a message passes between a node and a client on the same machine. */
const isInstant = ({ sent, arrived }: TraceMessage): boolean => sent === arrived;

/** A model that was derived from simulations of a protocol. `String(result)` gives a summary. */
export class Derivation extends BaseResult implements Result<CheckedPoint> {
  /** Name of the protocol. */
  readonly protocol: string;
  readonly title: string;
  /** What the formulas call a request: "write", or "request" if the protocol's reads are not a separate kind. */
  readonly request: string;
  readonly latency: DerivedLatency;
  /** The latency for any geography. Null if delays are equal and constant, or if requests wait for timers. */
  readonly geography: Geography | null;
  readonly load: DerivedLoad;
  /** The steps of a request and the work of each role, which the formulas add up. Null if requests wait for timers. */
  readonly items: ItemList | null;
  readonly capacity: Formula & { readonly bottleneck: string };
  /** The symbols that appear in the model, with their meanings. */
  readonly symbols: readonly {
    readonly name: string;
    readonly text: string;
    readonly latex: string;
    readonly meaning: string;
  }[];
  readonly validation: Validation;
  readonly at: OperatingPoint;
  readonly warnings: readonly Warning[];
  readonly seed: number;
  readonly #parts: DerivationParts;

  constructor(parts: DerivationParts) {
    super();
    const { forms, definition } = parts;
    const { structure, packets } = forms.basis;
    const { write, read, slow } = structure;
    const writer = new FormulaWriter(forms);
    this.#parts = parts;
    this.protocol = structure.screened.subject.protocol.name;
    this.title = structure.screened.subject.title;
    this.request = read === null ? "request" : "write";
    const paths = {
      write: writer.paths(write),
      read: read && writer.paths(read),
      slowPath: slow && writer.paths(write, [slow]),
    };
    this.latency = { ...latencyFormula(paths, mixesReads(structure)), ...paths, wait: writer.wait() };
    const least = Number(definition.inputs["nodes"]?.min);
    this.load = {
      write: writer.load(ALONE(write)),
      fromNodes: structure.others?.some(({ nodes }) => nodes < least) ? least : null,
      read: read && writer.load(ALONE(read)),
      batched: write.alone === null || write.alone === write.saturated ? null : writer.load(write.saturated),
    };
    this.capacity = writer.capacity();
    this.items = itemListOf(structure, (term) => writer.formula(packets.alone(term)));
    const values = ownValues(forms);
    const names = Object.keys({ ...definition.inputs, ...definition.between, ...definition.outputs });
    this.symbols = names.map((name) => {
      const one = name === "delay" ? ROUND_TRIP_SYMBOL : forms.symbols[name];
      return {
        name,
        text: one.text,
        latex: one.tex,
        meaning:
          name in definition.inputs || name in packets.system ? meaningAt(name, one, values) : one.meaning,
      };
    });
    this.validation = parts.validation;
    this.geography = parts.geography ?? null;
    this.at = parts.at;
    this.warnings = parts.warnings;
    this.seed = parts.seed;
  }

  /** The derived model, for `compareWith`, `displayModel`, and direct evaluation. */
  get model(): AnyModel {
    return this.#parts.model;
  }

  /** One row per unseen point of the validation. */
  get rows(): readonly CheckedPoint[] {
    return this.validation.points;
  }

  override get assumptions(): readonly string[] {
    const { assumes, scope } = this.#parts.definition;
    const { cpuPerByte: _, ...fixed } = scope.fixed ?? {};
    const settings = Object.entries(fixed).map(([name, value]) => `${name}=${value}`);
    return [
      ...assumes.slice(0, -1),
      `The formulas hold for ${settings.join(", ")}, and the protocol's other settings as given.`,
      ...super.assumptions,
    ];
  }

  /** Returns the source of a TypeScript module that defines the model with `defineModel`. */
  source(): string {
    return modelFile(this.#parts.definition);
  }

  /**
   * Writes `source()` to a file, and returns the path.
   *
   * @throws UsageError unless the file is a TypeScript or JavaScript module; DataError if it cannot be written
   */
  async save(file: string): Promise<string> {
    checkModelFile("derive: file", file);
    return saveTable(file, this.source().trimEnd());
  }

  /**
   * Draws one request at the operating point, with each step of its critical path labeled with its term.
   *
   * @throws DomainError for a read if the protocol has no separate reads
   */
  diagram(options: PathDiagramOptions = {}): SpaceTimeDiagram {
    checkNames("diagram", "option", Object.keys(options), ["of", "width"]);
    const { of = "write", ...size } = options;
    checkNames("diagram", "kind of request", [of], ["write", "read"]);
    const { forms } = this.#parts;
    const { structure, packets } = forms.basis;
    if (of === "read" && structure.read === null)
      throw new DomainError(
        `diagram: ${this.protocol} has no separate formula for reads, so there is none to draw`,
      );
    const reads = of === "read" ? 1 : structure.read === null ? structure.screened.subject.at.reads : 0;
    const { trace, steps } = criticalPath(structure, reads);
    const writer = new FormulaWriter(forms);
    const labeled = steps.filter(({ term, waits }) => waits || !isZero(term));
    const terms = labeled.map(({ term, waits }) =>
      [
        ...(waits ? ["wait for a timer"] : []),
        ...(isZero(term) ? [] : [writer.formula(packets.alone(term)).text]),
      ].join(" + "),
    );
    const marks = labeled.map(({ message, hop }, i) => {
      const { from, to, sent, arrived } = trace.messages[message];
      const isAtServer = hop.kind === REPLY && !hop.isOfClient;
      const place = isAtServer ? { process: from, time: sent } : { process: to, time: arrived as number };
      return { ...place, kind: "step" as const, label: `${i + 1}: ${terms[i]}` };
    });
    const nameOf = (role: string): string => paperName(structure.screened.subject.protocol, role);
    const note = labeled
      .map(({ hop }, i) => `${i + 1}. ${nameOf(hop.from)} → ${nameOf(hop.to)}, ${hop.kind}: ${terms[i]}`)
      .join("; ");
    return spaceTime(
      {
        ...trace,
        marks,
        quorumEdges: [...new Set(steps.map(({ message }) => message))].filter(
          (one) => !isInstant(trace.messages[one]),
        ),
        highlight: "on the critical path",
      },
      {
        title: `${this.title}: the critical path of one ${of === "read" ? of : this.request}`,
        subtitle: "Each label is the time since the previous step",
        note,
        ...size,
      },
    );
  }

  /** Returns the validation: the formula against the simulation at every unseen point. */
  table(): TextTable {
    const time = (seconds: number): string => formatQuantity(seconds, "time");
    const cells = this.rows.map(({ inputs, utilization, predicted, simulated, error }) => [
      String(inputs["nodes"]),
      time(inputs["delay"]),
      inputs["fsync"] > 0 ? time(inputs["fsync"]) : "none",
      formatQuantity(inputs["bandwidth"], "bandwidth"),
      percent(utilization),
      time(predicted),
      simulated === null ? "failed" : quantityInterval(simulated, "time"),
      error === null ? "" : `${error > 0 ? "+" : ""}${(100 * error).toFixed(1)}%`,
    ]);
    const headings = [
      "nodes",
      "one-way delay",
      "fsync",
      "bandwidth",
      "utilization",
      "formula",
      "simulated",
      "error",
    ];
    const notes = [
      this.validation.text,
      "The CPU times and the payload differ from point to point too. Intervals are 95% confidence intervals.",
    ];
    return new TextTable(
      headings.map((heading) => ({ heading })),
      cells,
      this.rows,
      notes,
    );
  }

  /** Charts the simulated against the predicted latency at the unseen points. */
  plot(words: FigureWords = {}): Chart {
    checkNames("plot", "option", Object.getOwnPropertyNames(words), WORD_KEYS);
    const { tolerance, within, total } = this.validation;
    const points = this.rows.flatMap(({ inputs, utilization, predicted, simulated }) =>
      simulated === null
        ? []
        : [
            {
              label: `n = ${inputs["nodes"]}, ${percent(utilization)} utilization`,
              simulated: simulated.mean,
              low: simulated.low,
              high: simulated.high,
              predicted,
              verdict: verdict(simulated, predicted, tolerance),
            },
          ],
    );
    return comparisonFigure({
      title: `${this.title}: the derived formula is within ${percent(tolerance)} at ${within} of ${total} unseen points`,
      ...words,
      quantity: { name: "mean commit latency", dimension: "time" },
      points,
      tolerance,
    });
  }

  /** Returns the summary. With `verbose`, it also has the other paths, and the work of every role. */
  override toString({ verbose = false }: { readonly verbose?: boolean } = {}): string {
    return summaryOf(this, verbose);
  }

  override [inspect.custom](): string {
    return this.toString();
  }

  override [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    return { "text/markdown": markdownOf(this), "text/plain": this.toString() };
  }
}

/** @throws UsageError unless the file name is that of a TypeScript or JavaScript module */
export function checkModelFile(where: string, file: string): void {
  if (!/\.m?[jt]s$/.test(file))
    throw new UsageError(`${where} must end with .ts, .mts, .js, or .mjs, got ${show(file)}`);
}
