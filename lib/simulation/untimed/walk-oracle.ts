/**
 * Creates the oracle for an untimed random walk. An oracle gives protocols a global view of the simulation.
 * This oracle reports no partitions or in-flight messages, and records no metrics.
 */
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
