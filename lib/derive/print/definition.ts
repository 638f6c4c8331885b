/** Turns derived equations into the definition of a model. */

import { mapValues } from "../../core/collections/records.ts";
import { type Feature, isActive } from "../../core/spec/features.ts";
import { defineModel } from "../../formula/model.ts";
import type { AnyModel, NumberInput, Quantity } from "../../formula/model-types.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { inlined, neededFor, type System } from "../algebra/shorten.ts";
import { PATH_INPUTS, SYMBOLS } from "../algebra/symbols.ts";
import { isNumber, namesIn, product, substituted, symbol, textOf, unmarked, ZERO } from "../algebra/terms.ts";
import { ALONE, mixesReads } from "../terms/limits.ts";
import { packetInputs } from "../terms/packets.ts";
import type { Structure } from "../terms/structure.ts";
import { BANDWIDTHS, FIXED_DELAY } from "../trace/costs.ts";
import { HANDLER_PER_BYTE, HANDLER_TIME } from "../trace/handler-time.ts";
import { unsplitPayload } from "../trace/subject.ts";
import { type GeneralForms, staysUnbatched } from "../waits/general-forms.ts";
import {
  type DerivedScope,
  derivedInputs,
  isInput,
  sharedSettings,
  structuralSettings,
} from "./derived-inputs.ts";

/** A model definition as plain data. */
export interface DerivedDefinition {
  readonly id: string;
  readonly title: string;
  readonly cites: readonly string[];
  readonly assumes: readonly string[];
  readonly ignores: readonly Feature[];
  readonly represents?: readonly Feature[];
  readonly inputs: Readonly<Record<string, NumberInput>>;
  readonly between: Readonly<Record<string, Quantity>>;
  readonly outputs: Readonly<Record<string, Quantity>>;
  readonly equations: readonly string[];
  readonly requires: readonly string[];
  readonly stable: readonly string[];
  readonly scope: DerivedScope;
}

const OUTPUTS = [
  ...PATH_INPUTS.map(({ output }) => output),
  "writeLatency",
  "readLatency",
  "slowPathLatency",
  "wait",
  "capacity",
  "utilization",
];

/** Inputs that no setting holds. Their defaults are the measured values. */
const MEASURED = [FIXED_DELAY, HANDLER_TIME, HANDLER_PER_BYTE];

/** Features that probes never have. */
const ALWAYS_IGNORED: readonly Feature[] = [
  "jitter",
  "unequal links",
  "payload spread",
  "non-Poisson arrivals",
  "client timeout",
];
/** Features that probes have only if the operating point has them. */
const KEPT_FROM_SYSTEM: readonly Feature[] = [
  "uneven keys",
  "disk bandwidth",
  "cost of requests",
  "delay of requests",
  "batching",
  "batch delay",
  "limited pipeline",
];

/** Like `KEPT_FROM_SYSTEM`, for features that a model covers only if it says so. */
const REPRESENTED_IF_USED: readonly Feature[] = ["cost of execution", "one fsync per record", "shared links"];

/** Lists the settings that shape the formula without appearing in it. */
function fixedSettings(
  { screened }: Structure,
  inputs: readonly string[],
  hasListed: boolean,
): NonNullable<DerivedScope["fixed"]> {
  const { system, workload, variables, given } = screened.subject;
  const { keys, cpuPerByte, groupCommit, ...shared } = sharedSettings(system, workload);
  // Listed counts were traced only with the user's settings.
  const isFree = (name: string): boolean => isInput(name, inputs) && !(hasListed && variables.includes(name));
  const stated = hasListed ? variables.filter((name) => given[name] === system.settings[name]) : [];
  const own = [...structuralSettings(system), ...stated].filter((name) => !isFree(name));
  return {
    ...shared,
    ...(screened.dependsOnKeys ? { keys } : {}),
    ...(groupCommit === "false" ? { groupCommit } : {}),
    ...(cpuPerByte === 0 ? { cpuPerByte } : {}),
    ...Object.fromEntries(own.map((name) => [name, system.settings[name]])),
  };
}

