/**
 * Converts slider values to the arguments of `scenario`. Both the Explore page and its generated notebooks
 * use this conversion.
 */
import type { PointShape } from "../study/points.ts";
import { DISK_SCV, type ExploredSystem, placement, REGIONS_TABLE, type Values } from "./explore-table.ts";

/** Converts a builder name to a protocol name, such as `multiPaxos` to `multi-paxos`. */
export const protocolName = ({ builder }: ExploredSystem): string =>
  builder.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/**
 * Returns the scenario settings for the given slider values.
 *
 * @param textOf returns the value of a slider. When a notebook is generated, this callback instead returns a
 *   placeholder for the matching notebook parameter.
 */
export function settingsOf(
  { builder }: ExploredSystem,
  values: Values,
  textOf = (name: string): string => values[name],
): PointShape {
  const sliders = (...names: readonly string[]): PointShape =>
    Object.fromEntries(names.map((name) => [name, textOf(name)]));
  if (builder === "station") return sliders("servers", "serviceTime");
  if (builder === "balancer")
    return {
      ...sliders("servers", "serviceTime"),
      serviceScv: values["serviceScv"],
      policy: values["policy"],
      ...FREE_NETWORK,
    };
  const place = placement(values);
  const regions = Object.entries(place ?? {}).map((pair) => pair.join("="));
  return {
    ...(place === null
      ? sliders("nodes", "rtt")
      : { rttMatrix: REGIONS_TABLE, place: regions.join(), within: textOf("rtt") }),
    ...sliders("bandwidth", "payload", "cpuReceive"),
    cpuSend: "0 s",
    fsync: `lognormal(mean=${textOf("fsync")}, scv=${DISK_SCV})`,
  };
}

const FREE_NETWORK = { rtt: "0 s", bandwidth: "none", cpuReceive: "0 s", cpuSend: "0 s", payload: "0 B" };
