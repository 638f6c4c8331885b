/**
 * Weighted random routing, with fixed weights that are optimal for the known server speeds and `plannedRate`.
 *
 * Source: Tantawi and Towsley, J. ACM 32(2), 1985. At low load, the slowest servers receive no traffic at
 * all.
 */
import { AliasTable } from "../../../core/random/alias-table.ts";
import type { PolicyKind } from "./policy.ts";
import { bestShares } from "./split.ts";

export const staticSplit: PolicyKind = {
  name: "static-split",
  source: "Tantawi, Towsley, Optimal static load balancing, J. ACM 32(2), 1985",
  reads: "nothing",
  settings: ["plannedRate"],
  create(view) {
    const { plannedRate, serviceTime } = view.settings;
    const table = (): AliasTable =>
      new AliasTable(
        bestShares(
          view.members.map((server) => view.speed(server) / serviceTime),
          plannedRate, // Total rate over all dispatchers, which all use the same weights.
        ),
      );
    let shares = table();
    return {
      choose: () => view.members[shares.draw(view.random)],
      membersChanged() {
        shares = table();
      },
    };
  },
};
