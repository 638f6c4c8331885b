/** Builds a deployment from distributed traces, and checks it by simulating the traced load. */

import type { Chart } from "../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../charts/display-symbols.ts";
import { dotsFigure } from "../charts/figures/dots.ts";
import { checkKeys, checkNames, DomainError, show, UsageError } from "../core/errors.ts";
import { FILE_FORMATS } from "../core/file-format.ts";
import type { ServicesInput } from "../core/services/description.ts";
import { readGraph } from "../core/services/read-graph.ts";
import { quoted } from "../core/shell-word.ts";
import { columns, significant } from "../core/terminal-text.ts";
import { parseQuantity, type RateInput } from "../core/units.ts";
import type { Warning } from "../core/warning.ts";
import { warningOf } from "../core/warning-codes.ts";
import { hasExtension, percent } from "../core/words.ts";
import { saveFile } from "../files/output-folder.ts";
import { descriptionText } from "../input/traces/describe.ts";
import { type DeploymentFacts, readFacts } from "../input/traces/facts.ts";
import { readTraces, type TracedCall, type TracedDeployment } from "../input/traces/read-traces.ts";
import { warningSentences } from "../measure/diagnosis/warning-text.ts";
import type { JobOptions } from "../measure/planning/job-options.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { type ServiceCapacity, serviceCapacity, whyUnmodeled } from "../models/services/service-capacity.ts";
import { services } from "../protocols/services/describe-services.ts";
import { factsSince, withResultOrigin, withSource } from "../results/origin.ts";
import type { StudyRow } from "../results/row.ts";
import { checkSeed } from "../runs/seeds.ts";
import { endpointLatency } from "../simulation/deployment.ts";
import type { Interval } from "../statistics/interval.ts";
import { type StudyDefinition, study } from "../study/study.ts";
import { BaseResult, type Result } from "../views/common.ts";
import { type FigureWords, WORD_KEYS } from "../views/plots/figure-text.ts";
import { intervalText, signedPercent, TextTable, withTable } from "../views/tables/text-table.ts";
import { capacityCaveat } from "./capacity-caveat.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";
import { literal } from "./source.ts";
import { importWarnings, lastingWarnings, mismatchWarnings, modelWarnings } from "./trace-warnings.ts";

/** Options of `importTraces`. */
export interface TraceImportOptions extends Pick<JobOptions, "workers" | "signal"> {
  /** Each service's replicas and limits, or the path of a JSON file of them. By default, nothing is limited. */
  readonly facts?: string | DeploymentFacts;
  /**
   * The real request rate while the traces were recorded. Defaults to the rate of the traces, divided by the
   * sampling ratio that they state.
   */
  readonly rate?: RateInput;
  /** Seed of the simulation that checks the model. Defaults to 1. */
  readonly seed?: number;
}

/** An endpoint's traced and simulated latency, in seconds. A simulated value is null if it cannot be estimated. */
export interface ImportedEndpoint {
  readonly endpoint: string;
  readonly traces: number;
  readonly tracedMean: number;
  readonly tracedP99: number;
  readonly simulatedMean: Interval | null;
  readonly simulatedP99: Interval | null;
}

const WHERE = "importTraces";
/** The check simulates five runs of about this many spans each, within these numbers of requests. */
const CHECK = { runs: 5, spans: 80_000, least: 100, most: 5000 } as const;
const MAX_PLOTTED = 20;

type Findings = Pick<
  TraceImport,
  "formats" | "traces" | "spans" | "sampled" | "rate" | "calls" | "rows" | "model" | "warnings" | "facts"
>;

/** A deployment that was imported from traces, with its simulated and traced latencies. */
export class TraceImport extends BaseResult implements Result<ImportedEndpoint> {
  readonly formats: readonly string[];
  readonly traces: number;
  readonly spans: number;
  /** The fraction of the requests that was traced, according to the spans. It is 1 if they do not state it. */
  readonly sampled: number;
  /** Requests per second. */
  readonly rate: number;
  readonly calls: readonly TracedCall[];
  readonly rows: readonly ImportedEndpoint[];
  /** Utilization and capacity according to the layered queueing model. Null if services call each other in a cycle. */
  readonly model: ServiceCapacity | null;
  readonly warnings: readonly Warning[];
  /** A template of the facts, which marks guesses and has null for each limit that was not stated. */
  readonly facts: DeploymentFacts;
  readonly #description: ServicesInput;

  constructor(description: ServicesInput, found: Findings) {
    super();
    this.#description = description;
    this.formats = found.formats;
    this.traces = found.traces;
    this.spans = found.spans;
    this.sampled = found.sampled;
    this.rate = found.rate;
    this.calls = found.calls;
    this.rows = found.rows;
    this.model = found.model;
    this.warnings = found.warnings;
    this.facts = found.facts;
  }

