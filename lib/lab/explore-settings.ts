/** Translates the sliders into the arguments of `scenario`. The page and the notebook that it writes both use them. */
import type { PointShape } from "../study/points.ts";
import { DISK_SCV, type ExploredSystem, placement, REGIONS_TABLE, type Values } from "./explore-table.ts";

/** Returns a protocol's name from that of its builder: `multiPaxos` gives `multi-paxos`. */
export const protocolName = ({ builder }: ExploredSystem): string =>
  builder.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** @param textOf returns the text of a slider. A notebook passes the name of its parameter instead. */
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
