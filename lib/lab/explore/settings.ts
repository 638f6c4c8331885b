/**
 * Converts slider values to the arguments of `scenario`. Both the Explore page and its generated notebooks
 * use this conversion.
 */

import { withMean } from "../../core/distributions/scaled.ts";
import { toDistribution } from "../../core/distributions.ts";
import { parseQuantity } from "../../core/units.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { plainValue } from "../../scenario/settings/structured-values.ts";
import {
  DISK_SCV,
  type ExploredSystem,
  type Knob,
  placement,
  REGIONS_TABLE,
  testbedOf,
  type Values,
} from "./knobs.ts";
import { statedKnobs } from "./table.ts";

/** Whether the disk write time varies around the slider's value, which it does in the presets without a testbed. */
export const hasVaryingDisk = ({ knobs }: ExploredSystem, values: Values): boolean =>
  testbedOf(values) === undefined && knobs.some(({ name, optional }) => name === "fsync" && !optional);

/** Writes the distribution that has a slider's shape, and its value as the mean. */
function shapedText({ name, shape = "", dimension }: Knob, values: Values): unknown {
  const law = withMean(toDistribution(name, shape, dimension), parseQuantity(name, values[name], dimension));
  return plainValue("explore", name, law, dimension);
}

/**
 * Returns the scenario settings for the given slider values.
 *
 * @param textOf returns the value of a slider. When a notebook is generated, this callback instead returns a
 *   placeholder for the matching notebook parameter.
 * @param unmoved sliders to state even if they have their default values
 */
export function settingsOf(
  system: ExploredSystem,
  values: Values,
  textOf = (name: string): string => values[name],
  unmoved: readonly string[] = [],
): PointShape {
  const place = placement(values);
  const testbed = testbedOf(values);
  const keyOf = (name: string): string => (name === "rtt" && testbed && testbed !== "lan" ? "within" : name);
  const isSetting = ({ name }: Knob): boolean =>
    !["place", "shows", system.axis, ...(place === null ? [] : ["nodes", "rtt"])].includes(name);
  const moved = statedKnobs(system, values);
  const stated = system.knobs
    .filter((knob) => moved.includes(knob) || unmoved.includes(knob.name))
    .filter(isSetting)
    .map((knob) => [
      keyOf(knob.name),
      knob.shape ? shapedText(knob, values) : knob.choices ? values[knob.name] : textOf(knob.name),
    ]);
  const regions = Object.entries(place ?? {}).map((pair) => pair.join("="));
  return {
    ...(place === null ? {} : { rttMatrix: REGIONS_TABLE, place: regions.join(), within: textOf("rtt") }),
    ...(testbed && { testbed }),
    ...Object.fromEntries(stated),
    ...system.fixed,
    ...(hasVaryingDisk(system, values)
      ? { fsync: `lognormal(mean=${textOf("fsync")}, scv=${DISK_SCV})` }
      : {}),
  };
}
