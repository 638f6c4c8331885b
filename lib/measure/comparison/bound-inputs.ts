/** Binds the inputs of a model to the settings of the simulated point, by name and dimension. */
import { type Distribution, deterministic, toDistribution } from "../../core/distributions.ts";
import { DomainError, orElse, REJECTIONS } from "../../core/errors.ts";
import type { NumberParameter } from "../../core/settings/numbers.ts";
import { lawOfSetting } from "../../core/settings/parameters.ts";
import { domainOf, type SharedKey, sharedRow } from "../../core/settings/shared-settings.ts";
import { hasJitter } from "../../core/spec/one-way-delay.ts";
import { SETTING_VALUES, settingTexts } from "../../core/spec/setting-values.ts";
import { type Dimension, formatQuantity } from "../../core/units.ts";
import type { InputTable, ModelInput } from "../../formula/model-types.ts";
import { statisticIn } from "../../formula/setting-statistics.ts";
import { hasFlag } from "../../protocols/declarations.ts";
import { findProtocol } from "../../protocols/index.ts";
import { isSetupSymbol, SETUP_SYMBOLS } from "../../protocols/setup-symbols.ts";
import type { PointPlan } from "../planning/plan.ts";
import { isShipped } from "./protocol-formulas.ts";

export type Case = Pick<PointPlan, "point" | "system" | "workload">;

interface Bindable {
  readonly id: string;
  readonly inputs?: InputTable;
  fromSystem?(system: Case["system"], workload: Case["workload"]): object;
}

/** Inputs that queueing theory names differently from the settings. */
const SETTING_OF: Readonly<Record<string, string>> = { arrivalRate: "rate", thinkTime: "think" };
/** Inputs that a setting supplies if the user does not. A user may mean more by them, such as a size with headers. */
const SUPPLIED_BY: Readonly<Record<string, string>> = {
  roundTrip: "rtt",
  meanRoundTrip: "rtt",
  messageSize: "payload",
  clients: "users",
  customers: "users",
};
/** Returns the setting that an input stands for. */
export const settingOfInput = (name: string): string => SETTING_OF[name] ?? SUPPLIED_BY[name] ?? name;
/** Shipped models use these names for other things, such as a utilization or the size of a buffer. */
const AMBIGUOUS: readonly string[] = ["load", "capacity"];
/** Relative difference up to which an input counts as a rounded setting. */
const ROUNDING = 0.005;

function numberIn(given: unknown, dimension: Dimension): number | undefined {
  if (typeof given !== "string") return typeof given === "number" ? given : undefined;
  try {
    return toDistribution("", given, dimension).mean;
  } catch {
    return undefined;
  }
}

/** Returns the declaration of a protocol's own setting or of a shared one, if it is a number. */
export function numericSetting(protocol: string, name: string): NumberParameter | undefined {
  const { parameters = {} } = findProtocol(protocol) ?? {};
  const own = parameters[name];
  if (own !== undefined) return "dimension" in own ? (own as NumberParameter) : undefined;
  return sharedRow(name)?.dimension && domainOf(name as SharedKey);
}

/** Returns the distribution of a setting, or undefined if it may vary in a way that the setting does not state. */
export function lawAt({ system, workload }: Case, name: string): Distribution | undefined {
  const { parameters = {}, isUserDefined } = findProtocol(system.protocol) ?? {};
  const dimension = numericSetting(system.protocol, name)?.dimension;
  if (dimension === undefined) return undefined;
  if (name in parameters)
    return (
      lawOfSetting(system.settings, name) ?? (isUserDefined && deterministic(Number(system.settings[name])))
    );
  const built = {
    fsync: system.disk?.fsync,
    payload: workload.payload,
    think: Reflect.get(workload.arrivals, "think"),
  }[name];
  const law = orElse(REJECTIONS, undefined, () =>
    toDistribution("", built ?? settingTexts(system)?.[name], dimension),
  );
  return name === "rtt" && law?.variance === 0 && hasJitter(system) ? undefined : law;
}

/** Returns a statistic of a setting's distribution, which a formula writes as `service.scv`. */
function statisticAt(at: Case, name: string): number | undefined {
  const [setting, statistic] = statisticIn(name) ?? [];
  const law = setting && lawAt(at, setting);
  return law && statistic ? statistic.of(law) : undefined;
}

/** Returns the value of a setting, or undefined if it has no single value of this dimension. */
export function settingAt(
  { point, system, workload }: Case,
  name: string,
  dimension: Dimension,
): number | undefined {
  // A stored result may name a protocol that is not loaded.
  const protocol = findProtocol(system.protocol);
  const { parameters = {} } = protocol ?? {};
  if (protocol !== undefined && Object.hasOwn(parameters, name)) {
    const own = parameters[name];
    if (system.settings[name] === 0 && hasFlag(protocol, name, "zeroIsAutomatic")) return undefined;
    return "dimension" in own && own.dimension === dimension
      ? numberIn(system.settings[name], dimension)
      : undefined;
  }
  const texts = settingTexts(system);
  // On a testbed, `nodes` omits the machines that hold no data, and `rtt` omits the links within a site.
  const isSetting = texts !== undefined && sharedRow(name) !== undefined;
  const stated = numberIn(texts?.[name] ?? (isSetting ? undefined : point[name]), dimension);
  if (!Object.hasOwn(SETTING_VALUES, name)) return stated ?? statisticAt({ point, system, workload }, name);
  const [unit, read] = SETTING_VALUES[name];
  if (unit !== dimension) return undefined;
  return (name === "nodes" || name === "rtt" ? stated : undefined) ?? read(system, workload);
}

