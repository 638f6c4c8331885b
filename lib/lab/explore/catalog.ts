/**
 * Lists the systems that Explore offers, which are all protocols and products, and describes each one. In a
 * browser, `page-catalog.ts` replaces this module and holds descriptions that were made ahead of time.
 */

import { defaultMetricsWithoutWorkload } from "../../analyses/sweep/default-metrics.ts";
import { DomainError, orElse, unknownName } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import { stabilityLimit } from "../../measure/comparison/operational-laws.ts";
import { shippedModel } from "../../measure/comparison/protocol-formulas.ts";
import { metricTitle } from "../../measure/metrics/metrics.ts";
import { coarsely } from "../../models/consensus/quorums/atoms.ts";
import { productIndex } from "../../products/index.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { defaultModels } from "../../scenario/default-models.ts";
import type { SimulateInput } from "../../scenario/input.ts";
import { readSystem } from "../../scenario/systems.ts";
import { profileOf } from "../../simulation/profile.ts";
import { productKnobs, protocolKnobs, sharedKnobs, usersKnob } from "./derived-knobs.ts";
import type { ListedSystem } from "./knobs.ts";
import {
  capitalized,
  choiceKnob,
  type ExploredModel,
  type ExploredSystem,
  headingOf,
  type Knob,
  PRODUCT_TOPIC,
} from "./knobs.ts";
import { PRESETS, type Preset } from "./presets.ts";

/** Names that Explore uses in its URL. A setting with such a name gets no slider. */
const RESERVED = ["system", "seed", "crash", "down", "need", "vs", "v", "story", "embed", "shows"];
/** The largest number of a system's own settings that are shown without being folded. */
const MAX_UNFOLDED = 4;

const described = new Map<string, ExploredSystem>();
const ownModels = new Map<string, ComparableModel>();

/** The ids of the shipped systems. */
export const SHIPPED: readonly string[] = [
  ...new Set([...protocolIndex.keys(), ...Object.keys(PRESETS), ...productIndex.keys()]),
];

/** Adds a user's system, and its model if it has one. */
export function addSystem(system: ExploredSystem, model?: ComparableModel): void {
  described.set(system.id, system);
  if (model !== undefined) ownModels.set(system.id, model);
}

/** @throws UsageError if no system has this id */
export function systemNamed(id: string): ExploredSystem {
  if (!described.has(id) && !SHIPPED.includes(id)) throw unknownName("address", "system", id, SHIPPED);
  const system = described.get(id) ?? describeSystem(id);
  described.set(id, system);
  return system;
}

/** Returns the model of a system that has one. */
export const modelOf = ({ id, model }: ExploredSystem): ComparableModel =>
  ownModels.get(id) ?? shippedModel((model as ExploredModel).id);

/** Returns the model that `protolab simulate` compares the system with, or null if there is none. */
function defaultModel({ system, workload }: SimulateInput): ExploredModel | null {
  const [spec] = coarsely(() => defaultModels([{ system, workload, point: {} }]));
  const output = spec?.map.find(({ reference }) => reference.measure === "commitLatency")?.output;
  return output === undefined || !appliesUnderLoad(spec.model, { system, workload })
    ? null
    : { id: spec.model.id, output, inputs: null };
}

/** Whether a model applies at rising rates until it saturates. The page draws it over that whole range. */
function appliesUnderLoad(
  model: ComparableModel,
  { system, workload }: Pick<SimulateInput, "system" | "workload">,
): boolean {
  const { arrivals } = workload;
  if (arrivals.process !== "poisson") return true;
  return orElse([DomainError], false, () => {
    const inputsAt = (rate: number) =>
      model.fromSystem?.(system, { ...workload, arrivals: { ...arrivals, rate } });
    coarsely(() =>
      stabilityLimit((rate) => (model.evaluate(inputsAt(rate) as never).stable ? {} : null), 0.005),
    );
    return true;
  });
}

