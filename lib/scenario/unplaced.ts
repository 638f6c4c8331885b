/** Reads a scenario for `place`, which chooses the sites of the nodes itself. */

import { checkNames, UsageError } from "../core/errors.ts";
import { HOW_TO_LIFT, LIMITS } from "../core/limits.ts";
import { namesIn } from "../core/settings/names-in.ts";
import { checkNumber } from "../core/settings/parameters.ts";
import type { PointShape } from "../measure/planning/points.ts";
import type { Unplaced } from "../study/presets.ts";
import { rttSites } from "./files.ts";
import type { SimulateInput } from "./input.ts";
import { refuseRunSettings } from "./question-defaults.ts";
import { testbedOf } from "./settings/merge.ts";
import type { Described } from "./source.ts";
import { SYSTEM } from "./systems.ts";

/**
 * Builds the system on a network with every candidate and every site of clients, and returns the sites that may get nodes.
 *
 * @throws UsageError without a table of round trips, or if a setting fixes the placement
 */
export function readUnplaced(
  described: Described,
  point: PointShape,
  read: (described: Described, point: PointShape) => SimulateInput,
  excluded: readonly string[] = [],
): Unplaced {
  const { systems, designs, settings, faults } = described;
  const { [SYSTEM]: system = systems[0], ...stated }: PointShape = {
    ...settings,
    ...point,
    ...designs?.[String(point[SYSTEM])],
  };
  const fixed = ["place", "leaderIn", "rtt", "rtts", "load", "by"].find((key) => key in stated);
  if (fixed !== undefined)
    throw new UsageError(
      `place: ${fixed} must not be set, because the search chooses among the sites of rttMatrix`,
    );
  refuseRunSettings("place", Object.keys(stated), "the search chooses its own runs");
  const { testbed, file } = testbedOf("place", { testbed: String(stated["testbed"] ?? "none") });
  const hasTestbed = testbed !== undefined;
  const all: PointShape = { ...file?.settings, ...stated };
  const {
    rttMatrix = testbed?.rttMatrix,
    window,
    nodes = 5,
    sites: listed,
    clients: located = "every site",
  } = all;
  if (rttMatrix === undefined)
    throw new UsageError(
      "place: rttMatrix is missing (a table of round trips, such as rttMatrix=azure-regions-2026)",
    );
  const table = rttSites(String(rttMatrix), window?.toString());
  const { nodes: _, sites: __, ...others } = stated;
  const sites = listed === undefined ? table : [...new Set(namesIn(String(listed), table))];
  checkNames("place", "site", sites, table);
  const servers = checkNumber("place", "nodes", Number(nodes), {
    dimension: "one",
    integer: true,
    min: 1,
    max: 31,
  });
  const isEverywhere = located === "every site";
  const { candidates, known } = sitesOf(table, sites, isEverywhere ? null : String(located), excluded);
  const place = known.map(
    (site, i) => `"${site}"=${i < candidates.length ? Math.ceil((servers - i) / candidates.length) : 0}`,
  );
  const clients = isEverywhere ? sites.map((site) => `"${site}"`).join() : located;
  const input = read(
    { systems, faults, settings: { ...others, clients, place: place.join() } },
    { [SYSTEM]: system },
  );
  return {
    ...input,
    sites: candidates,
    omitted: table.filter((site) => !known.includes(site)),
    canShare: !hasTestbed,
  };
}

/**
 * Returns the sites that may get nodes, and all sites of the network. A table may lack the round trips of the others.
 *
 * @param located the setting `clients`, or null if every listed site has clients
 */
function sitesOf(
  table: readonly string[],
  sites: readonly string[],
  located: string | null,
  excluded: readonly string[],
): Record<"candidates" | "known", readonly string[]> {
  const barred = excluded.flatMap((text) => namesIn(text, table));
  const candidates = located === null ? sites : sites.filter((site) => !barred.includes(site));
  if (candidates.length === 0) throw new UsageError("place: every site is excluded");
  if (candidates.length > LIMITS.placeSites)
    throw new UsageError(
      `place: sites must name <= ${LIMITS.placeSites} candidates, got ${candidates.length}${HOW_TO_LIFT}`,
    );
  const withClients = namesIn((located ?? "").replace(/\s*=[^,]*/g, ""), table).filter((site) =>
    table.includes(site),
  );
  return { candidates, known: [...new Set([...candidates, ...withClients])] };
}
