/** A single queue, for tests against closed forms. */
import type { PointShape } from "../measure/planning/points.ts";
import { type Study, study } from "../study/study.ts";
import { scenario } from "./scenario.ts";

/** An M/G/1 queue with a mean service time of 1 ms. Its mean latency is 1 + ρ(1 + C²)/(2(1 − ρ)) ms. */
export const queue = (settings: PointShape = {}): Study<PointShape> =>
  study(scenario("station", { serviceTime: "1 ms", serviceScv: 0, ...settings }));
