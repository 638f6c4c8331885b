/**
 * Clocks in an untimed walk. The true time is the number of actions so far, and each node's clock counts them
 * at its own rate.
 *
 * Message delays are arbitrary in a walk, so a node's time interval must contain the true time even in the
 * worst case.
 */
import { RandomStream } from "../../core/random/random.ts";
import { holds } from "../timed/clock-checker.ts";
import type { WalkWorld } from "./walk-world.ts";

/**
 * Draws each node's clock rate for a seed: exact, or fast or slow by the maximum drift. Returns null if the
 * protocol maintains no clocks.
 */
export function drawRates({ protocol, nodes, settings }: WalkWorld, seed: number): readonly number[] | null {
  const { clocks } = protocol;
  if (clocks === undefined) return null;
  const random = new RandomStream(1, 2, 3, 4);
  random.restart(seed);
  return Array.from(
    { length: nodes },
    (_, node) => 1 + (random.integer(3) - 1) * clocks.driftBound(node, settings),
  );
}

/**
 * Checks that each live node's clock uncertainty interval contains the true time. Returns the invariant name
 * `clockRight` on a violation, and null otherwise.
 */
export function clockViolation(world: WalkWorld): "clockRight" | null {
  const { clocks } = world.protocol;
  if (clocks === undefined) return null;
  const { self } = world;
  let isRight = true;
  for (let node = 0; node < world.nodes && isRight; node++) {
    if (!world.isUp[node]) continue;
    world.self = node;
    const read = clocks.read(world.states[node], world);
    isRight = read === null || holds(read, world.step);
  }
  world.self = self;
  return isRight ? null : "clockRight";
}
