/** The sliders as a notebook: a study of ten lines in cells, to be changed and run. */
import type { Cell, Notebook } from "../notebook/notebook-file.ts";
import {
  crashedNodes,
  DISK_SCV,
  type ExploreState,
  healthChecks,
  type Knob,
  measureOf,
  placement,
  REGIONS_TABLE,
  TOLERANCE,
} from "./explore-table.ts";
import type { CrashRun } from "./messages.ts";
import { stormRun } from "./storm.ts";

/** Parameters as a cell declares them: whole numbers as they are, all else as text with its unit. */
function parameters({ system, values, seed, crash }: ExploreState): string {
  // What is chosen stands in the code, and so do the nodes of each region.
  const left = [
    "place",
    "policy",
    "spread",
    "shows",
    ...(values["place"] === undefined || placement(values) === null ? [] : ["nodes"]),
  ];
  const line = ({ name, whole }: Knob): string =>
    `let ${name} = ${whole ? values[name] : JSON.stringify(values[name])};`;
  const lines = [...system.knobs.filter(({ name }) => !left.includes(name)).map(line), `let seed = ${seed};`];
  return [...lines, ...(crash === null ? [] : [`let crash = ${JSON.stringify(crash)};`])].join("\n");
}

/** The names that a notebook imports and the code that it runs. */
interface Code {
  readonly names: readonly string[];
  readonly system: string;
  readonly load: string;
  readonly compare: string;
}

function codeOf({ system: { builder, model }, values }: ExploreState): Code {
  const tolerance = `tolerance: ${TOLERANCE}`;
  if (builder === "station")
    return {
      names: [builder, "models", "network", "study", "workload"],
      system: "network: network.lan({ nodes: 1, rtt: 0 }), servers, serviceTime: service",
      load: "workload.poisson(rate)",
      compare: `.compareWith(models.${model}, {
    ${tolerance},
    map: { commitLatency: "responseTime" },
    inputs: ({ rate }) => ({ arrivalRate: rate, serviceTime: service, servers }),
  })`,
    };
  if (builder === "balancer")
    return {
      names: ["balancer", "models", "network", "study", "workload"],
      system: `
  network: network.lan({ nodes: servers + 1, rtt: 0 }),
  serviceTime: service,
  serviceScv: ${values["spread"]},
  policy: ${JSON.stringify(values["policy"])},
`,
      load: "workload.poisson(rate)",
      compare: `.compareWith(models.${model}, { ${tolerance}${values["shows"] === "p99" ? ', map: { "commitLatency.p99": "commitLatencyQuantile" }' : ""} })`,
    };
  const place = placement(values);
  const placed = Object.entries(place ?? {}).map(([region, nodes]) => `${JSON.stringify(region)}: ${nodes}`);
  const network =
    place === null
      ? "network.lan({ nodes, rtt, bandwidth })"
      : `network.fromRttMatrix("${REGIONS_TABLE}", {
    place: { ${placed.join(", ")} },
    within: rtt,
    bandwidth,
  })`;
  return {
    names: ["cpu", "disk", "lognormal", "models", "network", builder, "study", "workload"],
    system: `
  network: ${network},
  cpu: cpu({ receive }),
  disk: disk.fsync(lognormal({ mean: fsync, scv: ${DISK_SCV} })),
`,
    load: "workload.poisson(rate, { payload })",
    compare: `.compareWith(models.${model}, { ${tolerance} })`,
  };
}

/** What a notebook's study is made of; a test computes it and holds it against the page's. */
export function studyCode(state: ExploreState, rates: readonly number[]): string {
  const { system, load, compare } = codeOf(state);
  const { builder, question } = state.system;
  const measure = state.values["shows"] === "p99" ? "commitLatency.p99" : "commitLatency";
  const precise = measure === "commitLatency" ? "" : `, measure: "${measure}"`;
  const given = system.startsWith("\n") ? `{${system}}` : `{ ${system} }`;
  return `const system = ${builder}(${given});
const result = await study({
  title: ${JSON.stringify(question)},
  system,
  workload: ({ rate }) => ${load},
})
  .sweep({ rate: [${rates.join(", ")}] })
  ${compare}
  .run({ seed, precision: ${TOLERANCE / 2}${precise} });
result.table({ measures: ["${measure}"] })`;
}

/** Parts of the time of which each shows its slowest operation. */
const PARTS = 60;
const RUN_NAMES = ["fault", "protocolNamed", "simulateRun"];

