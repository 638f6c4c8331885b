/** Studies whose network names no transport, like that of a typed builder. */
import type { PointShape } from "../measure/planning/points.ts";
import { type Study, study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

export function builtStudy(
  name: Parameters<typeof scenario>[0],
  settings: ScenarioSettings,
): Study<PointShape> {
  const described = scenario(name as string, { ...settings, transport: "ideal" });
  return study({
    system(point: PointShape) {
      const system = described.system(point);
      const { transport: _, ...network } = system.network;
      return { ...system, network };
    },
    workload: (point: PointShape) => described.workload(point),
  });
}
