/** The oracle of an untimed walk. Walks have no partitions and measure nothing. */
import { createOracle, type Oracle } from "../oracle.ts";
import type { WalkWorld } from "./walk-world.ts";

export const walkOracle = (world: WalkWorld): Oracle =>
  createOracle({
    time: () => world.step,
    status: (node) => (world.isUp[node] ? "running" : "down"),
    reach: () => world.isUp.map((isUp) => (isUp ? world.nodes : 0)),
    inFlight: () => [],
    abandon: () => {},
  });