/** Above this utilization, a protocol that can batch does so, and a formula for lone requests no longer applies. */
const UNBATCHED_LIMIT = 0.9;

/** A range in which a model holds, as an inequality and as a sentence. */
interface Condition {
  readonly requires: string;
  readonly assumes: string;
}

const UNBATCHED: Condition = {
  requires: `rate * unbatchedDemand < ${UNBATCHED_LIMIT}`,
  assumes:
    "The latency holds for rates at which the protocol hardly batches. The capacity assumes full batches.",
};

const SHARED_PACKETS: Condition = {
  requires: "packetHeaders * (1 - sharesPackets) <= 0 * packetHeaders",
  assumes: "Messages that wait for a link share their packets, as they do with TCP.",
};

/** Returns the payloads whose copies leave a shared link as the user's do, if a node sends several copies. */
function likePayloads({ screened: { subject }, finder, write }: Structure): Condition[] {
  const limit = unsplitPayload(subject.system);
  const broadcasts = ALONE(write).roles.some(({ busy }) =>
    finder.shapes.some((shape) => finder.at(busy.egress["bandwidth:payload"] ?? ZERO, shape) > 1),
  );
  if (!(limit > 0 && limit < Infinity && broadcasts)) return [];
  const [sign, sizes, effect] = subject.sendsWhole
    ? ["<=", "up to", "leave a link one after another"]
    : [">", "over", "share a link and finish together"];
  const assumes = `Payloads have ${sizes} ${limit} bytes, so that their copies ${effect}. For others, derive again.`;
  return [{ requires: `payload ${sign} unsplitPayload`, assumes }];
}

/** Returns the condition under which requests take the derived paths, if the model has its inputs. */
function likeSettings({ range }: Structure, needed: ReadonlySet<string>): Condition[] {
  if (!range || !namesIn(range.term.term).every((name) => needed.has(name))) return [];
  const requires = `${textOf(range.term.term)} >= ${range.least}`;
  return [
    { requires, assumes: `${requires}. Otherwise, requests may take a shorter path, so derive again.` },
  ];
}

function ignoredBy(structure: Structure): Feature[] {
  const { system, workload } = structure.screened.subject;
  const used = unrepresented({ id: "derive", ignores: KEPT_FROM_SYSTEM }, system, workload);
  const hasReads = mixesReads(structure) || (structure.read === null && workload.reads > 0);
  return [
    ...ALWAYS_IGNORED,
    ...(system.network.framing === undefined ? ["framing" as const] : []),
    ...KEPT_FROM_SYSTEM.filter((feature) => !used.includes(feature)),
    ...(hasReads ? [] : ["reads" as const]),
  ];
}

/** A model's bandwidths are in bit/s. */
const IN_BITS = Object.fromEntries(
  BANDWIDTHS.map((name) => [name, product([symbol(name)], [symbol("bitsPerByte")])]),
);

/** Returns the equations that a model's outputs and conditions need. A number with a unit stands where it is used. */
function equationsOf({ basis, system, symbols }: GeneralForms, outputs: readonly string[]): System {
  const all = { ...basis.structure.screened.subject.counts.equations, ...system };
  const needed = neededFor(all, [...outputs, "unbatchedDemand"]);
  return inlined(
    needed,
    (name, term) => outputs.includes(name) || !isNumber(term) || symbols[name].dimension === "one",
  );
}

