/** The probability that all tasks of a job immediately find a free slot (Sparrow). */
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

/** Rounds to the table's four significant digits. */
const printed = (value: number): number => Number(value.toPrecision(4));

export const sparrowZeroWait: Reproduction = {
  table: "sparrow_zero_wait",
  tried:
    "the model's probabilities are compared with all published probabilities that are larger than the tolerance",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1e-4");
    for (const row of cases.table.rows) {
      const tasks = Number(row.tasks);
      const utilisation = Number(row.utilisation);
      const model = models.freeSlots({ tasks, utilisation });
      const name = `${tasks} tasks, ${utilisation} of the slots taken`;
      const compare = (strategy: string, published: unknown, ours: number): void => {
        // Skip values below the tolerance, which any result near 0 would match.
        if (Number(published) > 1e-4)
          cases.formula(
            name,
            `no task waits, ${strategy}, formula`,
            Number(published),
            printed(ours),
            tolerance,
          );
      };
      compare("random workers", row.random, model.randomStart);
      compare("two probes per task", row.per_task_sampling, model.sampledStart);
      compare("probes for the whole job", row.batch_sampling, model.batchStart);
    }
    return cases.list;
  },
};
