/** Writes the utilization of nodes that all take requests, if closed-loop users are too few to spread evenly. */
import { mapValues } from "../../core/collections/records.ts";
import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { call, number, product, substituted, symbol } from "../algebra/terms.ts";
import type { Basis } from "../terms/basis.ts";
import type { EntryLoad } from "../terms/entry-load.ts";
import { demandOf, mixesReads } from "../terms/limits.ts";
import { RESOURCES } from "../terms/load.ts";

/** The uneven spread gets its equations if it raises the utilization by this factor at some point. */
const NOTABLE = 1.03;

/** Users are assigned to the nodes in turn. */
const FRACTION = termOf("ceil(userCount / entries) / userCount");

/** @param even the equations for users who load all nodes equally */
export function withFewUsers({ structure, batching, situations, packets }: Basis, even: System): System {
  const { write, read } = structure;
  if (!write.byEntry || batching !== null || (mixesReads(structure) && !read?.byEntry)) return even;
  const [{ role, busy }] = write.byEntry.own.roles;
  const resources = RESOURCES.filter((resource) => Object.keys(busy[resource]).length > 0);
  const demands = resources.flatMap((resource) =>
    Object.entries({ Entry: "own", Other: "others" } as const).map(([name, side]) => [
      `${resource}${name}Demand`,
      demandOf(structure, ({ byEntry }) => (byEntry as EntryLoad)[side], role, resource),
    ]),
  );
  const loads = resources.map((resource) =>
    product([
      symbol("throughput"),
      termOf(`userShare * ${resource}EntryDemand + (1 - userShare) * ${resource}OtherDemand`),
    ]),
  );
  const { utilization, ...earlier } = even;
  const uneven = {
    ...earlier,
    ...mapValues(Object.fromEntries(demands) as System, packets.busy),
    userShare: substituted(FRACTION, { entries: write.byEntry.entries }),
    // Near saturation, the users of the busiest node slow down, and the others do not.
    utilization: call("min", [number(1), call("max", [utilization, ...loads])]),
  };
  const matters = situations.some(
    ({ inputs }) => solved(uneven, inputs)["utilization"] > NOTABLE * solved(even, inputs)["utilization"],
  );
  return matters ? uneven : even;
}
