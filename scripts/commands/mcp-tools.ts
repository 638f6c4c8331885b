/** Defines the MCP tools. Each tool turns its arguments into one command line. */
import { type Argument, type Arguments, argumentOfKind } from "./mcp-gate.ts";

export interface Tool {
  readonly description: string;
  readonly properties: Readonly<Record<string, Argument>>;
  readonly required?: readonly string[];
  /** Builds the words after `protolab` from arguments that have passed the gate. */
  words(given: Arguments): readonly string[];
}

const text = argumentOfKind("text");
const texts = argumentOfKind("texts");
const values = argumentOfKind("values");
const topic = argumentOfKind("topic");
const designs = argumentOfKind("designs");

const SYSTEM: Argument = { kind: "system", description: "a system's name, as list_systems gives it: raft" };
const SETTINGS = values('settings by name, with units: {"nodes": 5, "rtt": "10 ms", "rate": "2000/s"}');

const pairs = (given: unknown, flag: string): string[] =>
  Object.entries((given ?? {}) as Arguments).flatMap(([name, value]) => [flag, `${name}=${value}`]);
const listed = (given: unknown, flag: string): string[] =>
  ((given ?? []) as readonly string[]).flatMap((value) => [flag, value]);
/** Adds a default seed, so that the returned command repeats the numbers. */
const set = ({ settings }: Arguments): string[] => pairs({ seed: 1, ...(settings as Arguments) }, "--set");

export const TOOLS: Readonly<Record<string, Tool>> = {
  list_systems: {
    description: "Lists the distributed systems that can be simulated, all or those about a topic.",
    properties: { about: topic("a topic: consensus, lock, load balancer") },
    words: ({ about }) => ["protocols", ...(about === undefined ? [] : [String(about)])],
  },
  describe_system: {
    description:
      "Describes a system: source, guarantees, assumptions, what it leaves out, and all settings with defaults.",
    properties: { system: SYSTEM },
    required: ["system"],
    words: (given) => ["protocols", String(given["system"])],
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
    properties: { system: SYSTEM, settings: SETTINGS },
    required: ["system"],
    words: (given) => ["simulate", String(given["system"]), ...set(given)],
  },
  size: {
    description:
      "Finds how many machines a target needs, also while some are down, and what they cost a month.",
    properties: {
      system: SYSTEM,
      find: texts('what to find, with its range: ["servers=1:200"]'),
      meet: texts('targets: ["clientLatency.p99 <= 100 ms"]'),
      survive: texts('failures to survive: ["1 server"]'),
      machine: text("a rented machine, for the cost: aws/c7g.large@eu-central-1"),
      settings: SETTINGS,
    },
    required: ["system", "find", "meet"],
    words: (given) => [
      ...[
        "size",
        String(given["system"]),
        ...listed(given["find"], "--find"),
        ...listed(given["meet"], "--meet"),
      ],
      ...listed(given["survive"], "--survive"),
      ...(given["machine"] === undefined ? [] : ["--machine", String(given["machine"])]),
      ...set(given),
    ],
  },
  compare: {
    description:
      "Says by how much two or more designs of a system differ, with an interval, on the same random numbers.",
    properties: {
      system: SYSTEM,
      designs: designs('["policy=random", "policy=d-choices"]'),
      settings: SETTINGS,
    },
    required: ["system", "designs"],
    words: (given) => [
      "difference",
      String(given["system"]),
      ...listed(given["designs"], "--design"),
      ...set(given),
    ],
  },
  what_matters_most: {
    description: "Ranks uncertain parameters of a system by how much each moves a measure.",
    properties: {
      system: SYSTEM,
      vary: values('ranges: {"rate": "±20%", "rtt": "±20%"}'),
      settings: SETTINGS,
    },
    required: ["system", "vary"],
    words: (given) => [
      "sensitivity",
      String(given["system"]),
      ...pairs(given["vary"], "--vary"),
      ...set(given),
    ],
  },
  check: {
    description:
      "Searches random orders of messages, losses and crashes for violations of a protocol's guarantees.",
    properties: { system: SYSTEM, settings: values("settings by name") },
    required: ["system"],
    words: (given) => [
      ...["check", String(given["system"]), "--walks", "20000", "--schedules", "100"],
      ...pairs(given["settings"], "--set"),
    ],
  },
};