/** @param evidence a sentence on how the model fared in its validation */
export function definitionOf(forms: GeneralForms, evidence: string): DerivedDefinition {
  const { basis, symbols } = forms;
  const { structure } = basis;
  const { subject } = structure.screened;
  const { protocol, system, counts } = subject;
  const packets = packetInputs(system.network);
  const outputs = OUTPUTS.filter((name) => name in forms.system);
  const equations = equationsOf(forms, outputs);
  const needed = new Set([...Object.keys(equations), ...Object.values(equations).flatMap(namesIn), "rate"]);
  const sharesPackets = "fullPacketFactor" in equations;
  if (sharesPackets) needed.add("sharesPackets");
  const hasListed = Object.values(equations).some((term) => counts.reads(term, "listed"));
  // A formula for any geography follows the messages over the system's own links.
  const followsLinks = PATH_INPUTS.some(({ input }) => needed.has(input));
  const payloads = needed.has("payload") && !followsLinks ? likePayloads(structure) : [];
  if (payloads.length > 0) needed.add("unsplitPayload");
  const ranges = followsLinks ? [] : likeSettings(structure, needed);
  const conditions = [
    ...(staysUnbatched(basis) ? [UNBATCHED] : []),
    ...(sharesPackets ? [SHARED_PACKETS] : []),
    ...payloads,
    ...ranges,
  ];
  const quantities = (names: readonly string[]): Record<string, Quantity> =>
    Object.fromEntries(
      names.map((name) => [
        name,
        { tex: symbols[name].tex, dimension: symbols[name].dimension, meaning: symbols[name].meaning },
      ]),
    );
  const inputs = Object.keys({ ...SYMBOLS, ...symbols }).filter(
    (name) => needed.has(name) && !(name in equations),
  );
  const defaults: Readonly<Record<string, number>> = {
    ...packets,
    header: subject.header,
    fieldSize: subject.field,
    unsplitPayload: unsplitPayload(system),
    ...Object.fromEntries(MEASURED.map((name) => [name, Number(subject.at.costs[name]?.toPrecision(4))])),
  };
  const isRead = (name: string): boolean =>
    name === "header"
      ? system.settings["headerBytes"] === subject.header
      : name in packets || !(name in defaults);
  const words = protocol.name
    .split(/[^A-Za-z0-9]+/)
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1));
  const described = structure.finder.shapes.filter((shape) => !structure.others?.includes(shape));
  const represents = REPRESENTED_IF_USED.filter((feature) => isActive(feature, system, subject.workload));
  return {
    id: `derived${words.join("")}`,
    title: `${subject.title}, derived from simulation`,
    cites: [],
    assumes: [
      "Derived from simulations of the protocol, so agreement with the simulator is not independent evidence.",
      "Poisson arrivals, identical links and machines, constant costs, and no faults.",
      ...conditions.map(({ assumes }) => assumes),
      evidence,
    ],
    ignores: ignoredBy(structure),
    ...(represents.length > 0 && { represents }),
    inputs: mapValues(quantities(inputs), (input, name) => ({
      ...(input as NumberInput),
      ...(name === "nodes"
        ? { integer: true, min: Math.min(...described.map(({ nodes }) => nodes)) }
        : [...BANDWIDTHS, "packetPayload"].includes(name)
          ? { above: 0 }
          : { min: 0 }),
      ...(["readShare", "sharesPackets"].includes(name) ? { max: 1 } : {}),
      ...(name in defaults ? { default: defaults[name] } : {}),
    })),
    between: quantities(Object.keys(equations).filter((name) => !outputs.includes(name))),
    outputs: quantities(outputs),
    equations: Object.entries(equations).map(
      ([name, term]) => `${name} = ${textOf(substituted(unmarked(term), IN_BITS))}`,
    ),
    requires: conditions.map(({ requires }) => requires),
    stable: [basis.batching === null && basis.slots === null ? "utilization < 1" : "rate < capacity"],
    scope: {
      protocol: protocol.name,
      inputs: inputs.filter(isRead),
      fixed: fixedSettings(structure, inputs, hasListed),
    },
  };
}

export const modelOf = ({ scope, ...definition }: DerivedDefinition): AnyModel =>
  defineModel({
    ...definition,
    fromSystem: (system, workload) => derivedInputs(system, workload, scope),
  }) as unknown as AnyModel;