/** Returns the drop-down list of metrics for a system whose main one is not the latency. */
function metricKnob({ protocol, workload }: SimulateInput): Knob[] {
  const { name, measures = {} } = protocol;
  const [first] =
    hasClients(workload) && profileOf(protocol).main === undefined ? [] : defaultMetricsWithoutWorkload(name);
  if (first === undefined) return [];
  const titles = Object.entries(measures).map(([key, { title }]) => [key, capitalized(title)]);
  return [
    choiceKnob(
      "shows",
      "Metric",
      first.measure,
      Object.fromEntries(hasClients(workload) ? [...titles, ["mean", "Response time"]] : titles),
    ),
  ];
}

/** Puts a preset's controls first, and folds the others. A preset without controls changes nothing. */
function withPreset(derived: readonly Knob[], { main, hasMore }: Preset): Knob[] {
  const first = Object.entries(main).map(([name, changes]) => {
    const { optional, domain, off, folded, ...knob }: Partial<Knob> =
      derived.find((one) => one.name === name) ?? {};
    return { ...knob, name, ...changes } as Knob;
  });
  if (first.length === 0) return [...derived];
  const others = hasMore === false ? [] : derived.filter(({ name }) => !Object.hasOwn(main, name));
  return [...first, ...others.map((knob): Knob => ({ ...knob, folded: true }))];
}

/** Returns a shipped system's entry in the list of systems, without the costly search for its model. */
export const listedSystem = (id: string): ListedSystem => describeSystem(id, () => null);

/** Describes a protocol or product from its tables of settings. A user's protocol must be registered first. */
export function describeSystem(id: string, modelFor: typeof defaultModel = defaultModel): ExploredSystem {
  const preset: Preset | undefined = Object.hasOwn(PRESETS, id) ? PRESETS[id] : undefined;
  const scenario = preset?.scenario ?? id;
  const input = readSystem("explore", scenario, []);
  const { protocol, workload } = input;
  const product = productIndex.get(scenario);
  const { hasNodes, main, decisive } = profileOf(protocol);
  const own = (product === undefined ? protocolKnobs(protocol) : productKnobs(product, input)).filter(
    ({ name }) => !RESERVED.includes(name),
  );
  const users = decisive.includes("users") ? usersKnob(workload) : [];
  const numeric = [...users, ...own].filter(({ choices, shape }) => !choices && !shape);
  const other = hasNodes ? undefined : (numeric.find(({ name }) => name !== "warmUp") ?? numeric[0]);
  const axis =
    hasClients(workload) && workload.arrivals.process !== "closed" ? "rate" : (other?.name ?? "nodes");
  const derived = [
    ...metricKnob(input),
    ...users,
    ...sharedKnobs(input).filter(({ name }) => axis === "rate" || name !== "place"),
    ...own.map((knob, i): Knob => (i < MAX_UNFOLDED ? knob : { ...knob, folded: true })),
  ];
  const title = product?.title ?? protocol.title.replace(/:.*/, "");
  const topic = product === undefined ? "Protocols and systems" : PRODUCT_TOPIC;
  const measure = metricTitle("commitLatency", [protocol.name]);
  const { main: _, hasMore: __, ...stated } = preset ?? {};
  return {
    id,
    title,
    topic,
    question: `${headingOf({ title, topic })}: ${axis === "rate" ? `how does ${main ? metricTitle(main, [protocol.name]) : measure} grow with the load?` : `what changes with ${axis === "nodes" ? "the number of nodes" : axis}?`}`,
    scenario,
    fixed: {},
    knobs: preset === undefined ? derived : withPreset(derived, preset),
    axis,
    measure,
    model: axis === "rate" ? modelFor(input) : null,
    crashes: axis === "rate" && hasNodes && protocol.durable !== undefined ? { what: "node", node: 0 } : null,
    ...stated,
  };
}
