/** Defines the MCP tools. Each tool turns its arguments into one command line. */
import { lstatSync } from "node:fs";
import { resolve } from "node:path";
import { DataError, show, UsageError } from "../../../lib/core/errors.ts";
import { productIndex } from "../../../lib/products/index.ts";
import type { Arguments } from "./gate.ts";
import { type Argument, argumentOfKind, type Signature } from "./schema.ts";

export interface Tool extends Signature {
  readonly description: string;
  /** Builds the command-line arguments from tool arguments that `admit` has checked. */
  words(given: Arguments, folder?: string): readonly string[];
}

const text = argumentOfKind("text");
const textOrNumber = argumentOfKind("textOrNumber");
const texts = argumentOfKind("texts");
const values = argumentOfKind("values");
const topic = argumentOfKind("topic");
const designs = argumentOfKind("designs");

const SYSTEM: Argument = {
  kind: "system",
  description: `a system name from list_systems, such as raft, the path of a .json file of services, or a product: ${[...productIndex.keys()].join(", ")}`,
};
const SETTINGS = values(
  'settings by name, with units, such as {"nodes": 5, "rtt": "10 ms", "rate": "2000/s"}',
);
const FAULTS = texts(
  'faults to inject, such as ["crash node=leader at=5s lasts=2s"]; if a fault can lose requests, also set timeout',
);

const pairs = (given: unknown, flag: string): string[] =>
  Object.entries((given ?? {}) as Arguments).flatMap(([name, value]) => [flag, `${name}=${value}`]);
const listed = (given: unknown, flag: string): string[] =>
  ((given ?? []) as readonly string[]).flatMap((value) => [flag, value]);
/**
 * Builds the fault and setting flags. The seed defaults to 1, so that the returned command reproduces the
 * result.
 */
const scenario = ({ faults, settings }: Arguments): string[] => [
  ...listed(faults, "--fault"),
  ...pairs({ seed: 1, ...(settings as Arguments) }, "--set"),
];
const describe = (name: string): string[] => [productIndex.has(name) ? "products" : "protocols", name];

/** Returns a path in the user's folder that no file has yet. */
function newDescription(folder: string | undefined, given: string): string {
  if (folder === undefined)
    throw new UsageError(
      "import_traces: there is no folder for the model; the user must start the server with --folder",
    );
  const name = given.replace(/\.json$/, "");
  if (!/^\w[\w-]{0,99}$/.test(name))
    throw new DataError(`import_traces: name must contain only letters, digits, - and _, got ${show(given)}`);
  for (let number = 1; ; number++) {
    const path = resolve(folder, `${name}${number === 1 ? "" : `-${number}`}.json`);
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return path;
  }
}