/** Like `settingAt`, but a name that no setting has may be a symbol of the setup, such as `pathDelay`. */
export function inputAt(at: Case, name: string, dimension: Dimension): number | undefined {
  const stated = settingAt(at, name, dimension);
  if (stated !== undefined || !isSetupSymbol(name) || findProtocol(at.system.protocol) === undefined)
    return stated;
  const symbol = SETUP_SYMBOLS[name];
  return symbol.dimension === dimension ? symbol.valueAt(at.system, at.workload) : undefined;
}

function boundValue(model: Bindable, name: string, input: ModelInput, at: Case): number | undefined {
  if (!("dimension" in input) || (AMBIGUOUS.includes(name) && isShipped(model))) return undefined;
  return settingAt(at, name, input.dimension) ?? settingAt(at, SETTING_OF[name] ?? name, input.dimension);
}

/** Returns a setting as a distribution. That of `rtt` is known only if the scenario states all of its spread. */
function distributionAt(at: Case, name: string): number | string | undefined {
  const stated = settingTexts(at.system)?.[name] ?? at.system.settings[name];
  const isRandom =
    typeof stated === "string" && numberIn(stated, "time") && toDistribution("", stated).variance > 0;
  return isRandom ? stated : name === "rtt" && hasJitter(at.system) ? undefined : settingAt(at, name, "time");
}

function suppliedValue(model: Bindable, name: string, input: ModelInput, at: Case): unknown {
  if (input.kind === "structured")
    return input.type === "distribution" ? distributionAt(at, settingOfInput(name)) : undefined;
  const bound = boundValue(model, name, input, at) ?? boundValue(model, settingOfInput(name), input, at);
  const isOpen =
    bound === undefined && isSetupSymbol(name) && input.default === undefined && "dimension" in input;
  return isOpen ? inputAt(at, name, input.dimension) : bound;
}

/**
 * Completes the inputs that a user gave, from the model's own reader or else from the settings. Inputs that are
 * already complete stay as they are, so that the model's defaults apply to the rest.
 *
 * @throws DomainError if an input has no value
 */
export function boundInputs(model: Bindable, at: Case, given: object | null): object {
  const inputs = Object.entries(model.inputs ?? {});
  const lacking = (values: object): string[] =>
    inputs.flatMap(([name, input]) => (input.default !== undefined || name in values ? [] : name));
  const isMisspelled = Object.keys(given ?? {}).some((name) => !(name in (model.inputs ?? {})));
  if (given !== null && (isMisspelled || lacking(given).length === 0)) return given;
  if (model.fromSystem !== undefined) return { ...model.fromSystem(at.system, at.workload), ...given };
  const bound = inputs.map(([name, input]) => [name, suppliedValue(model, name, input, at)]);
  const all = { ...Object.fromEntries(bound.filter(([, value]) => value !== undefined)), ...given };
  const missing = lacking(all);
  if (missing.length === 0) return all;
  const asCall = `give it as in "${model.id}(${missing.map((name) => `${name}=…`).join(", ")})"`;
  const ofModel =
    isShipped(model) || "isCall" in model ? asCall : "pass it in the inputs option of compareWith";
  throw new DomainError(
    `${model.id}: no setting of ${at.system.protocol} gives a single value to ${missing.join(", ")}; ${missing.includes("rate") && at.workload.arrivals.process === "closed" ? "for closed-loop users, pass closedLoop: true to compareWith" : "text" in model ? "set it, or write a number in its place" : ofModel}`,
  );
}

/** Describes each explicit input that differs from the scenario's setting, or the swept parameter, of its name. */
export function contradictions(model: Bindable, at: Case, given: object): string[] {
  return Object.entries(given).flatMap(([name, stated]) => {
    const input = model.inputs?.[name];
    if (input === undefined || !("dimension" in input)) return [];
    if (settingTexts(at.system) === undefined && !(name in at.point)) return [];
    const value = numberIn(stated, input.dimension);
    const simulated = boundValue(model, name, input, at);
    if (value === undefined || simulated === undefined || value === at.point[name]) return [];
    if (Math.abs(value - simulated) <= ROUNDING * simulated) return [];
    const text = (one: number): string => formatQuantity(one, input.dimension).replace(" 1/s", "/s");
    return `${model.id} was given ${name} = ${text(value)}, but the simulation has ${text(simulated)}; leave that input out to use the setting`;
  });
}