/** One run with the first nodes down for a while, and the slowest operations over time. */
export function crashCode(state: ExploreState, { seconds, rate, lasts, retry }: CrashRun): string {
  const checks = Object.entries(healthChecks(state.values)).map(([name, value]) => `${name}: ${value}`);
  const settings = checks.length === 0 ? "" : `settings: { ...system.settings, ${checks.join(", ")} }, `;
  const payload = state.values["payload"] === undefined ? "" : "payload, ";
  const patience = retry === null ? "" : `, retry: ${retry}`;
  return `const crashes = [${crashedNodes(state).join(", ")}].map((node) => fault.crash({ node, at: crash, lasts: ${lasts} }));
const broken = { ...system, ${settings}faults: crashes };
const asked = workload.poisson(${rate}, { ${payload}timeout: ${seconds}${patience} });
const options = { seed, operations: ${Math.ceil(rate * seconds)}, history: "keep" } as const;
const { history, faults } = simulateRun(protocolNamed(system.protocol), broken, asked, options);
const slowest = Array.from({ length: ${PARTS} }, (_, part) => {
  const begun = history.filter((one) => Math.floor((one.invoked / ${seconds}) * ${PARTS}) === part);
  const latencies = begun.map((one) => one.completed - one.invoked).filter(Number.isFinite);
  return { x: ((part + 0.5) * ${seconds}) / ${PARTS}, y: Math.max(0, ...latencies) };
}).filter(({ y }) => y > 0);
seriesFigure({
  title: "The slowest operations around a crash",
  x: { name: "time", dimension: "time" },
  y: { name: "client latency", dimension: "time", scale: "log" },
  series: [{ simulated: slowest }],
  knees: faults.spans.slice(0, 1).map(({ from }) => ({ x: from, label: "crash" })),
})`;
}

/** One run in which all servers stop for a moment, and when clients were served as before. */
export function stormCode(state: ExploreState): string {
  const { settings, at, lasts, rate, operations } = stormRun(state);
  const retrying = Object.entries(settings).map(([name, value]) => `${name}: ${value}`);
  return `const stops = Array.from({ length: servers }, (_, i) => fault.pause({ node: i + 1, at: ${at}, lasts: ${lasts} }));
const stopped = { ...system, settings: { ...system.settings, ${retrying.join(", ")} }, faults: stops };
const { own } = simulateRun(protocolNamed(system.protocol), stopped, workload.poisson(${rate}), {
  seed,
  operations: ${operations},
  moments: ["recoveredAfterPause"],
});
// Seconds until clients were served as before; Infinity: not in this run.
own["recoveredAfterPause"]`;
}

/** A notebook for this kernel. */
export const newNotebook = (cells: readonly Cell[]): Notebook => ({
  nbformat: 4,
  nbformat_minor: 5,
  metadata: {
    kernelspec: { display_name: "Protolab (TypeScript)", language: "typescript", name: "protolab" },
    language_info: { file_extension: ".ts", mimetype: "text/typescript", name: "typescript" },
  },
  cells,
});

/**
 * @param rates where the page has simulated, in operations a second
 * @param crash the run around a crash that the page shows, if any
 */
export function exploredNotebook(
  state: ExploreState,
  rates: readonly number[],
  crash: CrashRun | null = null,
): Notebook {
  const { question } = state.system;
  const measure = measureOf(state);
  const text = (id: string, source: string): Cell => ({ cell_type: "markdown", id, metadata: {}, source });
  const code = (id: string, source: string, tags?: readonly string[]): Cell => ({
    cell_type: "code",
    id,
    metadata: tags === undefined ? {} : { tags },
    source,
    execution_count: null,
    outputs: [],
  });
  const names = [
    ...codeOf(state).names,
    ...(crash === null && state.storm === null ? [] : RUN_NAMES),
    ...(crash === null ? [] : ["seriesFigure"]),
  ];
  names.sort((a, b) => (a.toLowerCase() < b.toLowerCase() ? -1 : 1));
  const crashed =
    crash === null
      ? []
      : [text("what-if", "## What if a node crashes?"), code("crash", crashCode(state, crash))];
  const stormed =
    state.storm === null
      ? []
      : [text("what-if-all", "## What if all servers stop for a moment?"), code("storm", stormCode(state))];
  return newNotebook([
    text(
      "question",
      `# ${question}\n\n**Answer.** Run all cells: the table says what was simulated, what the formula says, and whether they agree.`,
    ),
    code("import", `import { ${names.join(", ")} } from "protolab";`),
    code("parameters", parameters(crash === null ? { ...state, crash } : state), ["parameters"]),
    code("study", studyCode(state, rates)),
    code(
      "picture",
      `result.plot({ x: "rate",${state.values["shows"] === "p99" ? ' quantiles: ["p99"],' : ""} title: ${JSON.stringify(`The ${measure} over the rate`)} })`,
    ),
    ...crashed,
    ...stormed,
  ]);
}