export const TOOLS: Readonly<Record<string, Tool>> = {
  list_systems: {
    description: "Lists the distributed systems that can be simulated, optionally filtered by topic.",
    properties: { about: topic("a topic, such as consensus, lock, or load balancer") },
    words: ({ about }) => (about === undefined ? ["protocols"] : describe(String(about))),
  },
  describe_system: {
    description:
      "Describes a system: its source, guarantees, assumptions, omissions, and all settings with their defaults.",
    properties: { system: SYSTEM },
    required: ["system"],
    words: (given) => describe(String(given["system"])),
  },
  list_formulas: {
    description:
      "Lists the analytical performance models, optionally filtered by a question, or describes one model by name.",
    properties: { about: text('a question such as "how many servers", or a model name such as mm1') },
    words: ({ about }) => ["models", ...(about === undefined ? [] : [String(about)])],
  },
  evaluate_formula: {
    description: "Evaluates an analytical model.",
    properties: {
      formula: text("a model name from list_formulas, such as mm1"),
      inputs: values('inputs by name, with units, such as {"arrivalRate": "800/s", "serviceTime": "1 ms"}'),
    },
    required: ["formula", "inputs"],
    words: ({ formula, inputs }) => ["model", String(formula), ...pairs(inputs, "--set")],
  },
  simulate: {
    description:
      "Simulates a system message by message. Returns latency and throughput with 95% confidence intervals, and the analytical model's prediction.",
    properties: { system: SYSTEM, settings: SETTINGS, faults: FAULTS },
    required: ["system"],
    words: (given) => ["simulate", String(given["system"]), ...scenario(given)],
  },
  sweep: {
    description:
      "Simulates a system at every combination of the given setting values, and compares each point with its analytical model.",
    properties: {
      system: { kind: "systems", description: `${SYSTEM.description}; separate several with commas` },
      over: values(
        'values to sweep for each setting, such as {"nodes": "3,5,7", "rate": "log(100/s,20000/s,6)"}',
      ),
      designs: designs(
        'contenders with their own settings, such as ["Leases: reads=lease", "EPaxos: epaxos"]; system is then the system of those that name none',
      ),
      formula: text(
        'replaces the default model: a name from list_formulas, or an equation over settings, such as "commitLatency = rtt + fsync"',
      ),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "over"],
    words: (given) => [
      "sweep",
      String(given["system"]),
      ...listed(given["designs"], "--design"),
      ...pairs(given["over"], "--over"),
      ...(given["formula"] === undefined ? [] : ["--model", String(given["formula"])]),
      ...scenario(given),
    ],
  },
  import_traces: {
    description:
      'Builds a model of microservices from OpenTelemetry, Jaeger, Zipkin, or Tempo traces, and saves it in the user\'s folder. The other tools take its path as the system, with settings such as {"stock.replicas": 2}.',
    properties: {
      traces: texts("paths of trace files, which may be gzipped, or of folders"),
      facts: text(
        "path of a JSON file of each service's replicas and limits; without it, a template is written",
      ),
      rate: text("the real request rate, such as 180/s, if the traces are a sample"),
      name: text("name of the model's file, such as shop"),
    },
    required: ["traces", "name"],
    words: ({ traces, facts, rate, name }, folder) => [
      "import",
      "traces",
      ...(traces as readonly string[]),
      ...(facts === undefined ? [] : ["--facts", String(facts)]),
      ...(rate === undefined ? [] : ["--rate", String(rate)]),
      "--out",
      newDescription(folder, String(name)),
    ],
  },
  day: {
    description:
      "Estimates latency, failed requests, and cost over a full day of traffic. The schedule setting defines the load.",
    properties: {
      system: SYSTEM,
      survive: texts('machines that are down all day, such as ["1 server"]'),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "settings"],
    words: (given) => [
      "day",
      String(given["system"]),
      ...listed(given["survive"], "--survive"),
      ...scenario(given),
    ],
  },
  size: {
    description:
      "Finds the fewest machines that meet the targets, optionally while some are down, and their monthly cost.",
    properties: {
      system: SYSTEM,
      find: texts('settings to minimize, with their ranges, such as ["servers=1:200"]'),
      meet: texts('targets to meet, such as ["clientLatency.p99 <= 100 ms"]'),
      survive: texts('failures to survive, such as ["1 server"]'),
      machine: textOrNumber("machine type for the cost estimate, such as aws/c7g.large@eu-central-1"),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "find", "meet"],
    words: (given) => [
      "size",
      String(given["system"]),
      ...listed(given["find"], "--find"),
      ...listed(given["meet"], "--meet"),
      ...listed(given["survive"], "--survive"),
      ...(given["machine"] === undefined ? [] : ["--set", `price=${given["machine"]}`]),
      ...scenario(given),
    ],
  },
  compare: {
    description:
      "Compares two or more designs of a system using common random numbers, and returns the differences with confidence intervals.",
    properties: {
      system: SYSTEM,
      designs: designs('settings of each design, such as ["policy=random", "policy=d-choices"]'),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "designs"],
    words: (given) => [
      "difference",
      String(given["system"]),
      ...listed(given["designs"], "--design"),
      ...scenario(given),
    ],
  },
  what_matters_most: {
    description: "Ranks a system's uncertain settings by their effect on a metric.",
    properties: {
      system: SYSTEM,
      vary: values('range of each uncertain setting, such as {"rate": "±20%", "rtt": "±20%"}'),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "vary"],
    words: (given) => [
      "sensitivity",
      String(given["system"]),
      ...pairs(given["vary"], "--vary"),
      ...scenario(given),
    ],
  },
  derive: {
    description:
      "Derives formulas for a protocol's latency, load, and capacity from simulations, and validates them on unseen points.",
    properties: { system: SYSTEM, settings: SETTINGS },
    required: ["system"],
    words: (given) => ["derive", String(given["system"]), ...scenario(given)],
  },
  where_model_holds: {
    description:
      "Finds where an analytical model agrees with the simulation, and the latency component that it misses elsewhere.",
    properties: {
      system: SYSTEM,
      over: values(
        'ranges of one or two settings, such as {"payload": "1KiB:1MiB"}; {"rate": "auto"} searches up to capacity',
      ),
      formula: text("a model name from list_formulas; defaults to the model that simulate uses"),
      tolerance: textOrNumber("largest relative error that counts as agreement; defaults to 0.05"),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "over"],
    words: (given) => [
      "holds",
      String(given["system"]),
      ...pairs(given["over"], "--over"),
      ...(given["formula"] === undefined ? [] : ["--model", String(given["formula"])]),
      ...(given["tolerance"] === undefined ? [] : ["--tolerance", String(given["tolerance"])]),
      ...scenario(given),
    ],
  },
  crossover: {
    description:
      "Solves the analytical models of two systems for the value at which one overtakes the other, and confirms it by simulation.",
    properties: {
      system: { kind: "systems", description: "two systems from list_systems, separated by a comma" },
      over: values('the range of one setting, such as {"payload": "1KiB:1MiB"}'),
      metric: text("such as capacity, utilization, or clientLatency.p99; defaults to clientLatency"),
      better: text("lower or higher, for a metric without a direction of its own"),
      formulas: values(
        'model names by system, such as {"raft": "rttPlusFsync"}; defaults to those of simulate',
      ),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "over"],
    words: ({ metric, better, ...given }) => [
      "crossover",
      ...String(given["system"]).split(","),
      ...pairs(given["over"], "--over"),
      ...pairs(given["formulas"], "--model"),
      ...(better === undefined ? [] : ["--better", String(better)]),
      ...(metric === undefined
        ? []
        : metric === "capacity"
          ? ["--capacity"]
          : ["--set", `measure=${metric}`]),
      ...scenario(given),
    ],
  },
  best: {
    description:
      "Finds the best value of a setting, such as the number of relay groups, from a derived or written formula, and confirms it by simulation.",
    properties: {
      system: SYSTEM,
      find: texts(
        'one setting, with a range unless it is a count, such as ["groups"] or ["batchDelay=0ms:5ms"]',
      ),
      over: values('values to sweep for other settings, such as {"nodes": "9,17"}'),
      metric: text("such as commitLatency or utilization(role=leader); defaults to capacity"),
      better: text("lower or higher, for a metric without a direction of its own"),
      formula: text("a name from list_formulas, or equations over settings; defaults to a derived formula"),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "find"],
    words: ({ metric, better, formula, ...given }) => [
      "best",
      String(given["system"]),
      ...listed(given["find"], "--find"),
      ...pairs(given["over"], "--over"),
      ...(formula === undefined ? [] : ["--model", String(formula)]),
      ...(better === undefined ? [] : ["--better", String(better)]),
      ...(metric === undefined ? [] : ["--set", `measure=${metric}`]),
      ...scenario(given),
    ],
  },
  check: {
    description:
      "Fuzzes a protocol with random message orders, message loss, and crashes to find violations of its guarantees.",
    properties: { system: SYSTEM, settings: values("settings by name") },
    required: ["system"],
    words: ({ system, settings = {} }) => [
      "check",
      String(system),
      "--walks",
      "20000",
      "--schedules",
      "100",
      ...pairs(settings as Arguments, "--set"),
    ],
  },
};
