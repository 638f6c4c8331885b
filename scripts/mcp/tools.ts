/** Defines the MCP tools. Each tool turns its arguments into one command line. */
import { productIndex } from "../../lib/products/index.ts";
import type { Arguments } from "./gate.ts";
import { type Argument, argumentOfKind, type Signature } from "./schema.ts";

export interface Tool extends Signature {
  readonly description: string;
  /** Builds the command-line arguments from tool arguments that `admit` has checked. */
  words(given: Arguments): readonly string[];
}

const text = argumentOfKind("text");
const textOrNumber = argumentOfKind("textOrNumber");
const texts = argumentOfKind("texts");
const values = argumentOfKind("values");
const topic = argumentOfKind("topic");
const designs = argumentOfKind("designs");

const SYSTEM: Argument = {
  kind: "system",
  description: `a system's name, as list_systems gives it: raft; or a product: ${[...productIndex.keys()].join(", ")}`,
};
const SETTINGS = values('settings by name, with units: {"nodes": 5, "rtt": "10 ms", "rate": "2000/s"}');
const FAULTS = texts(
  'faults to inject: ["crash node=leader at=5s lasts=2s"]; one that loses requests needs the setting timeout',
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

export const TOOLS: Readonly<Record<string, Tool>> = {
  list_systems: {
    description: "Lists the distributed systems that can be simulated, all or those about a topic.",
    properties: { about: topic("a topic: consensus, lock, load balancer") },
    words: ({ about }) => (about === undefined ? ["protocols"] : describe(String(about))),
  },
  describe_system: {
    description:
      "Describes a system: source, guarantees, assumptions, what it leaves out, and all settings with defaults.",
    properties: { system: SYSTEM },
    required: ["system"],
    words: (given) => describe(String(given["system"])),
  },
  list_formulas: {
    description:
      "Lists closed-form performance models, all or those about a question, or describes one by its name.",
    properties: { about: text("a question or a name: how many servers, mm1") },
    words: ({ about }) => ["models", ...(about === undefined ? [] : [String(about)])],
  },
  evaluate_formula: {
    description: "Evaluates a closed-form model.",
    properties: {
      formula: text("a model's name, as list_formulas gives it: mm1"),
      inputs: values('inputs by name, with units: {"arrivalRate": "800 1/s", "serviceTime": "1 ms"}'),
    },
    required: ["formula", "inputs"],
    words: ({ formula, inputs }) => ["model", String(formula), ...pairs(inputs, "--set")],
  },
  simulate: {
    description:
      "Simulates a system message by message: latencies and throughput with 95% intervals, and the formula next to them.",
    properties: { system: SYSTEM, settings: SETTINGS, faults: FAULTS },
    required: ["system"],
    words: (given) => ["simulate", String(given["system"]), ...scenario(given)],
  },
  sweep: {
    description:
      "Simulates a system at every combination of some settings, and compares each point with its analytical model.",
    properties: {
      system: { kind: "systems", description: `${SYSTEM.description}; separate several with commas` },
      over: values('values by setting: {"nodes": "3,5,7", "rate": "log(100/s,20000/s,6)"}'),
      settings: SETTINGS,
      faults: FAULTS,
    },
    required: ["system", "over"],
    words: (given) => [
      "sweep",
      String(given["system"]),
      ...pairs(given["over"], "--over"),
      ...scenario(given),
    ],
  },
  day: {
    description:
      "Estimates the latencies, losses, and costs of a whole day. The setting schedule gives its load.",
    properties: {
      system: SYSTEM,
      survive: texts('machines that are down all day: ["1 server"]'),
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
      "Finds how many machines a target needs, also while some are down, and what they cost a month.",
    properties: {
      system: SYSTEM,
      find: texts('what to find, with its range: ["servers=1:200"]'),
      meet: texts('targets: ["clientLatency.p99 <= 100 ms"]'),
      survive: texts('failures to survive: ["1 server"]'),
      machine: textOrNumber("a rented machine, for the cost: aws/c7g.large@eu-central-1"),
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
      ...(given["machine"] === undefined ? [] : ["--machine", String(given["machine"])]),
      ...scenario(given),
    ],
  },
  compare: {
    description:
      "Says by how much two or more designs of a system differ, with an interval, on the same random numbers.",
    properties: {
      system: SYSTEM,
      designs: designs('["policy=random", "policy=d-choices"]'),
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
    description: "Ranks uncertain parameters of a system by how much each moves a measure.",
    properties: {
      system: SYSTEM,
      vary: values('ranges: {"rate": "±20%", "rtt": "±20%"}'),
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
  check: {
    description:
      "Searches random orders of messages, losses and crashes for violations of a protocol's guarantees.",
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
