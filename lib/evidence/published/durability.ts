/**
 * Mean time to data loss of RAID groups (Patterson et al. 1988), and checkpoint intervals (Young 1974, Daly
 * 2006).
 */
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

export const raidMttdl: Reproduction = {
  table: "raid_mttdl",
  tried:
    "the mean time to data loss in all rows, computed with both the exact Markov chain and the paper's product approximation",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1%");
    for (const row of cases.table.rows) {
      const data = Number(row.D);
      const inGroup = Number(row.G);
      const checks = Number(row.C);
      // The paper treats a group as lost when a second disk fails, regardless of its number of check disks.
      const fragments = inGroup + checks;
      const { mttdlOfAll, productError } = models.timeToDataLoss({
        fragments,
        needed: fragments - 1,
        mttf: `${row.mttf_disk_h} h`,
        mttr: `${row.mttr_h} h`,
        groups: data / inGroup,
      });
      const name = `level ${row.level}, groups of ${inGroup} + ${checks}`;
      const published = Number(row.published_h);
      const exact = mttdlOfAll / 3600;
      cases.formula(name, "mean time to data loss, exact chain [h]", published, exact, tolerance);
      cases.formula(
        name,
        "mean time to data loss, product [h]",
        published,
        exact * (1 + productError),
        tolerance,
      );
    }
    return cases.list;
  },
};

export const checkpointYoungDaly: Reproduction = {
  table: "checkpoint_young_daly",
  tried:
    "the checkpoint intervals in all rows, computed with the analytical model; the exact optimal interval is compared with Daly's estimate",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1%");
    for (const row of cases.table.rows) {
      const given = { checkpoint: `${row.C_min} min`, mttf: `${row.MTBF_min} min` };
      const { young, daly, optimum } = models.checkpointInterval(given);
      const name = `checkpoint ${row.C_min} min, MTBF ${row.MTBF_min} min`;
      const first = Number(row.young_interval_min);
      const second = Number(row.daly_interval_min);
      cases.formula(name, "checkpoint interval by Young [min]", first, young / 60, tolerance);
      cases.formula(name, "checkpoint interval by Daly [min]", second, daly / 60, tolerance);
      cases.formula(name, "checkpoint interval, exact [min]", second, optimum / 60, tolerance);
    }
    return cases.list;
  },
};