  /** The deployment as plain JSON, which `services` accepts. */
  get description(): ServicesInput {
    return this.#description;
  }

  /** Returns the deployment as a scenario. Settings may be paths, such as `{ "stock.replicas": 2 }`. */
  scenario(settings: ScenarioSettings = {}, faults: readonly string[] = []): StudyDefinition<PointShape> {
    return scenario("services", { services: JSON.stringify(this.#description), ...settings }, faults);
  }

  /** Writes the description to a `.json` file, which commands and `scenario` accept as a system. Returns the path. */
  async save(path: string): Promise<string> {
    if (typeof path !== "string" || !hasExtension(path, ".json"))
      throw new UsageError(`${WHERE}: the description's path must end in .json, got ${show(path)}`);
    saveFile(path, descriptionText({ format: FILE_FORMATS.deployment, ...this.#description }));
    return path;
  }

  /** Returns a table of each endpoint's traced and simulated latency. */
  table(): TextTable {
    const ms = (seconds: number): string => significant(1000 * seconds, 3);
    const compared = (traced: number, simulated: Interval | null): string[] =>
      simulated === null
        ? [ms(traced), "", ""]
        : [
            ms(traced),
            intervalText(simulated, { unit: "ms", factor: 1e-3 }),
            traced > 0 ? signedPercent(simulated.mean / traced - 1) : "",
          ];
    const headings = [
      "traces",
      ...["mean", "p99"].flatMap((name) => [`traced ${name} [ms]`, "simulated [ms]", "error"]),
    ];
    return new TextTable(
      [{ heading: "endpoint", align: "left" }, ...headings.map((heading) => ({ heading }))],
      this.rows.map((row) => [
        row.endpoint,
        String(row.traces),
        ...compared(row.tracedMean, row.simulatedMean),
        ...compared(row.tracedP99, row.simulatedP99),
      ]),
      this.rows,
      warningSentences(this.warnings, Number.POSITIVE_INFINITY),
    );
  }

  /** Charts the traced and simulated mean latency of the most frequent endpoints. */
  plot(words: FigureWords = {}): Chart {
    checkNames("plot", "option", Object.getOwnPropertyNames(words), WORD_KEYS);
    const rows = this.rows.slice(0, MAX_PLOTTED);
    const simulated = rows.flatMap(({ simulatedMean: one }, x) =>
      one ? [{ x, y: one.mean, low: one.low, high: one.high }] : [],
    );
    const traced = rows.map(({ tracedMean: y }, x) => ({ x, y }));
    return dotsFigure({
      title: "Mean latency as traced and as simulated",
      ...words,
      name: "endpoint",
      names: rows.map(({ endpoint }) => endpoint),
      x: { name: "mean latency", dimension: "time" },
      series: [{ simulated, measured: traced, measuredName: "traced" }],
    });
  }

  /** Summarizes the traces, the call graph, and the capacity. */
  override toString(): string {
    const { traces, spans, sampled, formats, rate, calls, model } = this;
    const sampling = sampled < 1 ? `, of which ${significant(100 * sampled, 3)}% were sampled` : "";
    const graph = [...new Set(calls.map(({ from }) => from))].map((caller) => [
      `  ${caller} →`,
      calls
        .flatMap(({ from, to, perRequest }) => (from === caller ? `${to} ${significant(perRequest, 2)}` : []))
        .join(", "),
    ]);
    const limits = (model?.resources ?? []).map(({ resource, utilization }) => [
      `  ${resource}`,
      percent(utilization),
    ]);
    return [
      `${traces} ${traces === 1 ? "trace" : "traces"} with ${spans} spans (${formats.join(", ")}), at ${significant(rate, 3)} requests/s${sampling}`,
      ...(graph.length === 0 ? [] : ["", "call graph, with the calls per client request", ...columns(graph)]),
      ...(model?.bottleneck == null
        ? []
        : [
            "",
            "utilization",
            ...columns(limits),
            `capacity ${significant(model.capacity, 3)}/s, limited by the ${model.bottleneck}`,
            ...capacityCaveat(model, rate),
          ]),
    ].join("\n");
  }

  override [inspect.custom](): string {
    return withTable(String(this), this.table()).text;
  }

  override [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    const escaped = String(this).replaceAll("&", "&amp;").replaceAll("<", "&lt;");
    return {
      "text/html": `<pre>${escaped}</pre>${this.table().html()}`,
      "text/plain": this[inspect.custom](),
    };
  }
}

function rowsOf({ endpoints }: TracedDeployment, row: StudyRow | undefined): ImportedEndpoint[] {
  return endpoints.map(({ name, latencies }) => {
    const { quantiles, ...mean } = row?.measures[endpointLatency(name)] ?? { quantiles: undefined };
    return {
      endpoint: name,
      traces: latencies.length,
      tracedMean: latencies.reduce((sum, one) => sum + one, 0) / latencies.length,
      tracedP99: latencies[Math.ceil(0.99 * latencies.length) - 1],
      simulatedMean: quantiles === undefined ? null : (mean as Interval),
      simulatedP99: quantiles?.p99 ?? null,
    };
  });
}

const mixOf = ({ endpoints }: TracedDeployment): Record<string, number> =>
  Object.fromEntries(endpoints.map(({ name, fraction }) => [name, Number(fraction.toPrecision(4))]));

/** Returns the number of requests in each run of the check. */
const checkLength = ({ counts }: TracedDeployment): number =>
  Math.round(Math.min(CHECK.most, Math.max(CHECK.least, (CHECK.spans * counts.traces) / counts.spans)));

function commandOf(paths: readonly string[], { facts, rate, seed }: TraceImportOptions): string {
  if (typeof facts === "object") throw new UsageError("result: facts must be a file to appear in a command");
  const flags = Object.entries({ facts, rate: typeof rate === "number" ? `${rate}/s` : rate, seed }).flatMap(
    ([name, value]) => (value === undefined ? [] : [`--${name}`, String(value)]),
  );
  return `npx protolab import traces ${[...paths, ...flags].map(quoted).join(" ")}`;
}

/**
 * Builds a model of a deployment from traces in OTLP JSON, Jaeger JSON, Zipkin JSON, or Tempo's format. The
 * model replays whole traced requests, and keeps only their durations and the names of services and endpoints.
 *
 * @param traces files, which may be gzipped, or folders of them
 * @throws DataError if a file cannot be read or holds no whole traces
 * @example
 * (await importTraces("data/traces/shop.otlp.jsonl.gz", { facts: "data/traces/shop-facts.json" })).model?.bottleneck; // => "worker pool of stock"
 */
export async function importTraces(
  traces: string | readonly string[],
  options: TraceImportOptions = {},
): Promise<TraceImport> {
  const started = new Date();
  const paths = [traces].flat();
  if (paths.length === 0 || paths.some((path) => typeof path !== "string"))
    throw new UsageError(`${WHERE}: traces must be a path or a list of paths, got ${show(traces)}`);
  checkKeys(WHERE, "option", options, ["facts", "rate", "seed", "workers", "signal"]);
  const { facts = {}, rate: given, seed = 1, ...job } = options;
  checkSeed(seed);
  const stated = given === undefined ? undefined : parseQuantity(`${WHERE}: rate`, given, "rate");
  if (stated !== undefined && !(stated > 0))
    throw new DomainError(`${WHERE}: rate must be > 0/s, got ${show(given)}`);
  const where = typeof facts === "string" ? facts : WHERE;
  const source = { paths, skipped: typeof facts === "string" ? [facts] : [], signal: job.signal };
  const traced = await readTraces(where, source, readFacts(where, facts));
  const { counts } = traced;
  const rate = Number((stated ?? traced.rate ?? 1).toPrecision(6));
  const clients = { rate: `${rate}/s`, mix: mixOf(traced) };
  const graph = readGraph(where, { clients, ...traced.services });
  const system = services({ clients, ...traced.services });
  const unmodeled = whyUnmodeled(system);
  const model = unmodeled === null ? serviceCapacity(system, rate) : null;
  const lasting = lastingWarnings(traced, model, stated !== undefined);
  const described = (warnings: readonly string[]): ServicesInput => ({
    clients: warnings.length === 0 ? clients : { ...clients, warnings },
    ...traced.services,
  });
  const operations = checkLength(traced);
  const settings = {
    services: JSON.stringify(described(lasting)),
    seed,
    runs: CHECK.runs,
    operations,
    warmUp: Math.ceil(operations / 5),
  };
  const [row] = (await study(scenario("services", settings)).run({ ...job, seed, progress: false })).rows;
  job.signal?.throwIfAborted();
  const rows = rowsOf(traced, row);
  const mismatch = mismatchWarnings(rows);
  const own = [
    ...mismatch,
    ...importWarnings(traced, stated !== undefined),
    ...modelWarnings(graph, model, unmodeled),
  ].map((message): Warning => warningOf("trace-import", message));
  const result = new TraceImport(described([...lasting, ...mismatch]), {
    ...counts,
    formats: traced.formats,
    sampled: traced.sampled,
    rate,
    calls: traced.calls,
    rows,
    model,
    warnings: [...row.warnings, ...own],
    facts: traced.template,
  });
  const { workers: _, signal: __, ...shown } = options;
  withSource(result, {
    command: () => commandOf(paths, options),
    script: () =>
      `import { importTraces } from "protolab";\n\nconsole.log(await importTraces(${literal(traces)}, ${literal(shown)}));\n`,
  });
  return withResultOrigin(result, {
    name: "import",
    facts: factsSince(started, { ...job, seed }),
    cases: [],
    inputs: { paths, ...shown },
  });
}
