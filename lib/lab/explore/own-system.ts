/** Adds a user's protocol to Explore, with sliders for its settings and the model that its file exports. */
import { relative, resolve } from "node:path";
import { UsageError } from "../../core/errors.ts";
import type { AnyModel } from "../../formula/model-types.ts";
import type { EquationModel } from "../../formula/short-equations.ts";
import type { ComparableModel } from "../../measure/comparison/comparison.ts";
import { OWN_TOPIC } from "../messages.ts";
import { buildWorker, type OwnSystem } from "../site/build-worker.ts";
import type { Pages } from "../site/pages.ts";
import { systemsOf } from "../site/system-scripts.ts";
import { addSystem, describeSystem } from "./catalog.ts";
import type { ExploredModel, ExploredSystem } from "./knobs.ts";
import { Explored } from "./study.ts";
import { readState } from "./table.ts";

/** A protocol file that has been loaded, and whose protocol has been registered. */
export interface ProtocolFile {
  /** The path as the user gave it. */
  readonly path: string;
  /** The protocol's name. */
  readonly name: string;
  readonly exports: Readonly<Record<string, unknown>>;
}

/** The outputs that can predict the plotted latency, in order of preference. */
const LATENCY_OUTPUTS = ["commitLatency", "responseTime", "latency"];
/** Model inputs that receive the request rate. */
const RATE_INPUTS = ["rate", "arrivalRate"];

const isModel = (value: unknown): value is AnyModel =>
  typeof (value as Partial<AnyModel> | null)?.evaluate === "function" && "equations" in (value as object);

/** Returns the output that predicts the latency, or undefined if the model has none. */
function latencyOutput({ outputs }: AnyModel): string | undefined {
  const times = Object.keys(outputs).filter((name) => ["time", "s"].includes(outputs[name].dimension));
  return (
    LATENCY_OUTPUTS.find((name) => Object.hasOwn(outputs, name)) ??
    (times.length === 1 ? times[0] : undefined)
  );
}

/**
 * Matches a model's inputs with the sliders of the same names.
 *
 * @throws UsageError if an input has neither a slider nor a default
 */
function inputsByName(path: string, model: AnyModel, { knobs }: ExploredSystem): Record<string, string> {
  const names = knobs.map(({ name }) => name).filter((name) => name !== "place");
  const pairs = Object.entries(model.inputs).flatMap(([input, declared]) => {
    if (RATE_INPUTS.includes(input)) return [[input, "rate"]];
    if (names.includes(input)) return [[input, input]];
    if (declared.default !== undefined) return [];
    throw new UsageError(
      `${path}: input ${input} of model ${model.id} must have a default or be named like a setting (${["rate", ...names].join(", ")}); or give the model a fromSystem function`,
    );
  });
  return Object.fromEntries(pairs);
}

/**
 * Chooses the model for a user's protocol, which is the latency model that its file exports. Every user's
 * protocol gets its model here. With null, Explore shows only the simulation.
 *
 * @throws UsageError if the file exports models, but it is unclear which one to plot or how
 */
function modelFor(
  { path, exports }: ProtocolFile,
  system: ExploredSystem,
): { readonly key: string; readonly model: AnyModel; readonly stated: ExploredModel } | null {
  const all = Object.entries(exports).flatMap(([key, model]) => (isModel(model) ? [{ key, model }] : []));
  if (all.length === 0 || system.axis !== "rate") return null;
  const usable = all.filter(({ model }) => latencyOutput(model) !== undefined);
  const chosen = usable.find(({ key }) => key === "model") ?? usable[0];
  if (chosen === undefined)
    throw new UsageError(
      `${path}: model ${all[0].model.id} must have an output named ${LATENCY_OUTPUTS.join(" or ")}`,
    );
  if (chosen.key !== "model" && usable.some(({ model }) => model !== chosen.model))
    throw new UsageError(
      `${path}: must export one latency model, or one named model, got ${usable.map(({ key }) => key).join(", ")}`,
    );
  const { model } = chosen;
  const { unknowns = [] } = model as Partial<EquationModel>;
  if (unknowns.length > 0)
    throw new UsageError(
      `${path}: Explore cannot fit ${unknowns.join(", ")} of model ${model.id}; fit it in a sweep, and write its value in place of "?"`,
    );
  const inputs = model.fromSystem === undefined ? inputsByName(path, model, system) : null;
  const output = latencyOutput(model) as string;
  const own = system.knobs.find(({ name }) => name === "shows")?.choices;
  const metric = own && { metric: output in own ? output : "commitLatency" };
  return { ...chosen, stated: { id: model.id, output, inputs, ...metric } };
}

/**
 * Describes a user's protocol and adds it to the catalog.
 *
 * @param folder the folder in which exported notebooks run
 * @throws UsageError or DomainError if the protocol cannot run with its defaults, or its model cannot be plotted
 */
export function addOwnSystem(given: ProtocolFile, folder: string): OwnSystem {
  const derived = describeSystem(given.name);
  const chosen = modelFor(given, derived);
  const file = resolve(given.path);
  const path = relative(folder, file).replaceAll("\\", "/");
  const isProtocol = (key: string): boolean => Object(given.exports[key]).protocol?.name === given.name;
  const system: ExploredSystem = {
    ...derived,
    topic: OWN_TOPIC,
    // As in a table, the model states the question.
    knobs: derived.knobs.map((knob) =>
      knob.name === "shows" && chosen?.stated.metric
        ? { ...knob, start: chosen.stated.metric.replace("commitLatency", "mean") }
        : knob,
    ),
    model: chosen?.stated ?? null,
    file: {
      path: path.startsWith("../") ? path : `./${path}`,
      protocol: Object.keys(given.exports).find(isProtocol) ?? "default",
      model: chosen?.key ?? null,
    },
  };
  addSystem(system, chosen?.model as unknown as ComparableModel | undefined);
  // Evaluate the model once, so that a mistake in it is reported before the page opens.
  new Explored(readState(`system=${system.id}`));
  return { system, file };
}

/** Returns the pages with a worker that also has the user's systems. */
export async function withOwnSystems(pages: Pages, own: readonly OwnSystem[]): Promise<Pages> {
  return { ...pages, ...(await buildWorker(systemsOf(pages), own)).pages };
}
